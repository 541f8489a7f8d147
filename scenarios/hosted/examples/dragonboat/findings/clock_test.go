// Package findings shows defects of dragonboat v3.3.8 without the simulator.
package findings

import (
	"testing"
	"time"

	"github.com/lni/goutils/netutil"
	"github.com/lni/goutils/netutil/facebookgo/clock"
)

// stepped is a clock whose wall time the test sets.
type stepped struct {
	clock.Clock
	now time.Time
}

func (s *stepped) Now() time.Time { return s.now }

func TestBreakerFollowsTheWallClock(t *testing.T) {
	failure := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	breaker := netutil.NewBreaker()
	wall := &stepped{breaker.Clock, failure}
	breaker.Clock = wall
	breaker.Fail()
	// The clock is set back by an hour, and 59 minutes pass.
	if wall.now = failure.Add(-time.Minute); breaker.Ready() {
		t.Error("the breaker allows a try before the wall clock is back at the failure")
	}
	if wall.now = failure.Add(time.Minute); !breaker.Ready() {
		t.Error("the breaker allows no try a minute after the failure")
	}
}
