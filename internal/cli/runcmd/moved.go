package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/abandon"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// findMoved looks near the case of a file for the violation that the file records and its run does
// not show any more. If it finds it, r becomes the result of that run, and the case is written
// beside the file. It returns the name of the new file.
func (a *app) findMoved(path string, file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags) (written string, err error) {
	if file.Expect.Verdict != scenarios.Violation || r.Outcome == campaign.Reproduced {
		return "", nil
	}
	ctx, release := interrupt.Context()
	defer release()
	found, err := a.similarRun(ctx, path, file, r, &f.similarFlags)
	if err != nil && ctx.Err() != nil {
		return "", exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted during the search for a similar run that shows the violation", path))
	} else if found == nil {
		return "", err
	}
	campaign.CountSimilar(ctx, shrink.Config{Catalogue: a.Catalogue(), Workers: f.workers}, found)
	stem, err := usage.StemBeside(path)
	if err != nil {
		return "", err
	}
	written, _, res, err := campaign.WriteSmallest(a.Catalogue(), []*shrink.Result{found}, filepath.Clean(stem+"-moved.seed"), false, a.Hints(found.Case.Scenario), f.hang)
	if errors.Is(err, campaign.ErrNotReplayed) {
		return "", exit.With(exit.NotDeterministic, fmt.Errorf("%s: %w", path, err))
	}
	err = cmp.Or(err, campaign.WriteNotes(written, file.Expect.Logs))
	if res != nil {
		if r.SimilarRun() != nil && r.Outcome != campaign.Moved {
			f.known.Accept(found.Case.Scenario, res, time.Now())
		}
		r.MoveTo(res)
	}
	return written, err
}

// similarRun returns the similar run that decides the outcome of a replay, or nil.
func (a *app) similarRun(ctx context.Context, path string, file *scenarios.SeedFile, r *campaign.Replayed, f *similarFlags) (*shrink.Result, error) {
	if shrink.Reseeds(a.Catalogue(), file.Case.Scenario) {
		search := f.recheckOf(a.Catalogue(), file)
		defer a.Busy(3*console.FirstSilence, fmt.Sprintf("making up to %d similar runs (--search)", search.Runs))()
		err := r.Recheck(ctx, file, search)
		return r.SimilarRun(), err
	}
	search, runs := f.searchOf(a.Catalogue(), file), f.search
	if runs == 0 {
		return nil, nil
	}
	note := "the file lists no faults, so it has no similar runs. The bug may still be there: run a campaign, or replay a shrunk file."
	if len(file.Case.Overrides) > 0 {
		found, err := abandon.After(ctx, func() (*shrink.Result, error) { return shrink.Nearby(ctx, search) })
		if !errors.Is(err, shrink.ErrPasses) {
			return found, err
		}
		note = fmt.Sprintf("a search of up to %s does not find the violation either.", layout.Counted(runs, "similar run"))
	}
	if a.Catalogue().OtherBuild(file) {
		a.Note(path + ": " + note)
	}
	return nil, nil
}
