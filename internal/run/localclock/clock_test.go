package localclock

import (
	"math"
	"math/big"
	"testing"

	"pgregory.net/rapid"
	_ "raftsim/internal/dev/fixedseed" // fixes the draws of rapid
	"raftsim/sim"
)

// exactClock is a clock by definition, in numbers without bounds: true time, plus every step,
// plus the gain of every stretch with one rate.
type exactClock struct {
	since sim.Time
	shown *big.Int
	rate  int64
}

func (c *exactClock) at(now sim.Time) *big.Int {
	d := big.NewInt(int64(now - c.since))
	gained := new(big.Int).Mul(d, big.NewInt(c.rate))
	gained.Quo(gained, big.NewInt(million))
	return gained.Add(gained, d).Add(gained, c.shown)
}

// when searches by halving for the first time at which the clock shows a deadline.
func (c *exactClock) when(now sim.Time, deadline int64) sim.Time {
	due := func(at sim.Time) bool { return c.at(at).Cmp(big.NewInt(deadline)) >= 0 }
	early, late := now, now
	for length := sim.Time(1); !due(late); length *= 2 {
		early, late = late, late+length
	}
	for early < late {
		if mid := early + (late-early)/2; due(mid) {
			late = mid
		} else {
			early = mid + 1
		}
	}
	return late
}

func TestClock(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var c Clock
		slow := exactClock{shown: new(big.Int)}
		now := sim.Time(0)
		for range rapid.IntRange(1, 6).Draw(t, "changes") {
			now += sim.Time(rapid.Int64Range(0, 40e9).Draw(t, "wait"))
			switch rapid.IntRange(0, 2).Draw(t, "what") {
			case 0:
				shown := slow.at(now)
				// The bounds of package faults.
				rate := rapid.Int64Range(-900_000, 9_000_000).Draw(t, "rate")
				slow = exactClock{since: now, shown: shown, rate: rate}
				c.SetRate(now, rate)
			case 1:
				by := rapid.Int64Range(0, 5e9).Draw(t, "step")
				slow = exactClock{since: now, shown: slow.at(now), rate: slow.rate}
				slow.shown.Add(slow.shown, big.NewInt(by))
				c.Step(now, by)
			}
			later := now + sim.Time(rapid.Int64Range(0, 3e12).Draw(t, "later"))
			if got, want := c.Shows(later), slow.at(later); want.Cmp(big.NewInt(got)) != 0 {
				t.Fatalf("at %d the clock shows %d, want %v", later, got, want)
			}
			deadline := c.Shows(later) + rapid.Int64Range(-5, 50).Draw(t, "near") + rapid.Int64Range(0, 1e10).Draw(t, "deadline")
			if got, want := c.When(later, deadline), slow.when(later, deadline); got != want {
				t.Fatalf("deadline %d is due at %d (the clock shows %d then), want %d (%d)", deadline, got, c.Shows(got), want, c.Shows(want))
			}
		}
		if c.When(now, math.MaxInt64) != math.MaxInt64 {
			t.Fatal("no deadline has become one")
		}
	})
}

// A clock at a tenth of true speed shows 1 from the first nanosecond on, and 2 from the eleventh.
// One at twice the speed shows every second number.
func TestDeadlinesToTheNanosecond(t *testing.T) {
	for _, tt := range []struct {
		rate, local int64
		want        sim.Time
	}{
		{-900_000, 1, 1},
		{-900_000, 2, 11},
		{-900_000, 100, 991},
		{-500_000, 1, 1},
		{-500_000, 2, 3},
		{-1, 999_999, 999_999},
		{-1, 1_000_000, 1_000_001},
		{-1, 1_000_001, 1_000_002},
		{1, 1_000_000, 1_000_000},
		{1, 1_000_002, 1_000_001},
		{1_000_000, 1, 1},
		{1_000_000, 2, 1},
		{1_000_000, 3, 2},
		{9_000_000, 10, 1},
		{9_000_000, 11, 2},
		{-900_000, math.MaxInt64 - 1, sim.Never},
		{9_000_000, math.MaxInt64 - 1, 922337203685477581},
	} {
		c := Clock{rate: tt.rate}
		if got := c.When(0, tt.local); got != tt.want {
			t.Errorf("at %+d ppm %d is due at %d, want %d", tt.rate, tt.local, got, tt.want)
		}
	}
}

// A stopped clock shows the same time until the last stop is taken back. Then it goes on at its
// newest rate. Nothing is due while it stands still.
func TestStoppedClock(t *testing.T) {
	c := Clock{offset: 1000}
	c.SetRate(100, 1_000_000)
	c.Stop(110) // shows 1120
	c.Stop(150)
	c.SetRate(160, -500_000)
	if got := c.Shows(300); got != 1120 {
		t.Errorf("stopped at 1120, and shows %d", got)
	}
	if due := c.When(200, 1121); due != sim.Never {
		t.Errorf("a later time is due at %d", due)
	}
	if due := c.When(200, 1120); due != 200 {
		t.Errorf("the time that it shows is due at %d", due)
	}
	c.Step(250, 10)
	c.Start(300)
	if got := c.Shows(350); got != 1130 {
		t.Errorf("set forward to 1130 while it is stopped, and shows %d", got)
	}
	c.Start(400)
	if got := c.Shows(500); got != 1180 {
		t.Errorf("goes on at half the speed, and shows %d, want 1180", got)
	}
}
