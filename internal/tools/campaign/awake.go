package campaign

import (
	"sync/atomic"
	"time"
)

// awake measures for how long this process has run. It leaves out the time in which the process was
// stopped (Ctrl-Z), or waited for a core, because the runs did not continue then either. One
// goroutine calls tick. Others may call now.
type awake struct {
	begun, last time.Time
	every       time.Duration // between two ticks
	paused      atomic.Int64
}

func newAwake(begun time.Time, every time.Duration) *awake {
	return &awake{begun: begun, last: begun, every: every}
}

// tick must be called at intervals of every. If a call is much too late, the process has not run.
func (a *awake) tick(now time.Time) {
	if late := now.Sub(a.last) - 2*a.every; late > 0 {
		a.paused.Add(int64(late))
	}
	a.last = now
}

// at returns for how long the process had run at a moment after the last tick.
func (a *awake) at(now time.Time) time.Duration {
	return now.Sub(a.begun) - time.Duration(a.paused.Load())
}
