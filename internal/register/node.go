package register

import (
	"errors"
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/panicstack"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/eventtext"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

// node is one machine with its replica. It passes events to the replica, carries out its effects,
// and ends its process.
type node struct {
	stage.Machine
	world   *World
	replica *abd.Replica    // nil while down
	told    []abd.Timestamp // by key: the highest timestamp in its answers
	message abd.Message
	shown   string // the text of its last state in the record
}

// afterHalt is the downtime of a replica that halted, in units of the run. An operator needs this
// time to restart it.
const afterHalt = 2

func (n *node) up() bool { return n.replica != nil }

// Deliver implements sim.Process.
func (n *node) Deliver(ev sim.Event) {
	if n.Defer(&ev) {
		return
	}
	switch ev.Kind {
	case stage.EventMessage:
		n.arrive(ev.Payload)
	case stage.EventSync:
		done, ok := n.Disk.Complete(ev.Payload)
		if ok && n.up() && done.Incarnation == n.Disk.Incarnation() {
			n.call(func() { n.replica.HandleSync(done.Ticket, done.Err) })
		}
	case stage.EventRestart:
		if !n.up() && n.IsNewestRestart(ev) {
			n.world.counts.Restarts++
			n.start()
		}
	}
}

func (n *node) arrive(handle uint32) {
	w := n.world
	net := &w.stage.Network
	if !n.up() {
		net.Discard(handle)
		return
	}
	p := net.Arrive(handle)
	if p == nil {
		return
	}
	if err := abd.DecodeMessage(p.Bytes, &n.message); err != nil {
		panic(fmt.Sprintf("register: n%d: the network delivered a damaged message: %v", n.Proc, err))
	}
	if key := n.message.Key; !w.told() {
		n.call(func() { n.replica.Handle(&n.message) })
	} else {
		before := n.replica.Version(key)
		n.call(func() { n.replica.Handle(&n.message) })
		n.tellKept(key, before)
	}
	net.Release(handle)
}

// start starts the replica's process on its disk. The replica may refuse to start only while the
// disk cannot be read. Then it is started again later.
func (n *node) start() {
	w := n.world
	n.call(func() {
		r, err := abd.Start(abd.Config{FileBytes: w.config.FileBytes, MaxWaiting: maxWaiting}, n.Disk.CalledFS(&w.stage.Code), callbacks{n})
		w.stage.Code = sim.HarnessCode
		if err != nil {
			if !errors.Is(err, disk.ErrReadFailed) {
				w.stage.AddFinding(checker.Durability, "replica-does-not-start", uint64(n.Proc), err.Error())
			}
			n.Death, n.Downtime = stage.Halted, afterHalt*w.config.Unit
			return
		}
		n.replica = r
		n.judgeTold("has started")
		if w.told() {
			n.tellStart()
		}
	})
}

// call runs code of the replica, and ends the process if it has crashed in this call. A panic of
// the replica is a finding, and also ends the process. A panic of the harness is passed on.
func (n *node) call(code func()) {
	n.guarded(code)
	if n.Death != stage.Alive {
		n.bury()
	}
}

func (n *node) guarded(code func()) {
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		if n.world.stage.Code != sim.TestedCode {
			panic(cause)
		}
		n.world.stage.Code = sim.HarnessCode
		if events := n.world.events; events != nil {
			events.Add(n.Proc, kind.Panicked, fmt.Sprint("fails: ", cause), "reason", fmt.Sprint(cause), "stack", panicstack.Text(), "mark", 1)
		}
		n.world.stage.AddMarked(checker.Crash, "panic-of-replica", panicstack.Mark(panicstack.Lines(), nil), uint64(n.Proc), fmt.Sprint(cause))
		n.Panics++
		n.Death, n.Downtime = stage.Panicked, afterHalt*n.world.config.Unit
	}()
	n.world.stage.Code = sim.TestedCode
	code()
	n.world.stage.Code = sim.HarnessCode
}

// callbacks are the callbacks of a replica. During a call, the harness is marked as the running
// code.
type callbacks struct{ *node }

// Moment implements abd.Host.
func (c callbacks) Moment(m abd.Moment) bool {
	c.world.stage.Code = sim.HarnessCode
	alive := c.node.Moment(m)
	c.world.stage.Code = sim.TestedCode
	return alive
}

// Send implements abd.Host.
func (c callbacks) Send(m *abd.Message) {
	c.world.stage.Code = sim.HarnessCode
	c.node.Send(m)
	c.world.stage.Code = sim.TestedCode
}

// Halt implements abd.Host.
func (c callbacks) Halt(err error) {
	c.world.stage.Code = sim.HarnessCode
	c.node.Halt(err)
	c.world.stage.Code = sim.TestedCode
}

// bury ends the process and schedules its restart.
func (n *node) bury() {
	w := n.world
	fate := n.Death
	if w.config.Narrator != nil { // package stage writes the event
		w.tell(n.Proc, kind.Ended, deathText(fate))
	}
	if n.replica != nil {
		w.counts.addReplica(n.replica.Stats())
	}
	n.replica = nil
	n.EndProcess()
	switch fate {
	case stage.PowerLost:
		w.counts.PowerLosses++
	case stage.Crashed:
		w.counts.Crashes++
	case stage.Halted:
		w.counts.Halts++
	case stage.Panicked:
		w.counts.Panics++
		if n.GivenUp() {
			return
		}
	}
	n.ScheduleRestart(n.Downtime)
}

// kill ends the replica's process between events.
func (n *node) kill(fate stage.DeathCause, down time.Duration) {
	if n.up() {
		n.Death, n.Downtime = fate, down
		n.bury()
	}
}

// Moment implements abd.Host.
func (n *node) Moment(m abd.Moment) bool {
	if n.Death != stage.Alive {
		return false
	}
	w := n.world
	w.counts.Moments[m]++
	return n.Survive(uint8(m), uint64(n.Disk.Incarnation()))
}

// Send implements abd.Host.
func (n *node) Send(m *abd.Message) {
	for m.Key >= uint64(len(n.told)) {
		n.told = append(n.told, abd.Timestamp{})
	}
	if n.told[m.Key].Less(m.Version.Timestamp) {
		n.told[m.Key] = m.Version.Timestamp
	}
	n.recordAnswer(m)
	n.world.send(n.Proc, stage.ClientBase+sim.ProcID(m.Client), m)
}

// Halt implements abd.Host.
func (n *node) Halt(err error) {
	n.Death, n.Downtime = stage.Halted, afterHalt*n.world.config.Unit
	if !errors.Is(err, disk.ErrNoSpace) && !errors.Is(err, disk.ErrSyncFailed) {
		n.world.stage.AddFinding(checker.Durability, "replica-halted", uint64(n.Proc), err.Error())
	}
}

// judgeTold checks that a replica still has each version that it has reported, or a newer one,
// after crashes and power losses. Completed operations rely on this.
func (n *node) judgeTold(when string) {
	for key, t := range n.told {
		if has := n.replica.Version(uint64(key)); has.Less(t) {
			n.world.addAgainst(n.answerWith(uint64(key), t),
				checker.Durability, "version-forgotten", uint64(n.Proc),
				fmt.Sprintf("n%d %s with %s of k%d; it had said %s", n.Proc, when, has.Timestamp.AppendText(nil), key, t.AppendText(nil)))
			return
		}
	}
}

// Fold implements sim.Process.
func (n *node) Fold(ev sim.Event, d *sim.Digest) {
	if ev.Kind == stage.EventMessage {
		n.world.stage.Network.Fold(ev.Payload, d)
	}
}

// Describe implements sim.Process.
func (n *node) Describe(ev sim.Event, dst []byte) []byte {
	dst = fmt.Appendf(dst, "n%d ", n.Proc)
	if ev.Kind == stage.EventMessage {
		dst = n.world.describePacket(ev.Payload, dst)
	}
	return eventtext.Append(dst, &n.Machine, ev)
}

// foldState adds the final state of the replica and its disk to the digest.
func (n *node) foldState(d *sim.Digest) {
	d.Word(uint64(n.Proc))
	if n.up() {
		for key := range n.world.config.Keys {
			v := n.replica.Version(uint64(key))
			d.Word(v.Counter)
			d.Word(v.Writer)
			d.Word(v.Value)
		}
	}
	n.Disk.Fold(d)
}

// label identifies a message for disturbances and traces.
func label(m *abd.Message) network.Label {
	return network.Label{Kind: uint8(m.Kind), Epoch: sim.PairedEpoch(m.Client, m.Operation), Alias: m.Version.Counter<<8 | m.Version.Writer&0xff}
}
