package gotest

// A panic, a hang, an exit or a refused call ends the program. Its failure may be known, so the other tests must still run. The
// program then starts again, and -test.skip leaves out the tests that have ended, and the culprit. Subtests that have ended
// run again, because the later ones may need what they do.
//
// The test that runs at an exit need not be the culprit: a goroutine of an earlier test may be, or a parallel test. So it runs
// again without the tests and subtests that have ended, and with ever fewer parallel ones, until it ends the program alone.
//
// An early end takes along the goroutines that finished tests have left. So all tests but the culprits run once more, in a recheck.
// There the panic of such a goroutine ends only that one. TestMain often makes its own checks only if all tests pass, and its
// exit code 1 is that of any failure. So with a TestMain, the last recheck has only tests that have passed.
//
// restarts.go then checks whether the tests that were left out have changed a result.

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/overlay"
	"raftsim/internal/report/sentences"
)

// agenda knows the tests of a run, and chooses those of the next start.
type agenda struct {
	hasMain   bool // the package has a TestMain
	starts    int  // that have ended
	tests     map[string]*progress
	postponed []string // parallel tests that wait for a later start
	searching bool     // for the culprit of the last end
	reasons   []string // why tests are left

	hasWholeSuite bool // see suite.whole

	rechecks   bool            // see judge.rechecks
	cutOff     bool            // the program has ended early, after some test had
	mainFailed bool            // the program has failed after the last test
	failing    map[string]bool // the tests that a recheck leaves out
}

// progress is how far a test has come, in all starts together.
type progress struct {
	ended, skipped, failed bool
	culprit                bool   // it has ended the program, and does not run again
	said                   string // the message of its skip
}

func newAgenda(hasMain bool) *agenda {
	return &agenda{hasMain: hasMain, tests: map[string]*progress{}, failing: map[string]bool{}}
}

func (a *agenda) of(test string) *progress {
	if a.tests[test] == nil {
		a.tests[test] = new(progress)
	}
	return a.tests[test]
}

// plan takes a start that has ended, and reports whether the run needs another one.
func (a *agenda) plan(j *judge, e ending) bool {
	if a.rechecks {
		return a.planRecheck(j, e)
	}
	repeats := slices.ContainsFunc(e.culprits, func(test string) bool { return a.of(test).culprit })
	hasAdvanced := a.note(j, e)
	suspects := innermost(j.running, j.running)
	switch {
	case repeats:
		a.giveUp("the program does not obey -test.skip")
		return false
	case e.whole && len(a.postponed) > 0:
		a.postponed = nil
	case e.whole && a.cutOff:
		a.rechecks, a.failing = true, a.culprits()
	case e.whole:
		a.rechecks = a.hasMain && !a.mainFailed && len(a.failing) > 0
		return a.rechecks
	case len(e.culprits) > 0:
		a.blame(e.culprits, e)
	case hasAdvanced, !a.searching && len(j.results) > 0:
		a.searching = true
	case len(suspects) == 1:
		a.blame(suspects, e)
	case len(suspects) > 1:
		paused := slices.DeleteFunc(innermost(j.open, j.open), func(test string) bool { return slices.Contains(j.running, test) })
		a.postponed = slices.Concat(a.postponed, suspects[len(suspects)/2:], paused)
		a.searching = true
	default:
		a.giveUp("the program ends outside its tests")
		return false
	}
	return true
}

// note takes the results of a start. It reports whether a further test has come to its end.
func (a *agenda) note(j *judge, e ending) (hasAdvanced bool) {
	a.starts++
	a.mainFailed = a.mainFailed || e.failsAfter
	if e.refusal != "" {
		a.giveUp(refusalIn(j.current(), e.refusal))
	}
	if a.rechecks {
		return false
	}
	for _, test := range j.open {
		a.of(test)
	}
	for _, result := range j.results {
		p := a.of(result.Test)
		isOver := !slices.Contains(e.culprits, result.Test) && !slices.Contains(e.unwound, result.Test)
		a.cutOff = a.cutOff || isOver && (!e.whole || e.isBeside)
		waits := slices.ContainsFunc(a.postponed, func(test string) bool { return isInside(test, result.Test) })
		if !p.ended && !waits && !slices.Contains(e.unwound, result.Test) {
			p.ended, p.skipped, hasAdvanced = true, result.Action == "skip", true
			p.said = j.said[result.Test]
		}
	}
	for test := range j.failed {
		a.fail(test)
	}
	return hasAdvanced
}

func (a *agenda) culprits() map[string]bool {
	tests := map[string]bool{}
	for test, p := range a.tests {
		if p.culprit {
			tests[test] = true
		}
	}
	return tests
}

func refusalIn(test, refusal string) string {
	if test == "" {
		return refusal
	}
	return fmt.Sprintf("in %s: %s", test, refusal)
}

func (a *agenda) fail(test string) {
	a.failing[topLevel(test)] = true
	for name := range withOuter(test) {
		if p := a.tests[name]; p != nil { // the name of a subtest can have a slash
			p.failed = true
		}
	}
}

// blame ends the search for a culprit.
func (a *agenda) blame(tests []string, e ending) {
	a.postponed, a.searching = nil, false
	for _, test := range tests {
		p := a.of(test)
		p.culprit, p.ended = true, e.refusal == ""
		a.failing[topLevel(test)] = true
		if p.ended {
			a.fail(test)
		}
	}
}

// planRecheck is plan after a recheck. A test can fail there because it needs one that is left out. If the cause of an early
// end is unknown, the next recheck lacks the first half of the tests that have ended.
func (a *agenda) planRecheck(j *judge, e ending) bool {
	a.note(j, e)
	if e.isBeside || !e.whole && len(e.culprits) == 0 {
		a.giveUp("an exit or a fatal error has ended the goroutines that finished tests have left, and may hide their failures")
	}
	if e.whole && (len(j.failed) == 0 || !a.hasMain) {
		return false
	}
	suspects := slices.AppendSeq(slices.Clone(e.culprits), maps.Keys(j.failed))
	if len(suspects) == 0 {
		for _, result := range j.results {
			if topLevel(result.Test) == result.Test {
				suspects = append(suspects, result.Test)
			}
		}
		suspects = suspects[:(len(suspects)+1)/2]
	}
	if len(suspects) == 0 {
		suspects = j.running
	}
	before := len(a.failing)
	for _, test := range suspects {
		a.failing[topLevel(test)] = true
	}
	if len(a.failing) == before {
		a.giveUp("the program does not pass without its failed tests")
	}
	return len(a.failing) > before
}

// giveUp notes a reason why tests are left.
func (a *agenda) giveUp(reason string) {
	if !slices.Contains(a.reasons, reason) {
		a.reasons = append(a.reasons, reason)
	}
}

// announcement returns the line of the log before the next start.
func (a *agenda) announcement() string {
	if a.rechecks {
		return "=== AGAIN for TestMain and the goroutines that tests leave"
	}
	return againWithRest
}

// skipped returns the tests that the next start leaves out.
func (a *agenda) skipped() map[string]bool {
	if a.rechecks {
		return a.failing
	}
	skipped := map[string]bool{}
	for test, p := range a.tests {
		if p.culprit || p.ended && (a.searching || topLevel(test) == test) || slices.Contains(a.postponed, test) {
			skipped[test] = true
		}
	}
	return skipped
}

// patternOf returns -test.skip for some tests. given is that of the user.
func patternOf(skipped map[string]bool, given string) string {
	byOuter := map[string][]string{} // by the pattern of the tests around them
	for _, test := range slices.Sorted(maps.Keys(skipped)) {
		if topLevel(test) == test || !skipped[topLevel(test)] {
			at := strings.LastIndexByte(test, '/') + 1
			outer := strings.ReplaceAll(regexp.QuoteMeta(test[:at]), "/", "$/^")
			byOuter[outer] = append(byOuter[outer], regexp.QuoteMeta(test[at:]))
		}
	}
	// Package testing takes the first alternative that fits, also one about the subtests of a test. In this order, that
	// about the test itself comes before those.
	var alternatives []string
	for _, outer := range slices.Sorted(maps.Keys(byOuter)) {
		alternatives = append(alternatives, "^"+outer+"("+strings.Join(byOuter[outer], "|")+")"+overlay.OnlyThis)
	}
	if given != "" {
		alternatives = append(alternatives, given)
	}
	return strings.Join(alternatives, "|")
}

// counts has each test once. One that has ended the program with a violation has failed.
func (a *agenda) counts() (c Counts) {
	for _, p := range a.tests {
		switch {
		case !p.ended:
		case p.failed:
			c.Failed++
		case p.skipped:
			c.Skipped++
		default:
			c.Passed++
		}
	}
	return c
}

// provenPasses is ProvenPasses of all starts.
func (a *agenda) provenPasses() uint64 {
	var passed, skipped []string
	for test, p := range a.tests {
		switch {
		case !p.ended, p.failed:
		case p.skipped:
			skipped = append(skipped, test)
		default:
			passed = append(passed, test)
		}
	}
	return uint64(ProvenPasses(passed, skipped))
}

// passed returns evidence.Counts.Passed.
func (a *agenda) passed(scenario string) (all evidence.ByName) {
	for _, test := range slices.Sorted(maps.Keys(a.tests)) {
		p := a.tests[test]
		all.Add(scenario+" "+test, evidence.One(p.ended && !p.failed && !p.skipped))
	}
	return all
}

// listed returns top-level tests as checker.Violation.Tests. It only counts subtests, because their names can differ in each run.
func (a *agenda) listed(tests []string) string {
	ran, skips := map[string]int{}, map[string]bool{} // of the subtests
	for test, p := range a.tests {
		switch top := topLevel(test); {
		case top == test:
		case p.skipped:
			skips[top] = true
		case p.ended:
			ran[top]++
		}
	}
	var fields []string
	for _, test := range slices.Compact(slices.Sorted(slices.Values(tests))) {
		switch p := a.tests[test]; {
		case p == nil || p.skipped:
		case skips[test]:
			fields = append(fields, fmt.Sprintf("%s/%d%s", test, ran[test], evidence.WithSkips))
		case ran[test] > 0:
			fields = append(fields, fmt.Sprintf("%s/%d", test, ran[test]))
		default:
			fields = append(fields, test)
		}
	}
	return strings.Join(fields, " ")
}

// left counts the tests that have not come to their end, and says why in one line. Tests that never began count as one.
func (a *agenda) left() (count uint64, why string) {
	const mostNamed = 10
	var names []string
	for test, p := range a.tests {
		if !p.ended {
			names = append(names, test)
		}
	}
	slices.Sort(names)
	if len(names) == 0 && len(a.reasons) == 0 {
		return 0, ""
	}
	why = "not all tests ran to their end"
	if len(names) > 0 {
		why = sentences.Counted(len(names), "test") + " did not end: " + strings.Join(names[:min(len(names), mostNamed)], ", ")
	}
	return uint64(max(1, len(names))), strings.Join(append([]string{why}, a.reasons[:min(len(a.reasons), mostNamed)]...), "; ")
}
