package cluster

// Many programs seed a generator with time.Now().UnixNano() when they start. If all runs began at one time, all would have the same
// election timeouts and ids. So the schedule of the first process moves all wall clocks alike, which similar runs vary too.

import (
	"time"

	"raftsim/sim"
)

// latestClock is small, so that the times in logs stay those of the run.
const latestClock = time.Millisecond

// setClocks takes the schedule of each process before it starts.
func (w *world) setClocks(schedule int64) {
	if w.clocksAreSet {
		return
	}
	w.clocksAreSet = true
	defer w.noteClocks()
	if w.config.FixedClock {
		return
	}
	words := sim.KnobWords(uint64(schedule), "clock")
	forward := int64(words.Below(uint64(latestClock)))
	for _, n := range w.nodes {
		n.booted += forward
	}
}

// disturbsClock is called before each fault of a clock, and reports whether that takes effect.
func (n *node) disturbsClock() bool {
	w := n.world
	w.hasWrongClock, w.hasClockFault = true, true
	if shift := w.trial.Clocks.Shift(); shift > 0 {
		n.clock.Step(w.stage.Kernel.Now(), int64(shift))
	}
	return !w.hasTrueClocks()
}

func (w *world) hasTrueClocks() bool { return w.trial.Clocks.AreTrue() || w.steering.HasTrueClocks() }

// steerClock sets a rate for the setup elect, also in a trial. Such a rate only chooses the winner of an election, which true
// clocks do by chance. Without it, each bug of the elections would seem to need a wrong clock.
func (n *node) steerClock(ppm int64) {
	n.world.hasWrongClock = true
	n.setClockRate(ppm)
}

func (n *node) setClockRate(ppm int64) {
	n.clock.SetRate(n.world.stage.Kernel.Now(), ppm)
	n.world.noteClocks()
	n.setAlarm()
}
