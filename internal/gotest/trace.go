package gotest

import (
	"slices"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/scenarios"
	"raftsim/sim"
)

// trace watches one top-level test in the run of an experiment, and ends the run after that test.
type trace struct {
	test, identity string
	subtest        string // that fails. A spec of Ginkgo takes the place of its test, which is the whole suite.
	hearsAll       bool   // it wants each passage of the test, which does not change the run
	hasStacks      bool   // of those passages
	follow         []int  // the passages during whose delay or next wait the process reports wakes

	result      *scenarios.Result
	delays      []passage // of all tests and processes
	passages    []passage
	wakes       []passage     // at which a timer has ended the wait of a test
	began       time.Duration // the test
	ended       time.Duration
	hasEnded    bool
	passed      bool
	inOtherSpec bool
}

// passage is one of a trace.
type passage struct {
	native.Passage
	line sim.Disturbance // with its delay; zero at a place without delays
}

// mostTraced bounds the memory of a trace.
const mostTraced = 1 << 18

func (p passage) end() time.Duration { return p.At + time.Duration(p.line.Value.For) }

func (p passage) isOfTest() bool { return runsTest(p.Passage) }

func (p passage) receives() bool {
	return p.Place.Operation == native.Selects || p.Place.Operation == native.Receives
}

// canStop reports whether a line can delay the goroutine of the passage.
func (p passage) canStop() bool { return p.line.Key != sim.Key{} && p.Place.Operation != native.Starts }

// resumes returns when the goroutine of the passage goes on.
func (p passage) resumes() time.Duration {
	if p.canStop() {
		return p.end()
	}
	return p.At
}

func (p passage) delayedBy(length time.Duration) passage {
	p.line.Value.N = 0
	p.line.Value.For = int64(max(length.Truncate(time.Microsecond), time.Microsecond))
	return p
}

// wants reports whether the trace needs the next passages of a scope. t may be nil.
func (t *trace) wants(s *scope) bool {
	return t != nil && t.hearsAll && s.test == t.test && !t.hasEnded && len(t.passages) < mostTraced
}

// hear takes a passage, and returns the answer with the wishes of the trace. t may be nil.
func (t *trace) hear(s *scope, p passage, answer native.Answer) native.Answer {
	if t != nil && answer.Delay > 0 {
		p = p.delayedBy(answer.Delay)
		t.delays = append(t.delays, p)
	}
	if !t.wants(s) {
		return answer
	}
	if p.line.Key != (sim.Key{}) && s.countdowns[p.Counter].left == 0 {
		s.countdowns[p.Counter] = countdown{path: p.Place.Path, subject: p.line.Key.Subject(), left: answer.Unheard}
	}
	answer.Unheard = 0
	if !t.inOtherSpec {
		answer.Follow = slices.Contains(t.follow, len(t.passages))
		t.passages = append(t.passages, p)
	}
	return answer
}

// countdown counts the passages that the process reports only for a trace. Two operations of one function can share a
// counter in the process. A trace must count them together too, or its run would get other delays.
type countdown struct {
	path    uint64      // of the place that has set the counter
	subject sim.Subject // of the last passage
	left    int64
}

// passesForTrace is Passes during a countdown.
func (s *scheduler) passesForTrace(p native.Passage) native.Answer {
	c, heard := s.countdowns[p.Counter], passage{Passage: p}
	c.left--
	c.subject.Ordinal++
	if p.Place.Path == c.path {
		heard.line.Key = sim.MakeKey(purposeDelay, c.subject)
	}
	s.countdowns[p.Counter] = c
	if !s.world.trace.wants(s.scope) { // the process counts the rest
		delete(s.countdowns, p.Counter)
	}
	return s.world.trace.hear(s.scope, heard, native.Answer{Unheard: c.left})
}

// look is called after each line of the output. A failed test may still lack its violation, so its run goes on until it has that.
func (t *trace) look(w *world) {
	l, now := w.output.last, time.Duration(w.stage.Kernel.Now())
	isSpec := w.output.suite.test == t.test && t.subtest != t.test
	if isSpec && l.Action == "run" {
		t.inOtherSpec = l.Test != t.subtest
	}
	isMeant := l.Test == t.test || isSpec && l.Test == t.subtest
	switch {
	case !isMeant, t.hasEnded:
	case l.Action == "run":
		t.began = now
	case l.Action == "pass", l.Action == "fail":
		t.hasEnded, t.ended, t.passed = true, now, l.Action == "pass"
		if _, isFound := w.before[t.identity]; t.passed || isFound {
			w.stage.End()
		}
	}
}

// tracer is the native.Scheduler of a run with a trace.
type tracer struct{ *scheduler }

// WantsAllCallers implements native.DeepScheduler. A read from a socket waits five calls below its caller.
func (s tracer) WantsAllCallers() bool { return s.world.trace.hasStacks }

// Follows implements native.Scheduler. Each followed goroutine reports the same wake.
func (s tracer) Follows(p native.Passage, _ int, _ bool) {
	t := s.world.trace
	isSame := func(old passage) bool { return old.At == p.At && old.Goroutine == p.Goroutine }
	if p.Place.Operation == native.Wakes && !slices.ContainsFunc(t.wakes, isSame) {
		t.wakes = append(t.wakes, passage{Passage: p})
	}
}

// goesOn returns the time of a goroutine's first passage from a time on, or else the end of the test.
func (t *trace) goesOn(goroutine uint64, from time.Duration) time.Duration {
	for _, p := range t.passages {
		if p.Goroutine == goroutine && p.At >= from {
			return p.At
		}
	}
	return t.ended
}

// leaves returns the time of the goroutine's next passage, or else the end of the test.
func (t *trace) leaves(at passage) time.Duration {
	for _, p := range t.passages[slices.Index(t.passages, at)+1:] {
		if p.Goroutine == at.Goroutine {
			return p.At
		}
	}
	return t.ended
}

// after returns the passage at which a delay makes a wait longer. At the lock of a testing.T, the test has already looked.
func (t *trace) after(w wait) (passage, bool) {
	for _, p := range t.passages {
		isOfTesting := func(o passage) bool { return o.Object == p.Object && o.Object != 0 && o.Place.Library == "testing" }
		if p.Goroutine == w.goroutine && p.At >= w.to && p.canStop() && !slices.ContainsFunc(t.passages, isOfTesting) {
			return p, p.At-w.to < turn && !w.isContext()
		}
	}
	return passage{}, false
}

// last returns the last passage up to a time that fits.
func (t *trace) last(until time.Duration, fits func(passage) bool) (passage, bool) {
	for _, p := range slices.Backward(t.passages) {
		if p.At <= until && fits(p) {
			return p, true
		}
	}
	return passage{}, false
}

// delayedTime returns for how much of a span some goroutine has a delay.
func (t *trace) delayedTime(from, to time.Duration) (sum time.Duration) {
	for _, d := range t.delays {
		if begin, end := max(from, d.At), min(to, d.end()); end > begin {
			sum += end - begin
			from = end
		}
	}
	return sum
}
