package world

import (
	"fmt"
	"time"

	"raftsim/internal/cores/watch"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/eventtext"
	"raftsim/internal/run/localclock"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/sim"
)

// node is one machine and the server on it. It delivers events to the server, carries out its
// effects, and ends its process.
type node struct {
	stage.Machine
	world  *World
	id     uint64
	clock  localclock.Clock
	server *server.Server // nil while down
	core   server.Core    // of the server, after its recovery

	state memberState
	// joinedAfter is the index that the server was given with its last empty disk, 0 for a first
	// member.
	joinedAfter uint64
	diskDamaged bool // a fault has damaged the disk, or will damage its next write
	// A fault has destroyed the disk, so the server does not return with its old data.
	diskLost  bool
	diskWiped bool          // a fault has emptied the disk
	filling   filling       // fills the disk during the next snapshot
	slower    time.Duration // a fault makes each step take this much longer
	jitterMax time.Duration // above 0: a fault bounds the random part of election timeouts
	starts    uint64        // how often a process has started here
	turns     uint64        // turns (Ready values) of the current call
	echoes    echoes
	queue     workQueue
	backups   [2]backup // for drills, the newer one first

	// The newest term that it led, and the index of its newest configuration then.
	led struct{ term, conf uint64 }

	asked     machineCall   // the call of the state machine that is under way
	watch     *watch.Server // is told about every event; nil without watchers
	openReads []operation   // reads that this server has yet to answer
	message   raft.Message
	request   client.Request
}

// memberState is the relation of a machine to the cluster.
type memberState uint8

const (
	spare memberState = iota // has never run
	// Runs on the empty disk of a new member, or on its old one, but is not known to be a member yet.
	joining
	member  // has been a member since it last got an empty disk
	removed // was taken away by the operator, and still has its disk
)

// minTurns is the smallest bound on the turns of one call, even if fewer steps are allowed at one
// instant.
const minTurns = 1000

func (n *node) up() bool { return n.server != nil }

func (n *node) running() bool { return n.server != nil && n.server.Running() }

// Deliver implements sim.Process.
func (n *node) Deliver(ev sim.Event) {
	n.world.watch.EventStarted()
	if n.Defer(&ev) {
		return
	}
	switch ev.Kind {
	case stage.EventMessage:
		n.messageArrived(ev.Payload)
	case stage.EventTimer:
		n.Alarm.Rang(ev.At)
		switch {
		case !n.up():
		case n.localTime() < n.deadline(): // nothing is due yet, and checking costs no time
			n.call(callTick, 0, disk.Completion{})
		default:
			n.enqueue(work{kind: callTick})
		}
	case stage.EventSync:
		done, ok := n.Disk.Complete(ev.Payload)
		if !ok {
			break
		}
		n.watch.DiskSynced()
		if n.up() && done.Incarnation == n.Disk.Incarnation() {
			n.enqueue(work{kind: callSync, sync: done})
		}
	case evApply:
		if n.up() && ev.Payload == n.Disk.Incarnation() {
			n.queue.applying = true
			n.call(callApply, 0, disk.Completion{})
		}
	case stage.EventRestart:
		if !n.up() && n.IsNewestRestart(ev) {
			n.start()
		}
	case evFree:
		if ev.Payload == n.queue.incarnation {
			n.performNext()
		}
	}
	n.finishEvent()
	n.scheduleNext()
}

type callKind uint8

const (
	callTick callKind = iota
	callSync
	callMessage
	callRequest
	callApply
	callStart
	callCampaign
	callChange
	callTransfer
	callSnapshot
)

// call runs the server's code. A panic of this code is a violation and ends the process. A panic of
// the simulator is passed on.
func (n *node) call(kind callKind, handle uint32, done disk.Completion) (err error) {
	defer n.recoverPanic()
	n.turns = 0
	n.echoes.responds = kind == callMessage || kind == callSync
	w := n.world
	switch kind {
	case callStart:
		n.startProcess()
		return nil
	case callSync:
		n.watch.SyncArrived(done)
	case callMessage:
		p := n.world.stage.Network.Packet(handle)
		w.stage.Code = sim.TestedCode
		err := raft.DecodeMessage(p.Bytes, &n.message)
		w.stage.Code = sim.HarnessCode
		if err != nil {
			if p.Changed() {
				return nil // the checksum did not notice, but the format does
			}
			w.reportMalformed(p.From, n.Proc, err)
			return nil
		}
		if p.Changed() && (n.message.From != uint64(p.From) || n.message.To != n.id) {
			return nil // it names another sender or receiver than its connection
		}
		n.echoes.depth = p.Label.Depth
		n.watch.PacketArrived(p.Sent, p.HasCopy())
		n.watch.MessageArrived(&n.message)
	case callRequest:
		p := n.world.stage.Network.Packet(handle)
		w.stage.Code = sim.TestedCode
		err := client.DecodeRequest(p.Bytes, &n.request)
		w.stage.Code = sim.HarnessCode
		if err != nil {
			w.reportMalformed(p.From, n.Proc, err)
			return nil
		}
		n.watch.RequestArrived(&n.request)
		n.readArrived(&n.request)
	}
	w.stage.Code = sim.TestedCode
	err = n.callServer(kind, handle, done)
	w.stage.Code = sim.HarnessCode
	switch kind {
	case callMessage:
		n.watch.MessageHandled(&n.message)
	case callRequest:
		n.watch.RequestHandled(&n.request)
	}
	return err
}

// callServer calls the method of the server for this kind of event.
func (n *node) callServer(kind callKind, handle uint32, done disk.Completion) error {
	now := n.localTime()
	switch kind {
	case callTick:
		n.server.Tick(now)
	case callSync:
		n.server.HandleSync(now, done.Ticket, done.Err)
	case callMessage:
		n.server.HandleMessage(now, &n.message)
	case callRequest:
		n.server.HandleRequest(now, &n.request)
	case callApply:
		n.server.HandleApply(now, 0)
	case callCampaign:
		n.server.Campaign(now)
	case callChange:
		return n.server.ProposeConfChange(now, &n.world.operator.change)
	case callTransfer:
		return n.server.TransferLeader(now, uint64(handle))
	case callSnapshot:
		return n.server.ForceSnapshot(now)
	}
	return nil
}

func (n *node) messageArrived(handle uint32) {
	net := &n.world.stage.Network
	if !n.up() {
		net.Discard(handle)
		return
	}
	p := net.Arrive(handle)
	if p == nil {
		return
	}
	switch kind := p.Label.Kind; {
	case kind == msgRaft+uint8(raft.MsgReadIndex):
		n.enqueue(work{kind: callMessage, client: uint64(p.From), handle: handle})
	case kind >= msgRaft:
		n.enqueue(work{kind: callMessage, handle: handle})
	default:
		asker, _ := sim.UnpairedEpoch(p.Label.Epoch)
		n.enqueue(work{kind: callRequest, client: asker, handle: handle})
	}
}

// finishEvent ends the process of a server that died during the call. Otherwise it sets the
// server's timer.
func (n *node) finishEvent() {
	n.extendBusyTime()
	if n.Death != stage.Alive {
		n.terminate()
		return
	}
	if !n.up() {
		return
	}
	n.watch.EventHandled()
	n.setTimer()
}

// requestChange proposes the operator's change of the membership to this server. If the error is
// nil, the change is in the log.
func (n *node) requestChange() error {
	n.noteChange(&n.world.operator.change)
	n.watch.ChangeBegins()
	n.watch.ChangeWanted(&n.world.operator.change)
	err := n.call(callChange, 0, disk.Completion{})
	n.watch.ChangeRequested(err)
	n.finishEvent()
	return err
}

// Fold implements sim.Process.
func (n *node) Fold(ev sim.Event, d *sim.Digest) {
	if ev.Kind == stage.EventMessage {
		n.world.stage.Network.Fold(ev.Payload, d)
	}
}

// Describe implements sim.Process.
func (n *node) Describe(ev sim.Event, dst []byte) []byte {
	dst = fmt.Appendf(dst, "n%d ", n.id)
	switch ev.Kind {
	case stage.EventMessage:
		dst = n.world.describePacket(ev.Payload, dst)
	case evApply:
		dst = append(dst, "applies"...)
	case evFree:
		dst = append(dst, "is free"...)
	}
	return eventtext.Append(dst, &n.Machine, ev)
}

// foldState adds the final state of the server and its disk to d.
func (n *node) foldState(d *sim.Digest) {
	d.Word(n.id)
	if n.up() {
		st := n.status()
		applied, hash := n.appliedState()
		for _, w := range [...]uint64{st.Term, st.Vote, st.Lead, st.Commit, st.LastIndex, st.LastTerm, uint64(st.Role), st.FirstIndex, st.ConfIndex, applied, hash} {
			d.Word(w)
		}
	}
	n.Disk.Fold(d)
}

// localTime returns the time of the machine's clock.
func (n *node) localTime() int64 { return n.clock.Shows(n.world.stage.Kernel.Now()) }

// setTimer schedules the server's next deadline, which is in local time.
func (n *node) setTimer() {
	if n.up() && !n.Paused() && !n.queue.timeoutWaits {
		w := n.world
		n.Alarm.Set(&w.stage.Kernel, n.Proc, stage.EventTimer, n.clock.When(w.stage.Kernel.Now(), n.deadline()))
	}
}

// initialLocalTime returns the time that the clock of a server shows when a run begins. Monotonic
// clocks begin at an arbitrary time, such as the start of the machine. So the time of one machine
// means nothing to another.
func initialLocalTime(id uint64) int64 { return int64(id*5%7) * int64(time.Hour) }
