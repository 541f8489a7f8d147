package runcmd

// The flag --time of shrink bounds all its runs. Each part of the command has a latest end, so it also gets what the earlier
// parts have left.

import (
	"context"
	"sync/atomic"
	"time"

	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
)

// These are the ends, in percent of --time.
const (
	endOfFirstRun = 20 // with its experiments
	endOfPassing  = 35
	endOfSearch   = 70
	endOfSimilar  = 85
	endOfChecks   = 100 // with the experiments for the small case; one more run follows
	endOfCommand  = 110
)

// A search begins with two runs, and two more check its result.
const openingRuns, closingRuns = 2, 2

// shrinkTime has the limits of one command.
type shrinkTime struct {
	whole time.Duration // 0: there are none
	begun time.Time
	run   time.Duration // of the first run, without its experiments
	first time.Duration // from begun to that run

	experimentsEnd atomic.Int64 // in percent
	firstTrial     atomic.Int64 // its time since begun, or 0
}

func newShrinkTime(whole time.Duration) *shrinkTime {
	t := &shrinkTime{whole: whole, begun: time.Now()}
	t.experimentsEnd.Store(endOfFirstRun)
	return t
}

// left returns the time until an end, and at most so much that the closing runs still fit. It can be negative.
func (t *shrinkTime) left(percent int64) time.Duration {
	end := min(t.whole/100*time.Duration(percent), t.whole/100*endOfCommand-closingRuns*t.run)
	return end - time.Since(t.begun)
}

// until returns the context of a part.
func (t *shrinkTime) until(ctx context.Context, percent int64) (context.Context, context.CancelFunc) {
	if t.whole == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, t.left(percent))
}

// supervised returns a catalogue whose experiments end with their part of the time, or with ctx. They try the cause
// of the seed file first, unless that is "".
func (t *shrinkTime) supervised(ctx context.Context, cat *scenarios.Catalogue, cause string) *scenarios.Catalogue {
	owner := new(further.Owner)
	return cat.Supervised(func(*scenarios.Case, *scenarios.Result) contract.Trials {
		t.firstTrial.CompareAndSwap(0, int64(time.Since(t.begun)))
		limit := further.All
		if t.whole > 0 {
			limit = further.Within(t.left(t.experimentsEnd.Load()))
		}
		work := owner.Begin(ctx, "", limit)
		if cause != "" {
			work.Given.Shown = []names.Entry{{Finding: cause, Version: names.Version}}
		}
		return work
	})
}

// beginFirstRun forgets the runs before it.
func (t *shrinkTime) beginFirstRun() {
	t.first = time.Since(t.begun)
	t.firstTrial.Store(0)
}

// endFirstRun notes the length of that run, and reports whether the rest of the time permits a search. A second does not matter.
func (t *shrinkTime) endFirstRun() (maySearch bool) {
	if t.run = time.Duration(t.firstTrial.Load()); t.run == 0 {
		t.run = time.Since(t.begun)
	}
	t.run -= t.first
	rest := t.whole/100*endOfCommand - time.Since(t.begun)
	return t.whole == 0 || (openingRuns+closingRuns)*t.run <= max(rest, time.Second)
}

// enough returns a --time for a short search, in place of one that was too short. The result of that search says how to go on.
func (t *shrinkTime) enough() time.Duration {
	const runs, step = 10, 10 * time.Second
	return (max(runs*t.run, 2*t.whole) + step - 1).Truncate(step)
}

// ofSearch returns shrink.Config.Time, which begins after the opening runs.
func (t *shrinkTime) ofSearch() time.Duration {
	if t.whole == 0 {
		return 0
	}
	return max(t.left(endOfSearch)-openingRuns*t.run, time.Nanosecond)
}

// closing returns a context that outlasts an interrupt by twice the usual time of the closing runs, so that the smallest case is not lost.
func (t *shrinkTime) closing(interrupted context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	stop := context.AfterFunc(interrupted, func() { time.AfterFunc(2*closingRuns*t.run, cancel) })
	return ctx, func() {
		stop()
		cancel()
	}
}
