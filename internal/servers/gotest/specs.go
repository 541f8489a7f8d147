package gotest

// The specs of Ginkgo appear as subtests (overlay/ginkgo.go). This file has the ways in which they differ from these.

import (
	"slices"
	"strings"

	"raftsim/internal/servers/dump"
	"raftsim/internal/servers/logs"
)

// suite is the test that runs specs.
type suite struct {
	test        string
	hasReported bool      // a failure, so Ginkgo will call t.Fail at the end
	broken      *snapshot // at the first failure of the current spec, which Ginkgo reports only after the clean-up
	reports     []string  // the identities of the failures that Ginkgo has reported
}

// followSpec takes a line about the specs.
func (j *judge) followSpec(l Line) {
	switch s := &j.suite; l.Action {
	case actionSpec:
		s.test, s.broken = l.Test, nil
		j.order.begin()
	case actionBreaks:
		if s.broken == nil {
			s.broken = j.order.beforePanic(l.goroutine)
		}
	case actionRecovered:
		j.findRecovered(l.Test)
	case actionReported:
		j.endMessage()
		s.test, s.hasReported, s.broken = l.Test, true, nil
		s.reports = append(s.reports, j.found)
	}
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

// endSuite takes the call of t.Fail with which Ginkgo ends. That was once the only finding of all failing specs.
func (j *judge) endSuite(call bareCall) {
	j.suite.hasReported = false
	previous := j.identityOf(ruleFailed, j.markOfBare(call, call.around))
	all := j.world.stage.Findings.All()
	for i, v := range all {
		if slices.Contains(j.suite.reports, v.Identity()) {
			all[i].Previous = previous
		}
	}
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
