// Package localclock has the clock of a simulated machine, which may be wrong.
package localclock

import (
	"math"
	"math/bits"

	"raftsim/sim"
)

// Clock is the monotonic clock of one machine. It shows true time, run at a rate that may change,
// and never goes back. The zero value shows true time.
//
// The clock belongs to the machine, so a restart of the process does not affect it.
type Clock struct {
	since  sim.Time // when the current rate began
	offset int64    // the time that it showed then, minus since
	rate   int64    // parts per million faster than true time; above -1e6 unless it is stopped

	stops int   // number of suspensions that stop the clock
	later int64 // the rate after the last of them
}

// StartingAt returns a clock that shows this time when a run begins.
func StartingAt(local int64) Clock { return Clock{offset: local} }

// stopped is the rate of a clock that stands still.
const stopped = -million

// Stop stops the clock.
func (c *Clock) Stop(now sim.Time) {
	if c.stops++; c.stops == 1 {
		c.later = c.rate
		c.runAt(now, stopped)
	}
}

// Start takes back one Stop.
func (c *Clock) Start(now sim.Time) {
	if c.stops--; c.stops == 0 {
		c.runAt(now, c.later)
	}
}

const million = 1_000_000

// scaled returns d * num / den, rounded down, for d >= 0 and factors up to a few million.
func scaled(d, num, den int64) int64 { return d/den*num + d%den*num/den }

// Shows returns the time that the clock shows at a true time. That time must not be before the
// last change of the rate.
func (c *Clock) Shows(now sim.Time) int64 {
	if c.rate == 0 { // the usual case, without divisions
		return int64(now) + c.offset
	}
	elapsed := int64(now - c.since)
	gained := int64(0)
	if uint64(elapsed) < 1<<38 && c.rate < 1<<24 { // the product fits, so one division is enough
		gained = elapsed * c.rate / million
	} else if c.rate >= 0 {
		gained = scaled(elapsed, c.rate, million)
	} else {
		gained = -scaled(elapsed, -c.rate, million)
	}
	return int64(now) + c.offset + gained
}

// When returns the first true time from now on at which the clock shows at least local. It
// returns sim.Never for math.MaxInt64 and for times that no run reaches.
func (c *Clock) When(now sim.Time, local int64) sim.Time {
	if local == math.MaxInt64 {
		return sim.Time(local)
	}
	if c.rate == 0 {
		return max(now, sim.Time(local-c.offset))
	}
	if c.Shows(now) >= local {
		return now
	}
	// In e nanoseconds the clock advances by e*speed/million, rounded down if it is fast and up if
	// it is slow, because the gain or loss is rounded down. The result is the smallest e for which
	// this is at least left. left is at least 1, because the clock does not show local yet.
	left := local - (c.offset + int64(c.since))
	speed := uint64(million + c.rate)
	slow := uint64(0)
	if c.rate < 0 {
		slow = 1
	}
	hi, lo := bits.Mul64(uint64(left)-slow, million)
	if hi >= speed {
		return sim.Never
	}
	e, rest := bits.Div64(hi, lo, speed)
	if slow > 0 || rest > 0 {
		e++
	}
	if e > math.MaxInt64-uint64(c.since) {
		return sim.Never
	}
	return c.since + sim.Time(e)
}

// SetRate changes the rate of the clock from now on, or from the time on at which it no longer
// stands still.
func (c *Clock) SetRate(now sim.Time, ppm int64) {
	if c.stops > 0 {
		c.later = ppm
		return
	}
	c.runAt(now, ppm)
}

// runAt makes the clock run at a rate from now on.
func (c *Clock) runAt(now sim.Time, ppm int64) {
	shown := c.Shows(now)
	c.since, c.offset, c.rate = now, shown-int64(now), ppm
}

// Step sets the clock forward.
func (c *Clock) Step(now sim.Time, by int64) {
	c.runAt(now, c.rate)
	c.offset += max(by, 0)
}
