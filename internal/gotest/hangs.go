package gotest

// go test ends a hang after ten minutes. Virtual time is free only while nothing happens, so without -timeout a hang beside
// heartbeats ends then, too. Such a hang needs all of this:
//
//   - No test has begun or ended in that time, and the program has had many turns.
//   - Other goroutines than those of the tests have taken such turns.
//   - The test does not wait for the time to pass. It does if its own goroutine sleeps for a second or more in a test file, or if
//     a timer of a minute or more runs: one of that goroutine, of a test file, or of a context.
//   - No test has called T.Deadline. That returns the end of Flags.Timeout, and a test may poll until then.
//
// Any other test goes on until Flags.Timeout.

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/crash/dump"
)

const (
	hangsAfter = 10 * time.Minute
	// These are steps since a test has begun or ended. After costlySteps, further runs with the hang are not worth their time.
	stepsOfAHang, costlySteps = 100, 1000
	longSleep, longTimer      = time.Second, time.Minute
)

// sinceChange returns the time and the steps since a test has begun or ended.
func (j *judge) sinceChange() (time.Duration, uint64) {
	now := j.world.now()
	return time.Duration(now.at - j.changed.at), now.step - j.changed.step
}

// UntilHang implements native.Watcher.
func (w *world) UntilHang() (left time.Duration, looks bool) {
	passed, steps := w.output.sinceChange()
	if w.flags.HasTimeout || w.flags.Timeout != usualTimeout || steps < stepsOfAHang {
		return 0, false
	}
	return max(hangsAfter-passed, 0), true
}

// findHangs adds a violation for each test that hangs beside other goroutines.
func (j *judge) findHangs(all dump.Goroutines, stacks string) {
	specInPlaceOfSuite(all)
	othersWork := slices.ContainsFunc(all, func(g *dump.Goroutine) bool { return !g.IsTest && g.Waited < longTimer })
	for _, g := range all {
		ofTest := slices.DeleteFunc(slices.Clone(all), func(other *dump.Goroutine) bool { return other.Test != g.Test })
		waiting := slices.DeleteFunc(slices.Clone(ofTest), func(other *dump.Goroutine) bool { return !other.IsTest })
		if len(waiting) == 0 || waiting[0] != g || slices.ContainsFunc(ofTest, waitsForTime) || !othersWork && g.Waited < longTimer {
			continue
		}
		text := "test timed out after " + hangsAfter.String() + ", as in go test: " + explainAround(all, waiting...)
		f := failure{rule: ruleStuck, text: j.withTimeout(text, "The flag -timeout 1h"), message: text, mark: markOfStuck, stacks: stacks, isCostly: j.isCostly()}
		if tests := j.innermostOf(j.testOf(g)); len(tests) > 0 {
			j.findStuckIn(tests, f)
		} else if g.ID == 1 && strings.HasPrefix(j.current(), "Example") {
			j.findStuckIn(j.soleTest(), f)
		} else if len(j.open) == 0 { // TestMain
			j.findEnd(f)
			j.watch.hangsInMain = true
		}
	}
}

func (j *judge) isCostly() bool {
	_, steps := j.sinceChange()
	return steps >= costlySteps
}

func waitsForTime(g *dump.Goroutine) bool {
	isOfTestFile := func(f dump.Frame) bool { return strings.HasSuffix(f.File, "_test.go") }
	endsAWait := func(t dump.Timer) bool {
		isOfLibrary := strings.HasPrefix(t.Calls.Function, "context.") || strings.HasPrefix(t.Calls.Function, "sync.")
		return t.Length >= longTimer && (isOfLibrary || isOfTestFile(t.Calls))
	}
	inTestFile := isOfTestFile(g.Stack.Own())
	return g.IsTest && inTestFile && g.Sleep >= longSleep || (g.IsTest || inTestFile) && g.Sleep >= longTimer || slices.ContainsFunc(g.Timers, endsAWait)
}
