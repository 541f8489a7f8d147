package gotest

// The specs of Ginkgo appear as subtests (overlay/ginkgo.go). This file has the ways in which they differ from these.

import (
	"slices"
	"strings"

	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
)

// suite is the test that runs specs.
type suite struct {
	test        string
	hasReported bool      // a failure, so Ginkgo will call t.Fail at the end
	broken      *snapshot // at the first failure of the current spec, which Ginkgo reports only after the clean-up
	unreported  []string  // the tests that ran at a failure which Ginkgo has yet to report
	whole       []string  // the tests that ran when a suite began which does not report its specs
	whyWhole    string
}

// followSpec takes a line about the specs.
func (j *judge) followSpec(l Line) {
	switch s := &j.suite; l.Action {
	case actionPlanned:
		if !j.rechecks {
			j.world.agenda.of(l.Test)
		}
		for _, test := range j.open {
			if isInside(l.Test, test) {
				s.test = test
			}
		}
	case actionWhole:
		s.whole, s.whyWhole = append(s.whole, j.running...), l.Value
		j.world.agenda.hasWholeSuite = true
	case actionAlso:
		j.giveUp("Ginkgo fails the suite for a further reason: " + l.Value)
	case actionSpec:
		s.test, s.broken = l.Test, nil
		j.order.begin()
	case actionBreaks:
		s.unreported = innermost(j.running, j.running)
		if s.broken == nil {
			s.broken = j.order.beforePanic(l.goroutine)
		}
	case actionRecovered:
		j.findRecovered(l.Test)
	case actionReported:
		j.endMessage()
		s.test, s.hasReported, s.broken, s.unreported = l.Test, true, nil, nil
	}
}

// giveUp keeps the run from passing, even if all its failures are known.
func (j *judge) giveUp(reason string) {
	if !j.rechecks {
		j.world.agenda.giveUp(reason)
	}
}

// endSpecs takes the end of the program.
func (j *judge) endSpecs() {
	for _, test := range j.suite.unreported {
		if slices.Contains(j.open, test) && topLevel(test) == topLevel(j.suite.test) {
			j.giveUp("the program has ended before Ginkgo could report a failure of " + test)
		}
	}
}

// noteOn returns a note for a failure that may be in a suite which does not report its specs, or else "".
func (s *suite) noteOn(test string) string {
	if s.whyWhole == "" || test != "" && !slices.Contains(s.whole, test) {
		return ""
	}
	return s.whyWhole + ", so the suite is one test, and one failure can hide others"
}

// rename takes a failure that may have ended the program in the suite. No failure gets just the name of the suite, because
// its known entry would seem to cover all specs.
func (s *suite) rename(f failure) failure {
	rest, hasName := strings.CutPrefix(f.mark, f.test)
	endsProgram := f.rule == ruleStuck || f.rule == ruleExited
	if s.test != "" && f.test == s.test && hasName && endsProgram {
		f.mark = joined(f.test, "outside its specs") + rest
	}
	return f
}

// findRecovered adds a panic that Ginkgo has recovered. Its mark has the spec, because the function of a spec has no name.
func (j *judge) findRecovered(test string) {
	if crash := logs.Crash(strings.Join(j.tail, "\n")); crash != nil {
		f := panicOf(test, crash)
		f.mark, f.order = joined(test, f.mark), j.suite.broken
		j.fail(test)
		j.find(f)
	}
	j.tail = j.tail[:0] // these lines say nothing about the end of the program
}

// specRunner is in the name of the function that starts a goroutine for each part of a spec, in Ginkgo v2.
const specRunner = "internal.(*Suite).runNode"

// specInPlaceOfSuite makes the goroutine of the current spec the test, if the suite only waits for that one. It then puts
// the newest goroutines first, because the others are mostly left from earlier specs.
func specInPlaceOfSuite(all dump.Goroutines) {
	var runner, spec *dump.Goroutine
	for _, g := range all {
		switch {
		case !slices.ContainsFunc(g.Stack, func(f dump.Frame) bool { return strings.Contains(f.Function, specRunner) }):
		case g.IsTest:
			runner = g
		case spec == nil || g.ID > spec.ID: // the others have timed out earlier
			spec = g
		}
	}
	if runner != nil && spec != nil {
		runner.IsTest, spec.IsTest = false, true
		slices.SortFunc(all, func(a, b *dump.Goroutine) int { return b.ID - a.ID })
	}
}
