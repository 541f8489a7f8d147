package store

import (
	"testing"

	"raftsim/internal/check/evidence"
)

func TestAHangNeedsAPassOfItsTest(t *testing.T) {
	finding := &track{tests: map[string][]string{}}
	finding.Rule = ruleOfHang
	finding.noteTests([]sight{{Sighting: Sighting{Identity: ruleOfHang, Scenario: "m", Runs: 1, Detail: "the run did not end within 1s; it is in TestLoop."}}})
	for test, want := range map[string]uint64{"m TestOther": 10, "m TestLoop": 0} {
		if got, _ := finding.withoutTests("m", 10, evidence.ByName{{Name: test, Count: 10}}); got != want {
			t.Errorf("with passes of %s, %d runs do not count, want %d", test, got, want)
		}
	}
}
