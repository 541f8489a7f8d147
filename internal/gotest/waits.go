package gotest

// The process reports the end of a test's sleep or timeout only while it follows another goroutine, and it follows only a few.
// So a first trace shows when the test has waited, and a second one follows goroutines that are blocked at those times.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// wait is a sleep or a timeout that has expired.
type wait struct {
	place     *native.Place
	goroutine uint64
	isBeside  bool          // that goroutine does not run a test
	from, to  time.Duration // from can be too early: it is the time of the passage before
	lastPoll  time.Duration // when a timer has ended the same select before, or 0
}

const (
	// mostWaits is the number of waits before a failure that experiments try.
	mostWaits = 3
	// margin is longer than a few system calls, and far shorter than sleeps.
	margin = 50 * time.Microsecond
	// longestWork is the time for a few syncs of the disk.
	longestWork = 3 * time.Millisecond
	// turn is how much the clock of the process can be ahead of the time of a violation.
	turn = time.Millisecond
)

func (w wait) isSleep() bool   { return w.place.Library == "time" }
func (w wait) isContext() bool { return w.place.Operation == native.Locks }

func (w wait) isDeadline() bool { return w.place.Library == "internal/poll" }

func (w wait) String() string {
	if w.isSleep() {
		return "the sleep in " + sim.Printable(wordsOfPlace(w.place))
	}
	return "the timeout in " + sim.Printable(wordsOfPlace(w.place))
}

// beginsAt reports whether a passage is the select or receive of the wait.
func (w wait) beginsAt(p passage) bool {
	return p.receives() && p.Goroutine == w.goroutine && p.Place.ID == w.place.ID
}

// isInTestCode is false for a timer that can also expire in production.
func (w wait) isInTestCode(s *System) bool {
	call := w.place.Callers().Own
	if w.isDeadline() && !bytes.Contains(s.module.fileOf(call.File), []byte("Deadline(")) { // other code has set it
		return false
	}
	return !s.isTested(call)
}

// witnesses returns the value of trace.follow that shows the last wakes before a failure.
func (t *trace) witnesses(failure time.Duration) (follow []int) {
	const mostTimes = 8
	var times []time.Duration
	resumed := map[uint64]time.Duration{}
	for _, p := range t.passages {
		if p.At < failure && p.isOfTest() {
			if p.At-resumed[p.Goroutine] > 2*margin {
				times = append(times, p.At)
			}
			resumed[p.Goroutine] = p.resumes()
		}
	}
	times = append(times[max(0, len(times)+1-mostTimes):], failure)
	for _, at := range times {
		blocked := t.blockedAt(at)
		follow = append(follow, blocked[:min(len(blocked), native.MostFollowed/len(times))]...)
	}
	return follow
}

// blockedAt returns the passages whose goroutines are probably still blocked at a time, with the most certain one first.
func (t *trace) blockedAt(at time.Duration) []int {
	var delayed, atChannel, others []int
	seen := map[uint64]bool{}
	for i, p := range slices.Backward(t.passages) {
		switch {
		case p.At >= at:
			continue
		case p.end() >= at:
			delayed = append(delayed, i)
		case seen[p.Goroutine], p.end() > p.At, p.isOfTest():
		case p.receives():
			atChannel = append(atChannel, i)
		default:
			others = append(others, i)
		}
		seen[p.Goroutine] = true
	}
	return slices.Concat(delayed[max(0, len(delayed)-1):], atChannel, others)
}

// waits returns the last waits before a failure during which some goroutine had a delay, from the last one back.
func (t *trace) waits(failure time.Duration) []wait {
	all := t.expiredContexts()
	for _, wake := range t.wakes {
		w := wait{place: wake.Place, goroutine: wake.Goroutine, isBeside: !wake.isOfTest(), from: t.began, to: wake.At}
		before, ok := t.last(w.to-1, func(p passage) bool { return p.Goroutine == w.goroutine })
		if ok && w.isSleep() {
			w.from = before.resumes()
		} else if ok {
			w.from = before.At
		}
		all = append(all, t.withPolls(w))
	}
	all = slices.DeleteFunc(all, func(w wait) bool { return w.to > failure+turn || t.delayedTime(w.from, w.to) == 0 })
	slices.SortStableFunc(all, func(a, b wait) int { return cmp.Compare(b.to, a.to) })
	return all[:min(len(all), mostWaits)]
}

// withPolls lets a wait begin with its loop, if timers have ended its select before.
func (t *trace) withPolls(w wait) wait {
	last, ok := t.last(w.to, w.beginsAt)
	if !ok {
		return w
	}
	for _, wake := range t.wakes {
		if wake.Goroutine == w.goroutine && wake.Place == w.place && wake.At < w.to-2*margin {
			w.lastPoll = wake.At
		}
	}
	if w.lastPoll > 0 {
		isOfLoop := func(p passage) bool { return w.beginsAt(p) && p.Place == last.Place }
		w.from = t.passages[slices.IndexFunc(t.passages, isOfLoop)].At
	}
	return w
}

// expiredContexts returns the deadlines that tests have set with package context. That package first takes the lock of a
// context when it sets the deadline. When that has passed, it takes the lock in a goroutine of its own.
func (t *trace) expiredContexts() (all []wait) {
	first, seen := map[uint64]passage{}, map[uint64]bool{} // by lock, and by goroutine
	for _, p := range t.passages {
		if p.Place.Operation != native.Locks {
			continue
		}
		expires := !seen[p.Goroutine] && strings.HasPrefix(p.Function(), "context.WithDeadline")
		seen[p.Goroutine] = true
		if set, isSet := first[p.Object]; !isSet {
			first[p.Object] = p
		} else if expires && set.isOfTest() {
			all = append(all, wait{place: set.Place, goroutine: set.Goroutine, from: set.At, to: p.At})
		}
	}
	return all
}
