package gotest

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/servers/dump"
)

// lineOfCode matches the call in the text of a failed assertion, and the callers that a helper adds.
var lineOfCode = regexp.MustCompile(`\S+\.go:\d+`)

// causeOf returns the checker.Violation.Cause of a failure, or "" if only its own finding can have that cause.
func causeOf(f failure, pkg string) string {
	lines := strings.Join(lineOfCode.FindAllString(f.text, -1), " ")
	switch {
	case f.rule == ruleFailed && lines != "":
		return inPackage(joined(lines, wordsOf(f.text)), pkg)
	case f.rule == ruleRace:
		return joined(f.mark, f.calls)
	}
	return f.cause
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

// Predecessor returns the identity of the first failed assertion in the test of a later one, or "". all are those of its run.
func (*System) Predecessor(v checker.Violation, all []checker.Violation) string {
	first := all[slices.IndexFunc(all, func(o checker.Violation) bool { return o.Rule == v.Rule && TestOf(o) == TestOf(v) })]
	if v.Rule != ruleFailed || first.Identity() == v.Identity() {
		return ""
	}
	return first.Identity()
}
