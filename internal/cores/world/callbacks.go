package world

import (
	"fmt"
	"time"

	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// callbacks is what a server gets from its node: server.Host, server.Observer, and the election
// timeouts of the core. During a call to it the simulator's own code runs, so a panic there is not
// a panic of the server.
type callbacks struct{ *node }

// Jitter is raft.Config.Jitter.
func (c callbacks) Jitter(term uint64) time.Duration {
	c.world.stage.Code = sim.HarnessCode
	d := c.node.electionJitter(term)
	c.world.stage.Code = sim.TestedCode
	return d
}

// SendMessage implements server.Host. A message that no server can receive is an error of its
// sender.
func (c callbacks) SendMessage(m *raft.Message) {
	if c.world.server(sim.ProcID(m.To)) == nil || m.Type > raft.MsgReadIndexResp {
		panic(fmt.Sprintf("n%d sends a message of type %d to server %d: there is no such server or type", c.id, m.Type, m.To))
	}
	c.world.stage.Code = sim.HarnessCode
	c.node.SendMessage(m)
	c.world.stage.Code = sim.TestedCode
}

// Moment implements server.Host.
func (c callbacks) Moment(m server.Moment, term uint64) bool {
	c.world.stage.Code = sim.HarnessCode
	alive := c.node.Moment(m, term)
	c.world.stage.Code = sim.TestedCode
	return alive
}

// SendForward implements server.Host.
func (c callbacks) SendForward(to uint64, r *client.Request) {
	c.world.stage.Code = sim.HarnessCode
	c.world.checkReceiver(c.Proc, sim.ProcID(to), "a request")
	c.node.SendForward(to, r)
	c.world.stage.Code = sim.TestedCode
}

// SendReply implements server.Host.
func (c callbacks) SendReply(r *client.Reply) {
	c.world.stage.Code = sim.HarnessCode
	c.world.checkReceiver(c.Proc, receiverOf(r), "a reply")
	c.node.SendReply(r)
	c.world.stage.Code = sim.TestedCode
}

// SendBeacon implements server.Host.
func (c callbacks) SendBeacon(to uint64, b *client.Beacon) {
	c.world.stage.Code = sim.HarnessCode
	c.world.checkReceiver(c.Proc, sim.ProcID(to), "a beacon")
	c.node.SendBeacon(to, b)
	c.world.stage.Code = sim.TestedCode
}

// ApplyLater implements server.Host.
func (c callbacks) ApplyLater() {
	c.world.stage.Code = sim.HarnessCode
	c.node.ApplyLater()
	c.world.stage.Code = sim.TestedCode
}

// Halt implements server.Host.
func (c callbacks) Halt(err error) {
	c.world.stage.Code = sim.HarnessCode
	c.node.Halt(err)
	c.world.stage.Code = sim.TestedCode
}

// Recovered implements server.Observer.
func (c callbacks) Recovered(initial *raft.InitialState) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.Recovered(initial)
	c.world.stage.Code = sim.TestedCode
}

// Turn implements server.Observer.
func (c callbacks) Turn(rd *raft.Ready, st *raft.Status) {
	c.world.stage.Code = sim.HarnessCode
	c.node.Turn(rd, st)
	c.world.stage.Code = sim.TestedCode
}

// Applied implements server.Observer.
func (c callbacks) Applied(e *raft.Entry, outcomes []statemachine.Outcome, hash uint64) {
	c.world.stage.Code = sim.HarnessCode
	c.node.Applied(e, outcomes, hash)
	c.world.stage.Code = sim.TestedCode
}

// Configured implements server.Observer.
func (c callbacks) Configured(index uint64, conf raft.ConfState) {
	c.world.stage.Code = sim.HarnessCode
	c.node.Configured(index, conf)
	c.world.stage.Code = sim.TestedCode
}

// ReadConfirmed implements server.Observer.
func (c callbacks) ReadConfirmed(client, seq, term uint64) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.ReadConfirmed(client, seq, term)
	c.world.stage.Code = sim.TestedCode
}

// Proposed implements server.CoreObserver.
func (c callbacks) Proposed(index, term uint64, err error) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.Proposed(index, err)
	c.world.stage.Code = sim.TestedCode
}

// ReadAsked implements server.CoreObserver.
func (c callbacks) ReadAsked(context uint64, err error) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.ReadAsked(context, err)
	c.world.stage.Code = sim.TestedCode
}

// SnapshotTaken implements server.Observer.
func (c callbacks) SnapshotTaken(meta raft.SnapshotMeta, hash uint64) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.SnapshotTaken(&meta)
	c.snapshotBegun(meta.Size)
	c.world.stage.Code = sim.TestedCode
}

// SnapshotSaved implements server.Observer.
func (c callbacks) SnapshotSaved(meta raft.SnapshotMeta) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.SnapshotSaved()
	c.watch.SnapshotDurable(&meta)
	c.backUp(&meta)
	c.world.stage.Code = sim.TestedCode
}

// SnapshotInstalled implements server.Observer.
func (c callbacks) SnapshotInstalled(meta raft.SnapshotMeta, hash uint64) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.SnapshotInstalled(&meta, hash)
	c.world.stage.Code = sim.TestedCode
}

// Compacted implements server.Observer.
func (c callbacks) Compacted(index uint64) {
	c.world.stage.Code = sim.HarnessCode
	c.watch.Compacted(index)
	c.world.stage.Code = sim.TestedCode
}
