package gotest

// That a failure vanishes with short delays does not make it one of timing: any change can make a rare race vanish. The
// evidence is a pair of runs that are the same as the failing one until a wait of the test is about to expire. The first run
// fails. In the second, the test waits longer, or the delays end just in time, and the test passes. So nothing had gone wrong
// for good when the wait expired. After a lost update or a lost wake-up, the second run fails too.

import (
	"slices"
	"time"

	"raftsim/internal/engine/native"
)

// decisiveWait returns the one among the last waits for which such a pair exists, and the trace that has it.
func (e *experiment) decisiveWait(t *trace) (wait, *trace) {
	w, followed := e.searchWaits(t, e.failedAt(t), func(w wait) bool { return !t.pacesRace(w) })
	delays, late := t.withoutLateSelect(e.failedAt(t))
	if followed != nil || late == nil {
		return w, followed
	}
	t = e.runWith(delays, trace{hearsAll: true})
	return e.searchWaits(t, e.failedAt(t), func(w wait) bool { return w.place.Name == late.Name })
}

// searchWaits tries those of the last waits before a time that fit.
func (e *experiment) searchWaits(t *trace, until time.Duration, fits func(wait) bool) (wait, *trace) {
	t = e.runWith(t.delays, trace{hearsAll: true, hasStacks: true, follow: t.witnesses(until)})
	if !e.failsAlike(t) || len(t.passages) == mostTraced {
		return wait{}, nil
	}
	t.wakes = append(t.wakes, t.sleepsBesideTest(e.world.system, e.failedAt(t))...)
	for _, w := range t.waits(until) {
		if !fits(w) || w.to > e.failedAt(t)+turn {
			continue
		}
		e.tried = append(e.tried, w)
		if e.decides(t, w) {
			return w, t
		}
	}
	return wait{}, nil
}

// withoutLateSelect is for a test that has had its own delay before its last select. If a timeout has expired meanwhile, no
// timer wakes the test. So the result has that delay at the sender. at is the select, or nil.
func (t *trace) withoutLateSelect(failure time.Duration) (delays []passage, at *native.Place) {
	late, ok := t.last(failure-1, func(p passage) bool { return p.Place.Operation == native.Selects && p.isOfTest() })
	if !ok || late.end() == late.At || t.goesOn(late.Goroutine, late.end()) > late.end()+margin {
		return nil, nil
	}
	sender, hasSender := t.last(late.end(), func(p passage) bool {
		isSend := p.Place.Operation == native.Sends || p.Place.Operation == native.Closes
		return isSend && p.canStop() && p.Goroutine != late.Goroutine
	})
	delays = slices.DeleteFunc(slices.Clone(t.delays), func(d passage) bool { return d.line.Key == late.line.Key })
	if hasSender {
		delays = withDelay(delays, sender.delayedBy(late.end()+margin-sender.At))
	}
	return delays, late.Place
}

// decides makes the pair of runs for one wait.
func (e *experiment) decides(t *trace, w wait) bool {
	next, canExtend := t.after(w)
	whole := w
	if canExtend && w.isBeside { // a delay right after the sleep is a part of it
		whole.to += next.end() - next.At
	}
	delays, overrun := t.delaysAcross(whole)
	if w.lastPoll > 0 {
		return e.failsAlike(e.runWith(delays, trace{})) && e.passesAtLastPoll(t, w)
	}
	if canExtend { // each delay gives its goroutine another turn, so both runs have one here
		delays = withDelay(delays, next.delayedBy(whole.to-w.to))
	}
	if !e.failsAlike(e.runWith(delays, trace{})) {
		return false
	}
	if canExtend {
		next = next.delayedBy(overrun + whole.to - w.from)
		longer := e.runWith(withDelay(delays, next), trace{hearsAll: !w.isSleep()})
		pollsAgain := func(p passage) bool { return p.At >= w.to && w.beginsAt(p) } // then it has only missed a wrong state
		if e.passes(longer) && !slices.ContainsFunc(longer.passages, pollsAgain) {
			return true
		}
		v, fails := e.failureIn(longer)
		canExtend = !fails || time.Duration(v.At) > next.At // or else the test has failed before that place
	}
	if w.isSleep() {
		return !canExtend && e.passes(e.runWith(t.delaysUntil(w.to-margin), trace{}))
	}
	return e.passesJustInTime(t, w)
}

// passesJustInTime ends the delays ever earlier before a timeout, because the remaining work can take time. That work must
// explain why the run before was too late.
func (e *experiment) passesJustInTime(t *trace, w wait) bool {
	for tooShort := time.Duration(0); tooShort < min(longestWork, w.to-w.from); {
		cut := max(w.from, w.to-max(2*tooShort, margin))
		run := e.runWith(t.delaysUntil(cut), trace{hearsAll: true})
		if done := run.goesOn(w.goroutine, max(cut, w.from+1)); e.passes(run) && done < w.to {
			return done-cut >= tooShort
		}
		tooShort = w.to - cut
	}
	return false
}

// passesAtLastPoll ends the delays just before the last poll of a loop like Eventually. The test must then leave the loop
// early: a loop that goes on checks that something never happens.
func (e *experiment) passesAtLastPoll(t *trace, w wait) bool {
	run := e.runWith(t.delaysUntil(w.lastPoll-margin), trace{hearsAll: true})
	last, ok := run.last(run.ended+turn, w.beginsAt)
	return ok && e.passes(run) && run.leaves(last) < w.to-margin
}

// delaysAcross returns the delays that begin before a wait expires, and the later ones of the goroutines that have a delay then.
// overrun is the sum of their parts after the wait.
func (t *trace) delaysAcross(w wait) (all []passage, overrun time.Duration) {
	isLate := map[uint64]bool{}
	for _, d := range t.delays {
		isOfOther := d.Goroutine != w.goroutine
		hasBegun := d.At < w.to || d.At == w.to && isOfOther
		if !hasBegun && !(isLate[d.Goroutine] && isOfOther) {
			continue
		}
		if d.end() >= w.to {
			d = d.delayedBy(max(d.end(), w.to+margin) - d.At)
			isLate[d.Goroutine] = true
			overrun += d.end() - max(d.At, w.to)
		}
		all = append(all, d)
	}
	return all, overrun
}

// delaysUntil returns the delays of a run in which all end at a time.
func (t *trace) delaysUntil(cut time.Duration) (all []passage) {
	for _, d := range t.delays {
		if d.At < cut {
			all = append(all, d.delayedBy(min(d.end(), cut)-d.At))
		}
	}
	return all
}

func withDelay(delays []passage, p passage) []passage {
	return append(slices.DeleteFunc(slices.Clone(delays), func(d passage) bool { return d.line.Key == p.line.Key }), p)
}

// isOutlasted reports whether delays have used up much of a wait. Otherwise the test may have looked at just the right moment to see
// a half-done change. That is likelier still if it looks again and again.
func (t *trace) isOutlasted(w wait) bool {
	delayed, length := t.delayedTime(w.from, w.to), w.to-w.from
	if next, ok := t.after(w); ok && w.isSleep() && next.line.Key.Subject().Ordinal > 0 {
		return delayed >= length-margin
	}
	return delayed >= length/4
}

// isInLoop reports whether the goroutine of a sleep comes to its next place several times.
func (t *trace) isInLoop(w wait) bool {
	next, ok := t.after(w)
	isAgain := func(p passage) bool { return p.Goroutine == w.goroutine && p.Place == next.Place && p.At != next.At }
	return w.isSleep() && ok && slices.ContainsFunc(t.passages, isAgain)
}

// pacesRace reports whether a sleep in a loop or beside the test ends, and a goroutine then comes to the place of a delayed
// one. With a longer sleep the test passes only because its requests no longer overlap.
func (t *trace) pacesRace(w wait) bool {
	return (w.isBeside || t.isInLoop(w)) && slices.ContainsFunc(t.delays, func(d passage) bool {
		overtakes := func(p passage) bool {
			return p.Place == d.Place && p.At >= w.to && (p.Goroutine != d.Goroutine || d.Place.Operation == native.Starts)
		}
		return d.At < w.to && d.end() >= w.to && slices.ContainsFunc(t.passages, overtakes)
	})
}
