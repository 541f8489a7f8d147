package gotest

// During a long delay, the other goroutines run in bursts. A timer or the end of another delay starts each burst. If a
// failure needs the delay to outlast a burst, the owner of that timer decides about the class.

import (
	"slices"
	"sort"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/report/summary"
	"raftsim/sim"
)

// idle is a pause between passages that only a timer or input explains.
const idle = 5 * time.Microsecond

type burst struct {
	from, to time.Duration
	timer    passage // the wait that has expired, or else the first passage; zero after a delay
	words    string  // for that timer
}

// classifyByTimer returns the zero value unless a timer explains why a delay must be long. t has all the delays.
func (e *experiment) classifyByTimer(t *trace, d passage) summary.Diagnosis {
	bursts := t.bursts(d.At, min(d.end(), e.failedAt(t)+margin))
	if len(bursts) == 1 {
		return summary.Diagnosis{}
	}
	needed := sort.Search(len(bursts), func(i int) bool {
		cut := min(bursts[i].to+idle, d.end())
		return e.fails(e.runWith(withDelay(t.delays, d.delayedBy(cut-d.At)), trace{}))
	})
	if needed == len(bursts) {
		return summary.Diagnosis{}
	}
	switch b := bursts[needed]; {
	case b.timer.Place == nil, t.racesWith(d, b):
	case !t.isTimerOfTest(e.world.system, b):
		return summary.Diagnosis{Class: summary.Clock, Reason: "delays outlast " + b.words}
	case b.timer.receives() && e.failedAt(t) <= b.to+margin:
		return mayBeCause(b.words)
	}
	return summary.Diagnosis{}
}

func mayBeCause(timer string) summary.Diagnosis {
	return summary.Diagnosis{Class: summary.Unsettled, Reason: "a delay lasts until " + timer + ", but that may not be the cause"}
}

// bursts divides a span. The first burst has no timer. Input continues the burst before it.
func (t *trace) bursts(from, to time.Duration) []burst {
	all, previous := []burst{{from: from, to: from}}, map[uint64]passage{}
	for _, p := range t.passages {
		if p.At >= to {
			break
		}
		if p.At > all[len(all)-1].to+idle {
			if b, begins := t.burstAt(previous[p.Goroutine], p); begins {
				all = append(all, b)
			}
		}
		all[len(all)-1].to = max(from, p.At)
		previous[p.Goroutine] = p
	}
	return all
}

// burstAt takes the passages of a goroutine around a pause of the process. before may be zero.
func (t *trace) burstAt(before, p passage) (b burst, begins bool) {
	hasJustEnded := func(d passage) bool { return (d.end()-p.At).Abs() < idle && d.At < p.At }
	if slices.ContainsFunc(t.delays, hasJustEnded) {
		return burst{from: p.At}, true
	}
	switch sleep, stack := p.Stack.SleepSince(before.Stack); {
	case sleep != nil:
		p.Place, p.Stack = sleep, stack
		return burst{from: p.At, timer: p, words: wait{place: sleep}.String()}, true
	case before.Place == nil:
		return burst{from: p.At, timer: p, words: "the timer that starts " + sim.Printable(p.Function())}, true
	case before.receives():
		return burst{from: p.At, timer: before, words: wait{place: before.Place}.String()}, true
	}
	return burst{from: p.At}, before.Place.Operation != native.CallsKernel
}

// isTimerOfTest also counts the timer of a dependency in which the test waits, such as a poll with a goroutine of its own.
func (t *trace) isTimerOfTest(s *System, b burst) bool {
	calls := b.timer.Stack.Calls()
	switch isStart := b.timer.At == b.from && b.timer.Place.Operation != native.Wakes; {
	case len(calls) == 0:
		return slices.ContainsFunc(t.expiredContexts(), func(w wait) bool { return w.to == b.from })
	case isStart:
		return !s.isTested(calls[len(calls)-1])
	}
	return !s.isTested(calls[0]) || t.testWaitsIn(s, calls[0].Package, b.from)
}

// testWaitsIn reports whether a test is in a package of another module at a time, with no tested code in between.
func (t *trace) testWaitsIn(s *System, pkg string, at time.Duration) bool {
	p, _ := t.last(at-1, passage.isOfTest)
	calls := p.Stack.Calls()
	own := slices.IndexFunc(calls, func(c native.Call) bool { return !c.IsInOtherModule() })
	return own > 0 && calls[0].Package == pkg && !s.isTested(calls[own])
}

// racesWith reports whether a burst runs the code of a delayed goroutine, or uses a lock or variable between two uses by that
// goroutine. The timer then only starts one side of a race.
func (t *trace) racesWith(d passage, b burst) bool {
	own := slices.DeleteFunc(slices.Clone(t.passages), func(p passage) bool { return p.Goroutine != d.Goroutine })
	next := slices.IndexFunc(own, func(p passage) bool { return p.line.Key == d.line.Key })
	if d.Place.Operation == native.Unlocked {
		next++
	}
	var object uint64
	if next > 0 && next < len(own) && own[next-1].Object == own[next].Object && !d.isOfTest() {
		object = own[next].Object
	}
	return slices.ContainsFunc(t.passages, func(p passage) bool {
		return b.from <= p.At && p.At <= b.to && (p.Place == d.Place || object != 0 && p.Object == object)
	})
}
