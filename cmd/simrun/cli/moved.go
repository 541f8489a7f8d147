package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// readSeedFile reads a file whose case the command will run. If another build has written it, a first run shows whether
// that matters.
func (a *app) readSeedFile(path string) (*scenarios.SeedFile, error) {
	file, err := a.openSeedFile(path, true)
	if err != nil {
		return file, err
	}
	// OtherBuild would compile programs that the case does not start.
	if program := file.Expect.Program; program != "" && program != a.cat.Build(file.Case.Scenario) {
		if r, err := campaign.Replay(a.cat, file, scenarios.RunOptions{}, campaign.DefaultHang); err != nil || !isAsRecorded(r) {
			a.noteOtherBuild(path, file)
		}
	}
	return file, nil
}

func isAsRecorded(r *campaign.Replayed) bool { return r.SameDigest || r.Outcome == campaign.Reproduced }

// noteOtherBuild is for a file whose run differs from the recorded one. It says so if another build has written the file.
func (a *app) noteOtherBuild(path string, file *scenarios.SeedFile) {
	if other := a.otherArchitecture(file); other != "" {
		note := fmt.Sprintf("%s: the file is from %s, and this is %s, so the run can differ.", path, other, runtime.GOARCH)
		if file.Expect.Similar.Runs == 0 {
			note += " To check a fix here, first replay it here with the bug and with --measure."
		}
		writeWrapped(a.err, a.name+": ", "  ", note)
		return
	}
	if !a.cat.OtherBuild(file) {
		return
	}
	const note = "the file is from another build of the program, so the run can differ. Settings other than those at the top of the file count too."
	writeWrapped(a.err, a.name+": ", "  ", path+": "+note)
}

// findMoved looks near the case of a file for the violation that the file records and its run does
// not show any more. If it finds it, r becomes the result of that run, and the case is written
// beside the file. It returns the name of the new file.
func (a *app) findMoved(path string, file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags) (written string, err error) {
	if file.Expect.Verdict != scenarios.Violation || r.Outcome == campaign.Reproduced {
		return "", nil
	}
	ctx, release := untilInterrupted()
	defer release()
	found, err := a.similarRun(ctx, path, file, r, &f.similarFlags)
	if err != nil && ctx.Err() != nil {
		return "", &failure{ExitInterrupted, fmt.Errorf("%s: interrupted during the search for a similar run that shows the violation", path)}
	} else if found == nil {
		return "", err
	}
	campaign.CountSimilar(ctx, shrink.Config{Catalogue: a.cat, Workers: f.workers}, found)
	name := strings.TrimSuffix(path, ".seed") + "-moved.seed"
	written, _, res, err := campaign.WriteSmallest(a.cat, []*shrink.Result{found}, filepath.Clean(name), false, a.hints(found.Case.Scenario), f.hang)
	if errors.Is(err, campaign.ErrNotReplayed) {
		return "", &failure{ExitNotDeterministic, fmt.Errorf("%s: %w", path, err)}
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
	if shrink.Reseeds(a.cat, file.Case.Scenario) {
		search := f.recheckOf(a.cat, file)
		defer a.busy(3*firstSilence, fmt.Sprintf("making up to %d similar runs (--search)", search.Runs))()
		err := r.Recheck(ctx, file, search)
		return r.SimilarRun(), err
	}
	search, runs := f.searchOf(a.cat, file), f.search
	if runs == 0 {
		return nil, nil
	}
	note := "the file lists no faults, so it has no similar runs. The bug may still be there: run a campaign, or replay a shrunk file."
	if len(file.Case.Overrides) > 0 {
		if found, err := shrink.Nearby(ctx, search); !errors.Is(err, shrink.ErrPasses) {
			return found, err
		}
		note = fmt.Sprintf("a search of up to %s does not find the violation either.", counted(runs, "similar run"))
	}
	if a.cat.OtherBuild(file) {
		writeWrapped(a.err, a.name+": ", "  ", path+": "+note)
	}
	return nil, nil
}
