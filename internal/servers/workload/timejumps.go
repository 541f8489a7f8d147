package workload

import (
	"fmt"
	"time"

	"raftsim/checker"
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

// adviseOnLimits names the keys for servers that limit the age or the amount of their data on purpose.
func (run *runState) adviseOnLimits(all []checker.Violation) {
	for i, v := range all {
		isOutage, skipped := v.Rule == "no-progress", time.Duration(run.withJumps(run.now())-run.now())
		o := run.numbered(v.Against.Operations[0].Client, v.Against.Operations[0].Seq)
		seesNothing := o != nil && o.isRead() && len(o.values()) == 0 && run.withJumps(o.ended) > o.ended
		mayHaveExpired := seesNothing && !v.Harm.AfterRestart
		if skipped > 0 && (mayHaveExpired || isOutage) {
			all[i].Detail += withAdvice(fmt.Sprintf("The run has skipped %v, which fires slow timers. If values or logins expire that soon on purpose, lower time_jump under [snapshots]", skipped))
		}
		if keys := len(run.Bulk.keys.all); isOutage && run.Bulk.Works() {
			all[i].Detail += withAdvice(fmt.Sprintf("Bulk writes have added %d keys: if a quota forbids that, set bulk_writes = 0 under [snapshots]", keys))
		}
	}
}
