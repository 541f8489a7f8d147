package runcmd

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// carryOver does the work of replay --carry-over, and returns the name of the new file, or "". If the run of the old file has lost
// its finding, r becomes the result of the new one.
func (a *app) carryOver(path string, file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags) (written string, err error) {
	if file.Expect.Verdict != scenarios.Violation || !campaign.HasOldRuntime(a.Catalogue(), file.Case) {
		a.Note(path + ": not carried over: that is for files that record a violation of real servers or Go tests with runtime 1.")
		return "", nil
	}
	ctx, release := interrupt.Context()
	defer release()
	carried, err := campaign.CarryOver(ctx, f.searchOf(a.Catalogue(), file), f.hang)
	switch {
	case ctx.Err() != nil:
		return "", exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted before it was carried over", path))
	case errors.Is(err, shrink.ErrPasses):
		advice := "Keep this file, or raise --search."
		if r.Outcome != campaign.Reproduced {
			advice = "The old file does not reproduce it either, so use a build that has the bug."
		}
		a.Note(fmt.Sprintf("%s: not carried over: with runtime 2, its run and %s lack the finding. %s", path, layout.Counted(f.search, "similar run"), advice))
		return "", nil
	case errors.Is(err, campaign.ErrNotReplayed):
		return "", exit.With(exit.NotDeterministic, fmt.Errorf("%s: %w", path, err))
	case err != nil:
		return "", err
	}
	if r.Outcome != campaign.Reproduced {
		r.MoveTo(carried.Result)
	}
	return campaign.WriteNew(filepath.Dir(path), strings.TrimSuffix(filepath.Base(path), ".seed")+"-runtime2", func(name string) ([]byte, error) {
		return carried.Text(a.Catalogue(), name, a.Hints(file.Case.Scenario))
	})
}

// lostRun returns sentences about why a file has lost its run.
func (a *app) lostRun(file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags) (all []string) {
	const named = 3
	if n := len(r.Gone); n > 0 {
		names := sim.Printable(strings.Join(r.Gone[:min(n, named)], ", "))
		if n > named {
			names += fmt.Sprintf(" and %d more", n-named)
		}
		all = append(all, "The file has faults in code that the program no longer has: "+names+".")
	}
	switch {
	case file.Expect.Verdict != scenarios.Violation || f.carry || !campaign.HasOldRuntime(a.Catalogue(), file.Case):
	case r.Outcome == campaign.Reproduced && !a.several:
		all = append(all, "Before you edit the program, replay this older file with --carry-over.")
	case !target.IsAsRecorded(r) && r.Outcome != campaign.PassesNow:
		all = append(all, "The file has runtime 1, in which any edit of the program can change the run. While the bug is there, replay --carry-over writes a case that survives harmless edits.")
	}
	return all
}
