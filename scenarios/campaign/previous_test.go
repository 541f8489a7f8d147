package campaign

import (
	"testing"

	"raftsim/checker"
	"raftsim/scenarios"
)

func TestAFindingReproducesUnderItsPreviousRule(t *testing.T) {
	want := scenarios.Expect{Verdict: scenarios.Violation, Signature: "TEST/failed", Identity: "TEST/failed: TestSuite"}
	for previous, right := range map[string]Outcome{want.Identity: Reproduced, "TEST/failed: TestOther": Another, "": Different} {
		v := checker.Violation{Property: checker.Test, Rule: "panicked", Previous: previous}
		res := &scenarios.Result{Verdict: scenarios.Violation, Signature: v.Signature(), Violations: []checker.Violation{v}}
		if got := outcome(want, res, 0); got != right {
			t.Errorf("%q: got %v, want %v", previous, got, right)
		}
	}
}
