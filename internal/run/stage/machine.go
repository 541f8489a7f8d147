package stage

import (
	"cmp"
	"time"

	"raftsim/internal/run/disk"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// Machine is one machine with a disk. The protocol decides what runs on it.
//
// A paused machine keeps the events that it misses. They are delivered again when the last pause
// ends: first messages and disk completions in order of arrival, then events that arrive at the
// same instant, then the timer. So a server sees its input in order, and all of it before it acts
// on a deadline that passed during the pause.
type Machine struct {
	Run  *Run
	Proc sim.ProcID
	Disk *disk.Disk
	// Path returns the name of a file on the disk as the program knows it, for events. It may be nil.
	Path func(name string) string

	Alarm sim.Alarm
	// Set while the server's code runs; the process ends when the call returns.
	Death    DeathCause
	Downtime time.Duration // with Death: how long the server stays down
	Panics   int
	Delayed  uint64 // messages that found the machine paused
	LastEnd  uint64 // the number of the event with which the last process ended

	restart      uint32 // number of the newest restart; earlier ones are ignored
	paused       int
	missed       []sim.Event // while paused
	redelivering int         // how many missed events are still to be delivered again
}

// DeathCause says how a process ended.
type DeathCause uint8

const (
	Alive DeathCause = iota
	Crashed
	PowerLost
	Panicked
	Halted  // the server stopped itself
	Removed // by an operator
)

// MaxPanics bounds the restarts after panics. Without it, a server that panics on its own log would
// do so forever.
const MaxPanics = 3

// Reset begins a new run with an empty disk.
func (m *Machine) Reset(r *Run, id sim.ProcID, options disk.Options) {
	options.EventKind = EventSync
	d := m.Disk
	if d == nil {
		d = disk.New(&r.Kernel, id, options)
	}
	*m = Machine{Run: r, Proc: id, Disk: d, missed: m.missed[:0]}
	d.Reset(options)
}

// Paused reports whether the machine is paused.
func (m *Machine) Paused() bool { return m.paused > 0 }

// Pause stops the machine. Pauses may overlap.
func (m *Machine) Pause() {
	if m.paused++; m.paused == 1 && m.Run.Events != nil {
		m.Run.Events.Add(m.Proc, kind.Paused, "is paused")
	}
}

// Resume ends one pause, and reports whether it was the last one.
func (m *Machine) Resume() bool {
	if m.paused--; m.paused > 0 {
		return false
	}
	if m.Run.Events != nil {
		m.Run.Events.Add(m.Proc, kind.Resumed, "goes on")
	}
	k := &m.Run.Kernel
	for _, ev := range m.missed {
		ev.At, ev.Flags = k.Now(), flagRedelivered
		k.Schedule(ev)
	}
	m.redelivering += len(m.missed)
	m.missed = m.missed[:0]
	return true
}

// Defer keeps an event for later, and reports whether it did. An event waits while the machine is
// paused, and until the events that the machine missed have been delivered. An event that was sent
// long before a pause ended may arrive at the very instant of its end.
func (m *Machine) Defer(ev *sim.Event) bool {
	if m.redelivering > 0 {
		if ev.Flags&flagRedelivered == 0 {
			m.Run.Kernel.Schedule(*ev)
			return true
		}
		m.redelivering--
		ev.Flags = 0
	}
	if m.paused == 0 {
		return false
	}
	switch ev.Kind {
	case EventTimer:
		m.Alarm.Rang(ev.At) // the protocol sets it again after Resume
		return true
	case EventMessage:
		m.Delayed++
	}
	m.missed = append(m.missed, *ev)
	return true
}

// Survive reports whether the server survives a moment. If a fault strikes there, it sets Death.
// Faults count moments separately in every epoch, which is a term or a life of the process.
func (m *Machine) Survive(moment uint8, epoch uint64) bool {
	r := m.Run
	if r.Hazards.Quiet() {
		return true
	}
	strike := r.Hazards.Strike(r.Kernel.Now(), m.Proc, moment, epoch)
	switch {
	case strike.Power:
		m.Death = PowerLost
	case strike.Crash:
		m.Death = Crashed
	default:
		return true
	}
	m.Downtime = strike.Down
	return false
}

// EndProcess carries out the death of the process on its disk, and cancels the scheduled restart.
func (m *Machine) EndProcess() { m.EndProcessAs("") }

// EndProcessAs is EndProcess with other words for its event, unless they are "".
func (m *Machine) EndProcessAs(words string) {
	if m.Run.Events != nil {
		how := [...][2]string{
			Alive: {"crash", "ends"}, Crashed: {"crash", "crashes"}, PowerLost: {"power", "loses power"}, Panicked: {"panic", "panics"},
			Halted: {"halt", "halts"}, Removed: {"removal", "is taken out of service"},
		}[m.Death]
		m.LastEnd = m.Run.Events.Add(m.Proc, kind.Ended, cmp.Or(words, how[1]), "how", how[0], "mark", 1)
	}
	switch {
	case m.Death != PowerLost:
		m.Disk.Crash()
	case m.Run.Events == nil || m.Disk.Watched():
		m.Disk.PowerLoss()
	default:
		m.recordPowerLoss()
	}
	m.Death = Alive
	m.CancelRestart()
}

// recordPowerLoss cuts the power of the disk, and writes what each file loses.
func (m *Machine) recordPowerLoss() {
	m.Disk.PowerLossTold(m.Path, func(file, text string, had, has, damaged int) {
		values := []any{"file", file, "had", had, "has", has}
		if damaged > 0 {
			values = append(values, "damaged", damaged)
		}
		m.Run.Events.AddEffect(m.LastEnd, m.Proc, kind.DiskLoss, text, values...)
	})
}

// CancelRestart cancels the restart that was scheduled last.
func (m *Machine) CancelRestart() { m.restart++ }

// GivenUp reports whether the server has panicked too often to be started again.
func (m *Machine) GivenUp() bool { return m.Panics > MaxPanics }

// ScheduleRestart schedules a start of the server, in place of any that was scheduled before.
func (m *Machine) ScheduleRestart(after time.Duration) {
	m.CancelRestart()
	k := &m.Run.Kernel
	k.Schedule(sim.Event{At: k.Now().Add(after), To: m.Proc, Kind: EventRestart, Payload: m.restart})
}

// IsNewestRestart reports whether an event is the restart that was scheduled last.
func (m *Machine) IsNewestRestart(ev sim.Event) bool { return ev.Payload == m.restart }

// Restarted reports whether a restart was ever scheduled or cancelled.
func (m *Machine) Restarted() bool { return m.restart > 0 }

// AppendRemarks appends to the text of an event whether the machine will ignore or defer it.
func (m *Machine) AppendRemarks(dst []byte, ev sim.Event) []byte {
	if ev.Kind == EventRestart && !m.IsNewestRestart(ev) {
		dst = append(dst, " (void)"...)
	}
	if m.paused > 0 || m.redelivering > 0 && ev.Flags&flagRedelivered == 0 {
		dst = append(dst, " (paused: later)"...)
	}
	return dst
}
