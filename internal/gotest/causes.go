package gotest

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/panicstack"
	"raftsim/scenarios"
	"raftsim/sim"
)

// lineOfCode matches the call in the text of a failed assertion, and the callers that a helper adds.
var lineOfCode = regexp.MustCompile(`\S+\.go:\d+`)

// goStatement matches the end of a goroutine's stack.
var goStatement = regexp.MustCompile(`created by \S+(?: in goroutine \d+)? (\S+\.go:\d+)`)

// causeOf returns the checker.Violation.Cause of a failure, or "" if only its own finding can have that cause.
func causeOf(f failure, pkg string) string {
	text, leaked := shortened(f.text, mostBytes), leakedIn(f.text)
	lines := strings.Join(lineOfCode.FindAllString(text, -1), " ")
	switch {
	case f.rule == ruleFailed && leaked != "":
		return inPackage("goroutines from "+leaked, pkg)
	case f.rule == ruleFailed && lines != "":
		return inPackage(joined(lines, wordsOf(text)), pkg)
	case f.rule == ruleRace:
		return joined(f.mark, f.calls)
	}
	return f.cause
}

// leakedIn returns the go statements in the message of a leak checker, or "". Such a message has stacks, but not that of a
// test. Its call, and the states and lines of the goroutines, differ between the tests that see one leak.
func leakedIn(message string) string {
	message = panicstack.WithoutLabels(message)
	if strings.Contains(message, "testing.tRunner") || strings.Contains(message, "[running]") {
		return ""
	}
	var all []string
	for _, m := range goStatement.FindAllStringSubmatch(message, -1) {
		all = append(all, m[1])
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " ")
}

// causeOfWait names the line that keeps a goroutine stuck. A helper in a test file can wait for different things.
func causeOfWait(g *dump.Goroutine) string {
	at := g.Blocker()
	isGeneral := strings.HasSuffix(at.File, "_test.go") || strings.Contains(at.File, "@v")
	if isGeneral && !g.WaitsForLock() {
		return ""
	}
	return "stuck at " + at.File + ":" + at.Line
}

// Predecessor returns the identity of the first failure in the test of a later one, or "". all are those of its run. A crash
// also follows from a failure in a subtest, or in the test around it. A data race has its own evidence, and follows from nothing.
func (*System) Predecessor(v checker.Violation, all []checker.Violation) string {
	for _, o := range all {
		isRelated := v.Rule != ruleFailed && (isInside(o.Test, v.Test) || isInside(v.Test, o.Test))
		switch {
		case o.Identity() == v.Identity(), v.Rule == ruleRace, v.Test == "":
			return ""
		case o.Rule != ruleRace && (o.Test == v.Test || isRelated):
			return o.Identity()
		}
	}
	return ""
}

// NeedsOtherTests reports whether a case lacks a failed assertion if only its test runs. That also holds after an interrupt.
func (s *System) NeedsOtherTests(c *scenarios.Case, v checker.Violation, stop sim.Stopper) (test string, needs bool) {
	e := s.newExperiment(v, nil, stop)
	alone := e.narrowed(c)
	return v.Test, v.Rule == ruleFailed && alone != nil && !e.fails(e.run(alone, trace{}))
}
