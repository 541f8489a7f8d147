package hosted

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/sim"
)

// node is one machine. It runs the program of the user.
type node struct {
	stage.Machine
	world   *World
	files   *files.FS
	sockets *sockets.Stack
	clock   clock
	process *process // nil while down
	dark    bool     // without power: it takes no request
	lives   uint64
	// The highest index that this life of the program has reported, and whether it reports the snapshots
	// that it restores.
	applied  uint64
	restored bool
	led      uint64 // see state
	noted    state  // the last one in the record
	refusal  refusal
	pausedAt sim.Time // when the last pause began
	// newest is the newest request of each client that has arrived, see arrive.
	newest [maxClients + 1]uint64
}

// afterExit is the time until a supervisor starts a program again that has ended by itself.
const afterExit = time.Second

// eventSockets wakes the network stack of a machine.
const eventSockets = stage.FirstProtocolEvent

func (w *World) newNode(id sim.ProcID) *node {
	n := &node{world: w}
	n.Machine.Reset(&w.stage, id, w.config.Disk)
	n.files = files.New(files.Config{
		Disk: n.Disk, Model: w.model, Now: func() int64 { return wasi.Epoch + int64(n.clock.now(w.stage.Kernel.Now())) },
		Moment: func(op files.Op) bool { return op != files.OpSynced || n.passed(momentSynced) },
	})
	// Work takes no time here. So an exchange within a machine must, or it could keep the rest of the run waiting.
	n.sockets = sockets.New(sockets.Config{
		Run: &w.stage, Proc: id, Address: addressOf(id), Locate: w.locate, Timer: eventSockets, Label: packetLabel, SlowLoopback: true,
		Sent: func(sim.ProcID) { n.process.moment(momentSent) },
	})
	return n
}

func (n *node) up() bool { return n.process != nil }

// passed reports whether the process survives a moment between its own actions.
func (n *node) passed(m moment) bool {
	n.world.counts.Moments[m]++
	survives := n.Survive(uint8(m), uint64(n.Disk.Incarnation()))
	if n.Death == stage.PowerLost { // before the end of the process closes its sockets
		n.sockets.PowerLost()
	}
	return survives
}

// Deliver implements sim.Process.
func (n *node) Deliver(ev sim.Event) {
	if n.Defer(&ev) {
		return
	}
	switch ev.Kind {
	case stage.EventMessage:
		n.arrive(ev.Payload)
	case eventSockets:
		n.sockets.Wake()
	case stage.EventTimer:
		n.Alarm.Rang(ev.At)
	case stage.EventSync:
		if n.files.Completed(ev.Payload); n.Death != stage.Alive {
			n.bury()
		}
	case stage.EventRestart:
		if !n.up() && n.IsNewestRestart(ev) {
			n.world.counts.Restarts++
			n.start()
		}
	}
	n.run()
}

func (n *node) arrive(handle uint32) {
	net := &n.world.stage.Network
	if net.Packet(handle).Label.Kind != packetRequest {
		n.sockets.Arrive(handle)
		return
	}
	p := net.Arrive(handle)
	if p == nil {
		return
	}
	switch {
	case n.dark, !n.isNewRequest(p):
	case n.up() && n.process.requests != nil:
		n.process.requests.arrived = append(n.process.requests.arrived, p.Bytes...)
		n.process.requests.open++
		n.noteRequest(p.Bytes)
	}
	net.Release(handle)
}

// isNewRequest reports whether a request is newer than all others of its client. Clients and servers
// have connections, so a program never sees the second copy of a packet.
func (n *node) isNewRequest(p *network.Packet) bool {
	newest := &n.newest[p.From-stage.ClientBase]
	if p.Label.Alias <= *newest {
		return false
	}
	*newest = p.Label.Alias
	return true
}

// start starts the program on what the disk holds.
func (n *node) start() {
	w := n.world
	n.lives++
	n.dark = false
	n.applied, n.led, n.restored, n.refusal = 0, 0, false, refusal{count: n.Disk.Stats().NoSpace}
	n.sockets.PowerOn()
	p := &process{node: n}
	if e := w.stage.Events; e != nil {
		text := "starts"
		if n.lives > 1 {
			text = "starts again"
		}
		e.Add(n.Proc, kind.Started, text, "life", n.lives, "mark", n.lives > 1)
	}
	schedule := int64(0)
	key := sim.MakeKey(PurposeSchedule, sim.Subject{A: n.Proc, Epoch: n.lives})
	if w.stage.Fates.Active(PurposeSchedule) {
		schedule = w.stage.Fates.Ask(key, w.stage.Kernel.Now(), 0).N
	}
	p.shuffled, p.random = schedule != 0, sim.KeyedWords(uint64(schedule), key)
	arguments, env := []string{w.program.Name}, []string{fmt.Sprintf("SIM_ID=%d", n.Proc), fmt.Sprintf("SIM_SERVERS=%d", w.config.Servers)}
	if a := w.alone; a != nil {
		p.mirror = newMirror(a.Root)
		arguments, env = append(arguments, a.Arguments...), []string{"PWD=" + a.Directory, "HOME=/home", "TMPDIR=/tmp"}
		for _, d := range []string{"tmp", "home"} {
			p.Mkdir(d)
		}
	}
	p.instance = w.runtime.Start(p, arguments, append(env, w.program.Env...))
	if w.records != nil {
		p.instance.Follow(w.earlier[life{n.Proc, n.lives}])
	}
	n.process = p
	if !n.passed(momentStarted) {
		n.bury()
	}
}

// run lets the program do what it can, and sets the alarm for its next deadline.
func (n *node) run() {
	if !n.up() || n.Paused() {
		return
	}
	i := n.process.instance
	for i.Due() {
		goesOn := i.Run()
		n.refusal.note(n.Disk.Stats().NoSpace, n.world.stage.Kernel.Now())
		if !goesOn {
			n.ended(i.Err())
			return
		}
	}
	n.Alarm.Set(&n.world.stage.Kernel, n.Proc, stage.EventTimer, n.clock.when(i.Deadline()))
}

// ended handles a process that has ended, because a fault struck or by itself.
func (n *node) ended(err error) {
	if n.world.alone != nil {
		n.world.exit, n.process = err, nil
		n.world.stage.Kernel.Stop()
		return
	}
	if _, exited := err.(wasi.Exited); exited && n.Death == stage.Alive && n.refusal.excuses(n.world.stage.Kernel.Now(), n.process.output.String()) {
		n.world.stage.Exempt(checker.ExemptExitOnFullDisk)
		n.Death, n.Downtime = stage.Halted, afterExit
	}
	if n.Death == stage.Alive {
		n.notePanic(err)
		against := checker.Evidence{Kind: kind.Panicked, Node: uint64(n.Proc)}
		switch err := err.(type) {
		case wasi.Exited:
			n.world.findMarked(checker.Crash, "program-ended", dump.Mark(n.process.output.String()), uint64(n.Proc),
				fmt.Sprintf("the program ended with exit code %d: %s", err, dump.LastWords(n.process.output.String())), against)
		case *wasi.Busy: // each further life would take as much real time
			n.world.find(checker.Crash, "program-busy", uint64(n.Proc), err.Error(), against)
			n.world.stage.End()
		default:
			panic(fmt.Sprintf("hosted: n%d: %v", n.Proc, err))
		}
		n.Panics++
		n.Death, n.Downtime = stage.Panicked, afterExit
	}
	n.bury()
}

// bury ends the process and schedules its restart.
func (n *node) bury() {
	w, cause := n.world, n.Death
	n.process.endLine()
	w.tell(n.Proc, "%s", deathText(cause))
	if cause == stage.PowerLost {
		n.dark = true
		n.sockets.PowerLost()
	}
	n.process.instance.Kill()
	n.gone()
	n.files.ProcessEnded()
	n.EndProcess()
	switch cause {
	case stage.PowerLost:
		w.counts.PowerLosses++
	case stage.Crashed:
		w.counts.Crashes++
	case stage.Panicked:
		w.counts.Panics++
		if n.GivenUp() {
			return
		}
	}
	n.ScheduleRestart(n.Downtime)
}

// gone forgets the process, and keeps its record for the next run.
func (n *node) gone() {
	if w := n.world; w.records != nil {
		w.records[life{n.Proc, n.lives}] = n.process.instance.Record()
	}
	n.process = nil
}

func deathText(cause stage.DeathCause) string {
	switch cause {
	case stage.PowerLost:
		return "loses power"
	case stage.Crashed:
		return "crashes"
	case stage.Halted:
		return "ends by itself, after its disk has refused a write"
	}
	return "ends by itself"
}

// kill ends the process between events.
func (n *node) kill(cause stage.DeathCause, down time.Duration) {
	if n.up() {
		n.Death, n.Downtime = cause, down
		n.bury()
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
	switch ev.Kind {
	case stage.EventMessage:
		dst = n.world.stage.Network.Describe(ev.Payload, dst, n.world.stage.Vocabulary)
	case stage.EventTimer:
		dst = append(dst, "timer"...)
	case eventSockets:
		dst = append(dst, "timer of connections"...)
	case stage.EventSync:
		dst = append(dst, "sync done"...)
	case stage.EventRestart:
		dst = append(dst, "restart"...)
	}
	return n.AppendRemarks(dst, ev)
}
