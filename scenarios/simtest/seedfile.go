package simtest

import (
	"context"
	"errors"
	"math"
	"os"
	"testing"

	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// These are numbers of similar runs.
const (
	similarRuns = 30
	// A file that needs more than manyRuns does not fail its test if the time is too short for them.
	manyRuns = 1000
)

// SeedFile replays the text of a seed file. The test fails if the run breaks a rule, even if the
// file records this violation, because fixed bugs must stay fixed. "simrun export FILE --go" writes
// such tests.
//
// If the file is from another build of the program under test, the run can miss a bug that is still there.
// So the test also fails if one of 30 similar runs shows the recorded violation. It counts as skipped if the run no longer
// reaches some of its faults.
//
// Real servers and Go tests get the verdict of "simrun replay", with as many similar runs as [shrink.Recheck] needs to rule out luck.
// The test fails if one has any violation, or if they cannot tell, for example because the faults of the file no longer take effect.
// If no number is enough, as for a file without [scenarios.Expect.Similar] of this architecture and of today's search,
// it makes 100 runs, and counts as skipped if they pass.
//
// For them, the variable SIM_KNOWN can name a list of known violations. The recorded one counts even so.
func SeedFile(t testing.TB, cat *scenarios.Catalogue, text string) {
	t.Helper()
	f, err := cat.ParseSeedFile(t.Name(), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	limit := newLimit(t, campaign.DefaultHang)
	cat = limit.halting(cat)
	known := knownFor(t, cat, f)
	var soFar earlyResult
	r, err := known.Replay(soFar.watching(cat), f, scenarios.RunOptions{}, limit.next())
	if err != nil {
		t.Fatal(soFar.lines() + err.Error())
	}
	for _, v := range r.Result.Violations {
		t.Error(campaign.ViolationLine(v))
	}
	if r.Missed > 0 {
		t.Logf("%d of %d recorded faults had no effect: the code has changed since the file was written", r.Missed, r.Faults)
	}
	if len(r.Idle) > 0 {
		t.Logf("these recorded faults changed nothing: %q", r.Idle)
	}
	if doubt, _ := campaign.DoubtOfCore(cat, f); doubt != "" && r.Outcome == campaign.PassesNow {
		t.Log(doubt)
	}
	reseeds := shrink.Reseeds(cat, f.Case.Scenario)
	isKept := f.Expect.Verdict == scenarios.Violation && r.Result.Verdict == scenarios.Pass
	switch {
	case len(r.Result.Violations) > 0:
	case r.Outcome == campaign.Undecided && (reseeds || isKept):
		t.Errorf("%s %s", r.Summary(), r.Result.Undecided)
	case r.Outcome == campaign.NotReached && isKept && !reseeds:
		trySimilarRuns(t, cat, known, f, limit)
		t.Cleanup(func() { t.Skipf(cannotTell, r.Summary()) }) // the caller may have further files
	default:
		trySimilarRuns(t, cat, known, f, limit)
	}
}

// knownFor returns the violations that do not count in the runs of a file of real servers or Go tests.
func knownFor(t testing.TB, cat *scenarios.Catalogue, f *scenarios.SeedFile) *campaign.Known {
	t.Helper()
	known := new(campaign.Known)
	if list := os.Getenv("SIM_KNOWN"); list != "" && shrink.Reseeds(cat, f.Case.Scenario) {
		if err := known.ReadKnown(cat, locate(list)); err != nil {
			t.Fatal(err)
		}
	}
	return known
}

// trySimilarRuns looks for the recorded violation of a file whose own run passes.
func trySimilarRuns(t testing.TB, cat *scenarios.Catalogue, known *campaign.Known, f *scenarios.SeedFile, l limit) {
	t.Helper()
	switch {
	case f.Expect.Verdict != scenarios.Violation:
	case shrink.Reseeds(cat, f.Case.Scenario) && !campaign.IsOnlyEdited(cat, f):
		recheck(t, known.SearchOf(cat, f), f, l)
	case f.Core == "" && !cat.OtherBuild(f): // the file of a core names no build
	case len(f.Case.Overrides) > 0:
		search := campaign.SearchOf(cat, f, similarRuns)
		search.Workers = 1
		if _, err := shrink.Nearby(t.Context(), search); err == nil {
			t.Errorf(similarRunFails, search.Signature)
		} else if !errors.Is(err, shrink.ErrPasses) {
			t.Fatal(err)
		} else if l.over() { // the search takes a run that was stopped for one without the violation
			t.Errorf("too little time is left for %d similar runs: raise -timeout", similarRuns)
		}
	}
}

const similarRunFails = "the run passes with this build, but a similar run breaks %s: replay the seed file to get that run"

// recheck applies the rule for a fix to a file of real servers or Go tests whose own run passes. The files of
// released tests have no figure, so such a file must not fail its test.
func recheck(t testing.TB, search shrink.Config, f *scenarios.SeedFile, l limit) {
	t.Helper()
	needed := (&shrink.Comparison{Before: f.Expect.Similar}).Needed()
	ctx, cancel := context.WithTimeout(t.Context(), l.search(math.MaxInt64))
	defer cancel()
	now, err := campaign.RecheckFile(ctx, search, f)
	decides := needed > 0 && (needed <= manyRuns || err == nil)
	switch {
	case now == nil || err != nil && ctx.Err() == nil:
		t.Fatal(err)
	case now.Answer() == shrink.StillThere:
		t.Errorf(similarRunFails, search.Signature)
	case now.Other != nil:
		t.Errorf(similarRunFails+". If that is another bug, list it in the file of SIM_KNOWN", now.Other.Identity)
	case now.Answer() == shrink.Fixed:
		t.Logf("passes now (%v)", now)
	case err != nil && decides:
		t.Errorf("too little time is left for %d similar runs (%v): raise -timeout", needed, now)
	case decides, len(now.Idle) > 0 && f.Expect.OlderSimilar.Failed > 0:
		t.Errorf(cannotTell, now)
	default:
		t.Cleanup(func() { t.Skipf(cannotTell, now) }) // the caller may have further files
	}
}

const cannotTell = "the run passes, but this case cannot tell whether its bug is fixed (%v): replay the seed file for advice"
