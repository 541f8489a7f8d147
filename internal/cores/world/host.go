package world

import (
	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// This part implements server.Host, with which a server acts on its machine and the network.

// Moment implements server.Host.
func (n *node) Moment(m server.Moment, term uint64) bool {
	if n.Death != stage.Alive {
		return false
	}
	n.watch.MomentReached(m)
	switch m {
	case server.MomentChunk:
		n.world.stage.Engine.HappenedTo(n.Proc, faults.ChunkStored)
	case server.MomentSnapshotInstalled:
		n.world.stage.Engine.HappenedTo(n.Proc, faults.SnapshotDurable)
	}
	return n.Survive(uint8(m), term)
}

// SendMessage implements server.Host.
func (n *node) SendMessage(m *raft.Message) {
	w := n.world
	n.watch.MessageSent(m)
	alias := m.Index<<16 | uint64(min(len(m.Entries), 4095))<<4
	if m.Reject {
		alias |= 1
	}
	encoded := raft.AppendMessage(w.stage.Network.Buffer(), m)
	n.watch.MessageEncoded(m, encoded)
	label := network.Label{Kind: msgRaft + uint8(m.Type), Epoch: m.Term, Alias: alias, Depth: n.checkEcho(m)}
	label.Once = n.echoes.isCrowded(m.To, w.stage.Kernel.Now())
	w.stage.Network.Send(n.Proc, sim.ProcID(m.To), label, encoded)
}

// SendForward implements server.Host.
func (n *node) SendForward(to uint64, r *client.Request) {
	w := n.world
	n.watch.RequestForwarded(to, r)
	w.stage.Network.Send(n.Proc, sim.ProcID(to), network.Label{Kind: msgForward, Epoch: epochOf(r.Client, r.Seq), Alias: uint64(r.Attempt)},
		client.AppendRequest(w.stage.Network.Buffer(), r))
}

// SendReply implements server.Host.
func (n *node) SendReply(r *client.Reply) {
	w := n.world
	n.watch.ReplySent(r)
	n.readAnswered(r)
	w.stage.Network.Send(n.Proc, receiverOf(r),
		network.Label{Kind: msgReply, Epoch: epochOf(r.Client, r.Seq), Alias: uint64(r.Status)},
		client.AppendReply(w.stage.Network.Buffer(), r))
}

// receiverOf returns the process to which a server sends a reply: the client, or the front that the
// request came from.
func receiverOf(r *client.Reply) sim.ProcID {
	if r.Via != 0 {
		return sim.ProcID(r.Via)
	}
	return stage.ClientBase + sim.ProcID(r.Client)
}

// ApplyLater implements server.Host.
func (n *node) ApplyLater() {
	w := n.world
	n.watch.ApplyDeferred()
	w.stage.Kernel.Schedule(sim.Event{At: n.nextApplyTime().Add(w.config.ApplyDelay), To: n.Proc, Kind: evApply, Payload: n.Disk.Incarnation()})
}

// SendBeacon implements server.Host.
func (n *node) SendBeacon(to uint64, b *client.Beacon) {
	w := n.world
	n.watch.BeaconSent()
	n.watch.BeaconMade(b)
	w.stage.Network.Send(n.Proc, sim.ProcID(to), network.Label{Kind: msgBeacon, Epoch: b.Term}, client.AppendBeacon(w.stage.Network.Buffer(), b))
}

// This part implements server.Observer, with which a server reports its state. Most calls only
// matter to watchers and go there directly (callbacks.go).

// Turn implements server.Observer.
func (n *node) Turn(rd *raft.Ready, st *raft.Status) {
	if n.turns++; n.turns > max(n.world.config.Bounds.InstantSteps, minTurns) {
		panic(endlessTurns(n.turns - 1))
	}
	n.watch.ReadyReceived(rd, st)
	if rd.Snapshot != nil {
		n.world.stage.Engine.HappenedTo(n.Proc, faults.SnapshotReceived)
	}
	if st.Role == raft.StateLeader && (st.Term != n.led.term || st.ConfIndex > n.led.conf) {
		n.reportEvents(st)
	}
}

// Applied implements server.Observer.
func (n *node) Applied(e *raft.Entry, outcomes []statemachine.Outcome, hash uint64) {
	n.spendTime(n.world.config.ApplyCost)
	n.watch.Applied(e, outcomes, hash)
	n.world.noteApplied(e, hash)
}

// Configured implements server.Observer.
func (n *node) Configured(index uint64, conf raft.ConfState) {
	n.watch.Configured(&conf)
	w := n.world
	if index > w.members.index {
		w.members.index, w.members.voters, w.members.learners = index, sideOf(conf.Voters), sideOf(conf.Learners)
		w.members.all = w.members.voters | w.members.learners | sideOf(conf.Outgoing) | sideOf(conf.LearnersNext)
		w.updateBalancers()
	}
}
