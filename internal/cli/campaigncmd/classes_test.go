package campaigncmd

import (
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/scenarios"
)

func TestOneExitIsOneEntryUnlessItHasTwoCauses(t *testing.T) {
	exit := func(message, cause string) (e entry) {
		v := checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: "exit code 1: " + message}
		if cause != "" {
			v.MissingSync.Identity = names.RuleMissingSync + ": the write in " + cause
		}
		e.Identity = names.Of(v)
		e.Result = &scenarios.Result{Verdict: scenarios.Violation, Signature: v.Signature(), Violations: []checker.Violation{v}}
		return e
	}
	got := withOneEntryPerExit([]entry{exit("no table", ""), exit("no log", ""), exit("no table", "a.open"), exit("no table", "b.open")})
	if len(got) != 3 || len(got[0].sameExit) != 1 || !names.IsMissingSync(got[0].Identity) {
		t.Errorf("got %+v", got)
	}
}
