package gotest

// That a failure vanishes with short delays does not make it one of timing: any change can make a rare race vanish. The
// evidence is a pair of runs that are the same as the failing one until a wait of the test is about to expire. The first run
// fails. In the second, the test waits longer, or the delays end just in time, and the test passes. So nothing had gone wrong
// for good when the wait expired. After a lost update or a lost wake-up, the second run fails too.

import (
	"slices"
	"time"

	"raftsim/internal/servers/native"
)

// decisiveWait returns the wait for which such a pair exists, and the trace that has it.
func (e *experiment) decisiveWait(t *trace) (wait, *trace) {
	v, _ := e.failureIn(t)
	w, followed := e.searchWaits(t)
	delays, late := t.withoutLateSelect(time.Duration(v.At))
	if followed != nil || late == nil {
		return w, followed
	}
	w, followed = e.searchWaits(e.runWith(delays, trace{hearsAll: true}))
	if followed == nil || w.place.Name != late.Name {
		return wait{}, nil
	}
	return w, followed
}

func (e *experiment) searchWaits(t *trace) (wait, *trace) {
	v, _ := e.failureIn(t)
	t = e.runWith(t.delays, trace{hearsAll: true, follow: t.witnesses(time.Duration(v.At))})
	if !e.failsAlike(t) || len(t.passages) == mostTraced {
		return wait{}, nil
	}
	for _, w := range t.waits(time.Duration(v.At)) {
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
	delays, overrun := t.delaysAcross(w)
	next, canExtend := t.after(w)
	if canExtend { // each delay gives its goroutine another turn, so both runs have one here
		delays = withDelay(delays, next.delayedBy(time.Microsecond))
	}
	if !e.failsAlike(e.runWith(delays, trace{})) {
		return false
	}
	if canExtend {
		next = next.delayedBy(overrun + w.to - w.from)
		longer := e.runWith(withDelay(delays, next), trace{})
		if e.passes(longer) {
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
	const longestWork = 3 * time.Millisecond // a few syncs of the disk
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
