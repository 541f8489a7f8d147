package gotest

// A deadlock in a test that runs ends the program. After the last test, the goroutines that are left go on for a while. Only
// their deadlocks, leaks and races count then: go test would never have seen their output, their panics or their exits.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

const ruleDeadlock, ruleLeak = "deadlock", "leak"

const (
	afterTests = time.Second
	// mostLooksAfter bounds how often a wait for a lock makes that time longer.
	mostLooksAfter = 3
	// With --leaks, busy goroutines get their turns for so many looks to reach afterTests. All then go on until afterTestsForLeaks.
	mostLooksForLeaks  = 10
	afterTestsForLeaks = time.Minute
)

// watch is what one start of the program has said about its goroutines.
type watch struct {
	tests         []string // the top-level ones, as dump.Goroutine.Test counts them
	atTimeout     dump.Goroutines
	culprits      []string     // of a deadlock
	exit          *native.Exit // of the tests, if goroutines have gone on after it
	exitAt        sim.Time
	looksAfter    int
	looksForLeaks int
	passed        time.Duration // from exitAt to the last of those looks
	hadItsTime    bool          // the goroutines have gone on for afterTests, or have nothing more to do
	hangsInMain   bool
	isJudged      bool // those goroutines are
}

func (j *judge) testOf(g *dump.Goroutine) string {
	if g.Test < 1 || g.Test > len(j.watch.tests) {
		return ""
	}
	return j.watch.tests[g.Test-1]
}

// Looks implements native.Watcher.
func (w *world) Looks(text string) bool {
	j, all := w.output, dump.ReadGoroutines(text)
	stuck := slices.DeleteFunc(slices.Clone(all), func(g *dump.Goroutine) bool { return !g.IsTest || !g.IsStuck() })
	for i, g := range stuck {
		others := slices.DeleteFunc(slices.Clone(stuck), func(other *dump.Goroutine) bool { return other.Test != g.Test })
		wait := "deadlock: " + explainAround(all, others...)
		f := failure{rule: ruleStuck, text: j.withTimeout(wait, "Waiting on"), message: wait, mark: markOfStuck, stacks: text}
		if len(others) == 1 {
			f.cause = causeOfWait(g)
		}
		f.waitsForLock = slices.ContainsFunc(others, (*dump.Goroutine).WaitsForLock)
		tests := j.innermostOf(j.testOf(g))
		switch {
		case slices.Index(stuck, others[0]) < i:
		case len(j.open) == 0: // TestMain
			j.findEnd(f)
			return true
		case g.ID == 1 && strings.HasPrefix(j.current(), "Example"):
			j.findStuckIn(j.soleTest(), f)
		case len(tests) == len(others): // or else it is not known yet which of the parallel subtests are stuck
			j.findStuckIn(tests, f)
		}
	}
	for _, c := range all.Cycles() {
		test := j.testOf(c[0])
		if tests := j.innermostOf(test); c.Lacks() == 0 && len(tests) == 1 && !slices.Contains(j.watch.culprits, tests[0]) {
			f := deadlockOf(c, test, text)
			f.message, f.text = f.text, j.withTimeout(f.text, "Waiting on")
			j.endMessage()
			j.find(f)
			j.watch.culprits = append(j.watch.culprits, tests[0])
		}
	}
	if left, looks := w.UntilHang(); looks && left == 0 && len(j.watch.culprits) == 0 {
		j.findHangs(all, text)
	}
	return len(j.watch.culprits) > 0 || j.watch.hangsInMain
}

// withTimeout adds the message that the test would get later. Known entries may have it as their detail.
func (j *judge) withTimeout(text, how string) string {
	if timeout := j.world.flags.Timeout; timeout > 0 {
		const room = mostBytes - 100
		return fmt.Sprintf("%s. %s would give \"panic: test timed out after %v\"", shortened(text, room), how, timeout)
	}
	return text
}

// innermostOf returns the subtests of a top-level test that run, or that test.
func (j *judge) innermostOf(top string) []string {
	return slices.DeleteFunc(innermost(j.running, j.running), func(test string) bool { return topLevel(test) != top })
}

// findStuckIn adds the violations that some tests would have at their timeout.
func (j *judge) findStuckIn(tests []string, f failure) {
	j.endMessage()
	for _, test := range tests {
		f.test, f.mark = test, joined(test, markOfStuck)
		j.find(f)
	}
	j.watch.culprits = append(j.watch.culprits, tests...)
}

// explainAround names some goroutines, and then the others of their tests that can never go on.
func explainAround(all dump.Goroutines, first ...*dump.Goroutine) string {
	var others []*dump.Goroutine
	for _, g := range all {
		isNear := slices.ContainsFunc(first, func(f *dump.Goroutine) bool { return f.Test == g.Test })
		isTold := slices.ContainsFunc(others, func(o *dump.Goroutine) bool { return o.Stack.Own() == g.Stack.Own() })
		isTold = isTold || slices.ContainsFunc(slices.Concat(first, others), g.WaitsBeside)
		if isNear && !isTold && isLeak(g) && !slices.Contains(first, g) {
			others = append(others, g)
		}
	}
	return all.Explain(slices.Concat(first, others)...)
}

// isLeak leaves out the goroutines of package testing, and those of the rest of the standard library that no code of the user waits in.
func isLeak(g *dump.Goroutine) bool { return g.IsStuck() && g.Stack.WaitsInOwnCode() }

func deadlockOf(c dump.Cycle, test, stacks string) failure {
	return failure{
		rule: ruleDeadlock, test: test, text: "deadlock: " + dump.Goroutines(c).Explain(c[0]), mark: c.Mark(),
		cause: causeOfWait(c[0]), stacks: stacks, isBeside: true,
	}
}

// TimesOut implements native.Watcher.
func (w *world) TimesOut(text string) { w.output.watch.atTimeout = dump.ReadGoroutines(text) }

// whyStuck returns what to add to the message of a timeout, or "".
func whyStuck(all dump.Goroutines) string {
	specInPlaceOfSuite(all)
	waiting := slices.DeleteFunc(slices.Clone(all), func(g *dump.Goroutine) bool { return !g.IsTest })
	if len(waiting) == 0 {
		return ""
	}
	for _, g := range all {
		if g.WaitsForLock() && g.Waited >= dump.CycleLasts && !slices.ContainsFunc(waiting, g.WaitsBeside) {
			waiting = append(waiting, g)
		}
	}
	return ": " + explainAround(all, waiting...)
}

// Exits implements native.Watcher.
func (w *world) Exits(exit native.Exit) time.Duration {
	j := w.output
	if len(j.open) > 0 || !j.ended || w.long != nil {
		return 0
	}
	j.watch.exit, j.watch.exitAt = &exit, w.stage.Kernel.Now()
	return afterTests
}

// LooksAfter implements native.Watcher.
func (w *world) LooksAfter(text string) (further time.Duration) {
	j, all := w.output, dump.ReadGoroutines(text)
	if further = j.timeForLeaks(); further > 0 {
		return further
	}
	for _, g := range all {
		lacking, _ := g.Lacks()
		further = max(further, lacking)
	}
	j.watch.looksAfter++
	if further > 0 && j.watch.looksAfter < mostLooksAfter {
		return further + time.Millisecond
	}
	j.watch.isJudged = further == 0 && j.watch.hadItsTime && len(text) < native.LongestReport
	var inCycles []*dump.Goroutine
	for _, c := range all.Cycles() {
		if c.Lacks() == 0 || len(c) > 1 { // the work of other goroutines has cut the time short
			j.find(deadlockOf(c, j.testOf(c[0]), text))
			inCycles = append(inCycles, c...)
		}
	}
	isAtRest := all.AtRest()
	for _, g := range all {
		isLockedOut := isAtRest && g.WaitsForLock() && g.Stack.WaitsInOwnCode() // an idle worker does not wait for a lock
		if (isLeak(g) || isLockedOut) && !slices.Contains(inCycles, g) {
			j.noteLeak(g, text)
		}
	}
	return 0
}

// timeForLeaks returns how much longer the goroutines go on for the flag --leaks.
func (j *judge) timeForLeaks() time.Duration {
	watch := &j.watch
	passed := time.Duration(j.world.stage.Kernel.Now() - watch.exitAt)
	if watch.hadItsTime || !j.world.flags.Leaks || watch.looksForLeaks == mostLooksForLeaks {
		return 0
	}
	watch.looksForLeaks++
	if passed >= afterTests || passed == watch.passed {
		watch.hadItsTime = true
		return max(0, afterTestsForLeaks-passed)
	}
	watch.passed = passed
	return afterTests - passed
}

// noteLeak takes a goroutine that can never go on. Those with one test and one place count once.
func (j *judge) noteLeak(g *dump.Goroutine, stacks string) {
	w, test := j.world, j.testOf(g)
	where := joined(test, strings.TrimSuffix(g.Wait(), g.Stack.String())+g.Stack.Shown())
	if w.leaks.Of(where) > 0 || len(w.leaks) >= evidence.MostLeaks {
		return
	}
	w.leaks.Add(where, 1)
	if w.flags.Leaks {
		own := g.Stack.Own()
		text := fmt.Sprintf("%s, and can never go on", dump.Goroutines{g}.Explain(g))
		j.find(failure{
			rule: ruleLeak, test: test, text: text, mark: joined(test, own.Name(), w.system.module.sourceOf(own)),
			cause: causeOfWait(g), stacks: g.Stack.Grouped(g.State), isGrouped: true, isBeside: true,
		})
	}
}

// isOfGoroutines reports whether a violation counts although the program has passed.
func isOfGoroutines(v checker.Violation) bool {
	return v.Rule == ruleDeadlock || v.Rule == ruleLeak || v.Rule == ruleRace
}
