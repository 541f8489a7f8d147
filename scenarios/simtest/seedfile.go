package simtest

import (
	"errors"
	"testing"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/shrink"
)

const similarRuns = 30

// SeedFile replays the text of a seed file. The test fails if the run breaks a rule, even if the
// file records this violation, because fixed bugs must stay fixed. "simrun export FILE --go" writes
// such tests.
//
// If the file is from another build of the program under test, the run can miss a bug that is still there.
// So the test also fails if one of 30 similar runs shows the recorded violation.
func SeedFile(t testing.TB, cat *scenarios.Catalogue, text string) {
	t.Helper()
	f, err := cat.ParseSeedFile(t.Name(), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	r, err := campaign.Replay(cat, f, scenarios.RunOptions{}, newLimit(t, campaign.DefaultHang).next())
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range r.Result.Violations {
		t.Error(campaign.ViolationLine(v))
	}
	if len(r.Result.Violations) == 0 && f.Expect.Verdict == scenarios.Violation && len(f.Case.Overrides) > 0 && cat.OtherBuild(f) {
		signature := checker.CurrentSignature(f.Expect.Signature)
		_, err := shrink.Nearby(t.Context(), shrink.Config{Catalogue: cat, Case: f.Case, Signature: signature, Identity: f.Expect.Identity, Runs: similarRuns, Workers: 1})
		if err == nil {
			t.Errorf("the run passes with this build, but a similar run breaks %s: replay the seed file to get that run", signature)
		} else if !errors.Is(err, shrink.ErrPasses) {
			t.Fatal(err)
		}
	}
	if r.Missed > 0 {
		t.Logf("%d of %d recorded faults had no effect: the code has changed since the file was written", r.Missed, r.Faults)
	}
}
