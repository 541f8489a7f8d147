package cluster

import (
	"errors"
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/panicstack"
	"raftsim/internal/paxos"
	"raftsim/internal/paxos/epaxos"
	"raftsim/internal/paxos/sdpaxos"
	"raftsim/internal/paxos/server"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/eventtext"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/localclock"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/raft/client"
	"raftsim/raft/vfs"
	"raftsim/sim"
)

// node is one machine with its server.
type node struct {
	stage.Machine
	world    *World
	clock    localclock.Clock
	up       bool
	server   server.Server
	core     paxos.Protocol
	promises promises
	request  client.Request
	loaded   int    // commands that it has read from its disk
	shown    string // the text of its last state in the record
}

// afterHalt is the downtime of a server that has halted, in timeouts. An operator needs this time to restart it.
const afterHalt = 2

func (n *node) reset(w *World, id sim.ProcID) {
	n.Machine.Reset(&w.stage, id, w.config.Disk)
	n.world, n.clock, n.up, n.shown = w, localclock.Clock{}, false, ""
	n.promises.reset()
	switch {
	case n.core != nil:
	case w.protocol == EPaxos:
		n.core = new(epaxos.Core)
	default:
		n.core = new(sdpaxos.Core)
	}
}

func (n *node) id() int { return int(n.Proc) }

func (n *node) replica() *paxos.Replica { return n.core.Base() }

func (n *node) leads() bool {
	core, ok := n.core.(*sdpaxos.Core)
	return n.up && ok && core.Leads()
}

func (n *node) now() int64 { return n.clock.Shows(n.Run.Kernel.Now()) }

// Deliver implements sim.Process.
func (n *node) Deliver(ev sim.Event) {
	if n.Defer(&ev) {
		return
	}
	switch ev.Kind {
	case stage.EventMessage:
		n.arrive(ev.Payload)
	case stage.EventTimer:
		if n.Alarm.Rang(ev.At); n.up && n.now() >= n.server.Deadline() {
			n.call(func() { n.server.Tick(n.now()) })
			n.judgeLogs()
		}
	case stage.EventSync:
		if done, ok := n.Disk.Complete(ev.Payload); ok && n.up && done.Incarnation == n.Disk.Incarnation() {
			n.call(func() { n.server.Synced(n.now(), vfs.Completion{Ticket: done.Ticket, Err: done.Err}) })
		}
	case stage.EventRestart:
		if !n.up && n.IsNewestRestart(ev) {
			n.world.counts.Restarts++
			n.start()
		}
	}
	n.arm()
}

func (n *node) arm() {
	if k := &n.Run.Kernel; n.up && !n.Paused() {
		n.Alarm.Set(k, n.Proc, stage.EventTimer, n.clock.When(k.Now(), n.server.Deadline()))
	}
}

func (n *node) arrive(handle uint32) {
	net := &n.Run.Network
	if !n.up {
		net.Discard(handle)
		return
	}
	p := net.Arrive(handle)
	if p == nil {
		return
	}
	if p.Label.Kind != kindRequest {
		n.call(func() { n.server.Receive(n.now(), p.Bytes) })
	} else if err := client.DecodeRequest(p.Bytes, &n.request); err != nil {
		panic(fmt.Sprintf("cluster: n%d: the network delivered a damaged request: %v", n.Proc, err))
	} else {
		n.call(func() { n.server.Request(n.now(), &n.request) })
	}
	net.Release(handle)
}

// start starts the process on its disk. It may refuse to start only while the disk cannot be read.
func (n *node) start() {
	w := n.world
	options := w.options
	options.Self, n.up = n.id(), true
	if w.told() {
		w.tell(n.Proc, kind.Started, "starts", "mark", n.Restarted())
	}
	n.call(func() {
		err := n.server.Start(n.now(), n.core, options, n.Disk.CalledFS(&n.Run.Code), w.config.Server.SegmentBytes, host{n})
		if err != nil {
			host{n}.Halt(err)
		}
	})
	if n.up {
		n.loaded = n.replica().Held()
		n.judgeRestored()
	}
	n.arm()
}

// call runs code of the server, and ends the process if it has crashed in this call. A panic of the server is a
// violation, and also ends the process. A panic of the harness is passed on.
func (n *node) call(code func()) {
	defer func() {
		if n.Run.Code == sim.TestedCode { // the code has not returned
			n.Run.Code = sim.HarnessCode
			n.panicked(fmt.Sprint(recover()))
		}
		if n.Death != stage.Alive {
			n.bury()
		}
	}()
	n.Run.Code = sim.TestedCode
	code()
	n.Run.Code = sim.HarnessCode
}

func (n *node) panicked(cause string) {
	if events := n.Run.Events; events != nil {
		events.Add(n.Proc, kind.Panicked, "fails: "+cause, "reason", cause, "stack", panicstack.Text(), "mark", 1)
	}
	n.Run.AddMarked(checker.Crash, "panic-of-replica", panicstack.Mark(panicstack.Lines(), nil), uint64(n.Proc), cause)
	n.Panics++
	n.Death, n.Downtime = stage.Panicked, afterHalt*n.world.unit()
}

// bury ends the process, and schedules its restart.
func (n *node) bury() {
	c := &n.world.counts
	*[...]*uint64{stage.Crashed: &c.Crashes, stage.PowerLost: &c.PowerLosses, stage.Panicked: &c.Panics, stage.Halted: &c.Halts}[n.Death]++
	if n.world.config.Narrator != nil { // package stage writes the event
		n.world.narrate(stage.NameOf(n.Proc), [...]string{stage.Crashed: "crashes", stage.PowerLost: "loses power", stage.Panicked: "panics", stage.Halted: "halts"}[n.Death])
	}
	n.up = false
	n.EndProcess()
	if !n.GivenUp() {
		n.ScheduleRestart(n.Downtime)
	}
}

// kill ends the process between events.
func (n *node) kill(how stage.DeathCause, down time.Duration) {
	if n.up {
		n.Death, n.Downtime = how, down
		n.bury()
	}
}

// judgeLogs checks that pruning works, and that the logs have only commands that exist. A place for a future
// command would put that one before commands that are already answered.
func (n *node) judgeLogs() {
	o, high := &n.world.options, &n.replica().High
	if proposed := &n.world.decisions.proposed; n.up && !proposed.Covers(high) {
		n.world.violate(checker.StateMachineSafety, "command-invented", n.id(), checker.Evidence{Kind: kindInstalled, Node: uint64(n.Proc)},
			"n%d has logs up to %v, but the servers have proposed only %v", n.Proc, *high, *proposed)
	}
	if held, most := n.replica().Held(), n.loaded+o.Servers*(o.Retain+o.Span()); n.up && held > most {
		n.world.violate(checker.Bound, "too-many-commands", n.id(), checker.Evidence{}, "n%d holds %d commands; its options allow %d", n.Proc, held, most)
	}
}

// host is the server.Host of a node. During a call, the harness is marked as the running code.
type host struct{ *node }

func (h host) leave() { h.Run.Code = sim.TestedCode }

func (h host) Send(to int, message []byte) {
	h.Run.Code = sim.HarnessCode
	w, net := h.world, &h.Run.Network
	m := &w.message
	paxos.DecodeMessage(message, m)
	h.judgeSent(m)
	w.counts.sent[m.Kind]++
	label := network.Label{Kind: uint8(m.Kind), Epoch: uint64(m.View), Alias: uint64(m.Slots.Length)}
	if m.ID.Server != 0 {
		label.Epoch, label.Alias = sim.PairedEpoch(uint64(m.ID.Server), uint64(m.ID.Number)), uint64(m.Ballot)
	}
	net.Send(h.Proc, sim.ProcID(to), label, append(net.Buffer(), message...))
	h.leave()
}

func (h host) Reply(to, seq uint64, reply []byte) {
	h.Run.Code = sim.HarnessCode
	net := &h.Run.Network
	net.Send(h.Proc, stage.ClientBase+sim.ProcID(to), network.Label{Kind: kindReply, Epoch: sim.PairedEpoch(to, seq)}, append(net.Buffer(), reply...))
	h.leave()
}

func (h host) Note(note *paxos.Note) {
	h.Run.Code = sim.HarnessCode
	w := h.world
	w.counts.events[note.Event]++
	if w.told() {
		h.tellNote(note)
	}
	switch note.Event {
	case paxos.Decided, paxos.Learned, paxos.FoundCommit, paxos.LateCommit:
		w.decisions.committed(h.id(), note.Instance)
	case paxos.Executed:
		w.decisions.executed(h.id(), note.Instance, &note.Execution)
	case paxos.Ordered:
		w.decisions.ordered(h.id(), note.Last, note.Peer)
	case paxos.Proposed, paxos.ProposedAgain:
		w.decisions.proposed.Add(note.Instance.ID)
		w.decisions.of(note.Instance.ID).after = len(w.decisions.answered)
	case paxos.AnsweredWithMajority, paxos.AnsweredWithTwo:
		w.decisions.answered = append(w.decisions.answered, note.Instance.ID)
	case paxos.Recovers:
		w.recoverer = h.Proc
	}
	h.leave()
}

func (h host) Moment(m server.Moment) bool {
	h.Run.Code = sim.HarnessCode
	alive := h.Survive(uint8(m), uint64(h.Disk.Incarnation()))
	h.leave()
	return alive
}

func (h host) Halt(err error) {
	h.Death, h.Downtime = stage.Halted, afterHalt*h.world.unit()
	if !errors.Is(err, disk.ErrNoSpace) && !errors.Is(err, disk.ErrSyncFailed) && !errors.Is(err, disk.ErrReadFailed) {
		h.Run.AddFinding(checker.Durability, "replica-halted", uint64(h.Proc), err.Error())
	}
}

// Fold implements sim.Process.
func (n *node) Fold(ev sim.Event, d *sim.Digest) {
	if ev.Kind == stage.EventMessage {
		n.Run.Network.Fold(ev.Payload, d)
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

// foldState adds the final state of the server and its disk to the digest.
func (n *node) foldState(d *sim.Digest) {
	if r := n.replica(); n.up {
		d.Word(uint64(r.Executed.Len()))
		d.Word(r.Store.Hash())
	}
	n.Disk.Fold(d)
}
