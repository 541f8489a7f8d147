package history

import (
	"cmp"
	"time"

	"raftsim/internal/check/leases"
	"raftsim/sim"
)

// timeJump is a time that all clocks have skipped.
type timeJump struct {
	at sim.Time
	by time.Duration
}

// TimeJumps tells the checks that the clocks of all machines skip a time.
func (log *Log) TimeJumps(by time.Duration) {
	log.jumps = append(log.jumps, timeJump{at: log.Now(), by: by})
}

// WithJumps returns the time that has passed for the programs until a time of the run.
func (log *Log) WithJumps(at sim.Time) sim.Time {
	passed := at
	for _, j := range log.jumps {
		if j.at <= at {
			passed = passed.Add(j.by)
		}
	}
	return passed
}

// SetClocks takes the clocks of all servers, at the start and after each change.
func (log *Log) SetClocks(servers []leases.Clock) {
	log.clocks = append(log.clocks, leases.Period{Since: log.Now(), Servers: servers})
}

// EarliestEnd returns the first time at which the clock of some server lets a lease expire, or the visibility timeout of a take.
func (log *Log) EarliestEnd(lease *Operation) sim.Time {
	return log.clocks.EarliestEnd(lease.Began, cmp.Or(log.Plan.TTL, log.Plan.Queue.Visibility))
}

// ClockLag returns how far the clocks of the servers can have fallen behind between two times.
func (log *Log) ClockLag(from, to sim.Time) time.Duration { return log.clocks.Lag(from, to) }
