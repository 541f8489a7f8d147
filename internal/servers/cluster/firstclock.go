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
	words := sim.KnobWords(uint64(schedule), "clock")
	forward := int64(words.Below(uint64(latestClock)))
	for _, n := range w.nodes {
		n.booted += forward
	}
}
