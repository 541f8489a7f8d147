package simtest

import (
	"context"
	"errors"
	"math"
	"testing"

	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/shrink"
)

// These are numbers of similar runs.
const (
	similarRuns = 30
	// Real servers and Go tests get what replay makes by default, or what their file needs, up to mostRecheckedRuns.
	recheckedRuns     = 100
	mostRecheckedRuns = 1000
)

// SeedFile replays the text of a seed file. The test fails if the run breaks a rule, even if the
// file records this violation, because fixed bugs must stay fixed. "simrun export FILE --go" writes
// such tests.
//
// If the file is from another build of the program under test, the run can miss a bug that is still there.
// So the test also fails if one of 30 similar runs shows the recorded violation.
//
// Real servers and Go tests get as many similar runs as [shrink.Recheck] needs to rule out luck. The test fails if they
// cannot, for example because the faults of the file no longer strike. If no number up to 1000 is enough, as for a file without
// [scenarios.Expect.Similar] of this architecture, it makes 100 runs, and counts as skipped if they pass.
func SeedFile(t testing.TB, cat *scenarios.Catalogue, text string) {
	t.Helper()
	f, err := cat.ParseSeedFile(t.Name(), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	limit := newLimit(t, campaign.DefaultHang)
	r, err := campaign.Replay(cat, f, scenarios.RunOptions{}, limit.next())
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range r.Result.Violations {
		t.Error(campaign.ViolationLine(v))
	}
	if r.Missed > 0 {
		t.Logf("%d of %d recorded faults had no effect: the code has changed since the file was written", r.Missed, r.Faults)
	}
	if len(r.Result.Violations) == 0 {
		trySimilarRuns(t, cat, f, limit)
	}
}

// trySimilarRuns looks for the recorded violation of a file from another build, whose own run passes.
func trySimilarRuns(t testing.TB, cat *scenarios.Catalogue, f *scenarios.SeedFile, l limit) {
	t.Helper()
	switch {
	case f.Expect.Verdict != scenarios.Violation || !cat.OtherBuild(f):
	case shrink.Reseeds(cat, f.Case.Scenario):
		recheck(t, cat, f, l)
	case len(f.Case.Overrides) > 0:
		search := campaign.SearchOf(cat, f, similarRuns)
		search.Workers = 1
		if _, err := shrink.Nearby(t.Context(), search); err == nil {
			t.Errorf(similarRunFails, search.Signature)
		} else if !errors.Is(err, shrink.ErrPasses) {
			t.Fatal(err)
		}
	}
}

const similarRunFails = "the run passes with this build, but a similar run breaks %s: replay the seed file to get that run"

// recheck applies the rule for a fix to a file of real servers or Go tests whose own run passes. The files of
// released tests have no figure, so such a file must not fail its test.
func recheck(t testing.TB, cat *scenarios.Catalogue, f *scenarios.SeedFile, l limit) {
	t.Helper()
	search := campaign.SearchOf(cat, f, recheckedRuns)
	needed := (&shrink.Comparison{Before: f.Expect.Similar}).Needed()
	decides := 0 < needed && needed <= mostRecheckedRuns
	if decides {
		search.Runs += uint64(needed) // runs with another violation do not count
	}
	ctx, cancel := context.WithTimeout(t.Context(), l.search(math.MaxInt64))
	defer cancel()
	now, err := shrink.Recheck(ctx, search, f.Expect.Similar)
	switch {
	case now == nil || err != nil && ctx.Err() == nil:
		t.Fatal(err)
	case now.Answer() == shrink.StillThere:
		t.Errorf(similarRunFails, search.Signature)
	case now.Answer() == shrink.Fixed:
		t.Logf("passes now (%v)", now)
	case err != nil && decides:
		t.Errorf("too little time is left for %d similar runs (%v): raise -timeout", needed, now)
	case decides:
		t.Errorf(cannotTell, now)
	default:
		t.Cleanup(func() { t.Skipf(cannotTell, now) }) // the caller may have further files
	}
}

const cannotTell = "the run passes, but this case cannot tell whether its bug is fixed (%v): replay the seed file for advice"
