package campaign

import (
	"testing"

	"raftsim/checker"
	"raftsim/internal/crash/fingerprint"
	"raftsim/scenarios"
)

func TestASmallCaseWithTheSameMissingSyncMayLoseRareLines(t *testing.T) {
	var passing fingerprint.Passing
	for range 10 {
		passing.Add([]fingerprint.Line{{Kind: 1, Text: "starts"}})
	}
	resultOf := func(callers string, lines ...fingerprint.Line) *scenarios.Result {
		res := new(scenarios.Result)
		res.Lines = lines
		res.Violations = []checker.Violation{{Property: checker.Linearizability, Rule: "not-linearizable", MissingSync: checker.MissingSync{Callers: callers}}}
		return res
	}
	original := resultOf("5c1f0e", fingerprint.Line{Kind: 2, Step: 1, Text: "a sync fails", Grave: true})
	for callers, differs := range map[string]bool{"5c1f0e": false, "77b0c1": true, "": true} {
		if got := LostLines(&passing, original, resultOf(callers), "LIN/not-linearizable"); (got != "") != differs {
			t.Errorf("with the callers %q: %q", callers, got)
		}
	}
}
