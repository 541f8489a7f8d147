package leases

import (
	"math"
	"time"

	"raftsim/internal/run/localclock"
	"raftsim/sim"
)

// Clock has the clocks of one server.
type Clock struct {
	localclock.Clock
	Booted int64 // the wall clock less the monotonic one
}

func (c Clock) wall(at sim.Time) int64 { return c.Booted + c.Shows(at) }

// Period is a time in which no clock jumps or changes its rate.
type Period struct {
	Since   sim.Time
	Servers []Clock // the same ones in each period
}

// Clocks has the periods of a run in their order. Without any, all clocks are right.
type Clocks []Period

// from returns the periods from the one in which a time lies.
func (c Clocks) from(at sim.Time) Clocks {
	for len(c) > 1 && c[1].Since < at {
		c = c[1:]
	}
	return c
}

// EarliestEnd returns the first true time at which correct servers may end a lease, at most ttl after the call. They can
// measure it in two ways. One stores its wall clock, at the call or later, and any one compares that with its own. Or they
// count down on their monotonic clocks, and may hand the rest to each other.
func (c Clocks) EarliestEnd(call sim.Time, ttl time.Duration) sim.Time {
	end, left, lowestWall := call.Add(ttl), int64(ttl), int64(math.MaxInt64)
	for c = c.from(call); len(c) > 0; c = c[1:] {
		since, first := max(call, c[0].Since), end
		for _, clock := range c[0].Servers {
			lowestWall = min(lowestWall, clock.wall(since))
		}
		for _, clock := range c[0].Servers {
			due := min(clock.Shows(since)+left, lowestWall-clock.Booted+int64(ttl))
			first = min(first, clock.When(since, due))
		}
		if len(c) == 1 || first <= c[1].Since {
			return first
		}
		var run, jump int64
		for i, clock := range c[0].Servers {
			reached := clock.Shows(c[1].Since)
			run = max(run, reached-clock.Shows(since))
			jump = max(jump, c[1].Servers[i].Shows(c[1].Since)-reached)
		}
		left -= run + jump
	}
	return end
}

// Lag returns how much longer wall clocks can make a lease that began after one time, and is looked at by another.
func (c Clocks) Lag(from, to sim.Time) time.Duration {
	var lag int64
	mostAhead := int64(math.MinInt64)
	for c = c.from(from); len(c) > 0 && c[0].Since <= to; c = c[1:] {
		last := to
		if len(c) > 1 {
			last = min(to, c[1].Since)
		}
		for _, at := range []sim.Time{max(from, c[0].Since), last} {
			for _, clock := range c[0].Servers {
				mostAhead = max(mostAhead, clock.wall(at)-int64(at))
			}
		}
		for _, clock := range c[0].Servers {
			lag = max(lag, mostAhead-(clock.wall(last)-int64(last)))
		}
	}
	return time.Duration(lag)
}
