package names

// This file names the failures that need a held goroutine.

import (
	"fmt"
	"strings"

	"raftsim/checker"
	"raftsim/sim"
)

// RuleRace begins the name of each such race. The violation itself keeps the rule of its symptom.
const RuleRace = "RACE/held-goroutine"

// Race returns the name of a race in a function.
func Race(function string) string { return Listed(RuleRace + ": a race in " + function) }

// IsRace reports whether a name is that of a race.
func IsRace(name string) bool { return strings.HasPrefix(name, RuleRace+": ") }

// IsOfTrials reports whether further runs have found the cause in a name. All other tools follow the symptom of such a finding.
func IsOfTrials(name string) bool { return IsMissingSync(name) || IsRace(name) }

// SetRace gives a violation its race. That names the finding, unless its symptom already names code: many holds can lead to one
// panic, or to one wait without an end. The name has no line, so it outlasts edits.
func SetRace(v *checker.Violation, race checker.Race) {
	v.Race = race
	if !NamesCode(*v) {
		v.Race.Identity = Race(race.Function)
	}
}

// NamesCode reports whether a violation keeps its name in SetRace.
func NamesCode(v checker.Violation) bool {
	return v.Property == checker.Crash || v.Property == checker.Liveness && v.Mark != ""
}

// briefRace says where the goroutine was held, and what happened meanwhile. It may return "".
func briefRace(r checker.Race) string {
	if r.Gap == "" {
		return ""
	}
	return sim.Printable(fmt.Sprintf("a goroutine of n%d was held %s%s", r.Node, r.Gap, prefixed(". Meanwhile, ", r.Meanwhile)))
}
