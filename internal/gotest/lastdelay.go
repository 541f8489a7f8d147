package gotest

// If the last waits of a test do not explain its failure, experiments look for the last delay that the failure needs. A delay
// lets other goroutines overtake, and it lets time pass. A run in which it ends right after the overtaking tells these apart.

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/report/summary"
	"raftsim/sim"
)

func (e *experiment) classifyByLastDelay(t *trace) summary.Diagnosis {
	delays := e.neededDelays(t)
	if len(delays) == 0 && !e.fails(e.runWith(nil, trace{})) {
		return summary.Diagnosis{Class: summary.Unsettled, Reason: "it needs a delay in an earlier test"}
	}
	if len(delays) == 0 {
		return summary.Diagnosis{Class: summary.Order, Reason: summary.WithoutDelay}
	}
	last := delays[len(delays)-1]
	isCandidate := func(w wait) bool {
		return w.to >= last.At && !t.isInLoop(w) && !t.pacesRace(w) && !slices.Contains(e.tried, w)
	}
	if w, followed := e.searchWaits(t, last.end(), isCandidate); followed != nil {
		return e.classifyByWait(followed, w)
	}
	for _, w := range e.tried {
		if !w.isSleep() && w.to >= last.At && cmp.Or(w.lastPoll, w.to) < last.end()+longestWork {
			return mayBeCause(w.String())
		}
	}
	return e.orderOrClock(delays, last)
}

// neededDelays returns the first delays of a trace. The test fails with these, and does not without the last one. It
// returns nil if the test needs no delay of its own.
func (e *experiment) neededDelays(t *trace) []passage {
	before := func(at time.Duration) int {
		return sort.Search(len(t.delays), func(i int) bool { return t.delays[i].At >= at })
	}
	earlier := before(t.began)
	own := sort.Search(before(e.failedAt(t)+turn)-earlier, func(n int) bool {
		return e.fails(e.runWith(t.delays[:earlier+n], trace{}))
	})
	if own == 0 {
		return nil
	}
	return t.delays[:earlier+own]
}

func (e *experiment) orderOrClock(delays []passage, last passage) summary.Diagnosis {
	place := sim.Printable(wordsOfPlace(last.Place))
	unsettled := summary.Diagnosis{Class: summary.Unsettled, Reason: "it needs a long delay in " + place}
	long := e.runWith(delays, trace{hearsAll: true, hasStacks: true})
	if !e.fails(long) || len(long.passages) == mostTraced {
		return unsettled
	}
	if d := e.classifyByTimer(long, last); d.Class != 0 {
		return d
	}
	overtaker, isOvertaken := long.last(min(last.end(), e.failedAt(long)), func(p passage) bool {
		return p.At >= last.At && (p.Goroutine != last.Goroutine || last.Place.Operation == native.Starts)
	})
	cut := min(last.end(), max(last.At, overtaker.At)+margin)
	short := e.runWith(withDelay(delays, last.delayedBy(cut-last.At)), trace{hearsAll: true})
	switch {
	case e.fails(short) && isOvertaken:
		return summary.Diagnosis{Class: summary.Order, Reason: "it fails if a goroutine is overtaken in " + place}
	case e.passes(short) && long.hasOrderOf(short, e.failedAt(long)):
		return summary.Diagnosis{Class: summary.Clock, Reason: "with the same order of goroutines, it fails if time passes in " + place}
	}
	return unsettled
}

// hasOrderOf reports whether the passages up to a time are also the first ones of another trace.
func (t *trace) hasOrderOf(other *trace, until time.Duration) bool {
	n := sort.Search(len(t.passages), func(i int) bool { return t.passages[i].At >= until })
	isSame := func(a, b passage) bool { return a.Goroutine == b.Goroutine && a.Place == b.Place }
	return n <= len(other.passages) && slices.EqualFunc(t.passages[:n], other.passages[:n], isSame)
}
