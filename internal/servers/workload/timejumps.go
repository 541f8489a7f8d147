package workload

import (
	"time"

	"raftsim/sim"
)

// timeJump is a time that all clocks have skipped.
type timeJump struct {
	at sim.Time
	by time.Duration
}

// TimeJumps tells the checks that the clocks of all machines skip a time.
func (run *runState) TimeJumps(by time.Duration) {
	run.jumps = append(run.jumps, timeJump{at: run.now(), by: by})
}

// withJumps returns the time that has passed for the programs until a time of the run.
func (run *runState) withJumps(at sim.Time) sim.Time {
	passed := at
	for _, j := range run.jumps {
		if j.at <= at {
			passed = passed.Add(j.by)
		}
	}
	return passed
}

// HasEndlessLocks reports whether the model says that a lock never expires. A real one often has a long session behind it.
func (p *Plan) HasEndlessLocks() bool { return p.model == lockModel && p.TTL == 0 }
