package store

// A finding of a Go test also stays away if that test is skipped, renamed or deleted. So a run is clean only if the test has passed.

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
)

const ruleOfHang = "BOUND/run-without-end"

// noteTests takes the sightings of a night, and sets the tests that can show the finding.
func (t *track) noteTests(sights []sight) {
	namesTest := slices.ContainsFunc(sights, func(s sight) bool { return s.Test != "" }) // as a reported state does
	if !strings.HasPrefix(t.Rule, "TEST/") && t.Rule != ruleOfHang && !namesTest {
		return
	}
	tests := map[string][]string{}
	for _, s := range sights {
		tests[s.Scenario] = append(tests[s.Scenario], s.tests()...)
	}
	for scenario, names := range tests {
		isRun := func(s sight) bool { return s.Scenario == scenario && s.Runs > 0 }
		if t.tests[scenario] == nil || slices.ContainsFunc(sights, isRun) { // as for scopes
			slices.Sort(names)
			t.tests[scenario] = slices.Compact(names)
		}
	}
}

// tests returns the test of a sighting, as in evidence.Counts.Passed. Unless that test has failed by its own call or does not
// end, each other test may have left the cause, so they count too.
func (s *sight) tests() (names []string) {
	for test := range strings.FieldsSeq(cmp.Or(s.Test, s.olderTest())) {
		names = append(names, s.Scenario+" "+test)
	}
	isOwnFailure := names != nil && (evidence.Rules{"TEST/failed", "TEST/stuck"}).Match(s.Identity)
	if isOwnFailure || s.Identity == ruleOfHang {
		return names
	}
	for _, c := range s.passed {
		if test, its := strings.CutPrefix(c.Name, s.Scenario+" "); its && c.Count > 0 && !strings.Contains(test, "/") {
			names = append(names, c.Name)
		}
	}
	return names
}

// withoutTests returns the most runs of a scenario in which one test of the finding has not passed, and names the tests
// that never have. Older checkpoints do not count single tests.
func (t *track) withoutTests(scenario string, runs uint64, passed evidence.ByName) (most uint64, lacking []string) {
	if len(passed) == 0 {
		return 0, nil
	}
	for _, name := range t.tests[scenario] {
		count := passed.Of(name)
		most = max(most, runs-min(count, runs))
		if count == 0 {
			lacking = append(lacking, "a pass of"+strings.TrimPrefix(name, scenario))
		}
	}
	return most, lacking
}

// olderTest returns the Test of a sighting from commit 57fe1b96 or earlier, which has only its sentence.
func (s *Sighting) olderTest() string {
	if s.Identity == ruleOfHang {
		return strings.Join(evidence.HungTests(s.Detail), " ")
	}
	parts := strings.SplitN(s.Detail, ": ", 3) // the rule with its time, the test, and its message
	if len(parts) < 3 || strings.Contains(parts[1], " ") {
		return ""
	}
	return parts[1]
}
