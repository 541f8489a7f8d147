package stage

import (
	"time"

	"raftsim/sim"
)

// Referee is the process that ends the faults of a run and then wakes the protocol at its
// deadlines.
type Referee struct {
	Run   *Run
	Rules Rules

	deadlines int // how many have passed
}

// Rules says what a protocol does when the faults end.
type Rules interface {
	// EndFaults ends the faults (Run.EndFaults), starts the servers that are down, and begins the
	// quiet end of the run (Run.BeginQuietEnd).
	EndFaults()
	// Deadline is called at each deadline. The first one has number 1.
	Deadline(number int)
}

// Schedule schedules the end of the faults.
func (r *Referee) Schedule(window time.Duration) {
	r.Run.Kernel.ScheduleTimer(sim.Event{At: sim.Time(window), To: RefereeProc, Kind: EventFaultsEnd})
}

// Deliver implements sim.Process.
func (r *Referee) Deliver(ev sim.Event) {
	switch ev.Kind {
	case EventHeal:
		r.Run.Engine.Heal(ev.Payload)
	case EventFaultsEnd:
		r.Rules.EndFaults()
	case EventDeadline:
		r.deadlines++
		r.Rules.Deadline(r.deadlines)
	}
}

// Fold implements sim.Process.
func (r *Referee) Fold(sim.Event, *sim.Digest) {}

// Describe implements sim.Process.
func (r *Referee) Describe(ev sim.Event, dst []byte) []byte {
	switch ev.Kind {
	case EventHeal:
		return append(dst, "a cut heals"...)
	case EventFaultsEnd:
		return append(dst, "all faults end"...)
	}
	return append(dst, "deadline"...)
}

// EndFaults ends all faults: links work again, waiting disturbances are dropped, and no new fault
// strikes.
func (r *Run) EndFaults() {
	r.Fates.CloseFaults()
	r.Kernel.DropDisturbances()
	r.Engine.HealAll()
}

// BeginQuietEnd tells the clients to begin their last operations, and schedules the deadlines.
// Their times count from now.
func (r *Run) BeginQuietEnd(deadlines ...time.Duration) {
	now := r.Kernel.Now()
	for _, id := range r.Clients {
		r.Kernel.Schedule(sim.Event{At: now, To: id, Kind: EventLastOperations})
	}
	for _, after := range deadlines {
		r.Kernel.ScheduleTimer(sim.Event{At: now.Add(after), To: RefereeProc, Kind: EventDeadline})
	}
}
