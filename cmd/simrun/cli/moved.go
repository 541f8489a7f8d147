package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/shrink"
	"raftsim/sim"
)

// readSeedFile reads a file whose case the command will run. It says so if another build has written it.
func (a *app) readSeedFile(path string) (*scenarios.SeedFile, error) {
	file, err := a.openSeedFile(path, true)
	if err == nil && a.cat.OtherBuild(file) {
		wrap(a.err, a.name+": ", "  ", path+": the file is from another build of the program, or from other settings, so the run can differ. "+
			"The commands at the top of the file have the settings.")
	}
	return file, err
}

// findMoved looks near the case of a file for the violation that the file records and its run does
// not show any more. If it finds it, r becomes the result of that run, and the case is written
// beside the file. It returns the name of the new file.
func (a *app) findMoved(path string, file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags) (written string, err error) {
	if f.search == 0 || file.Expect.Verdict != scenarios.Violation || r.Outcome == campaign.Reproduced {
		return "", nil
	}
	system, _ := a.cat.Describe(file.Case.Scenario) // it has made a run
	if len(file.Case.Overrides) == 0 && system.Delays == nil {
		if a.cat.OtherBuild(file) {
			wrap(a.err, a.name+": ", "  ", path+": the file lists no disturbances, so it has no similar runs. The bug may still be there: run a campaign, or replay a shrunk file.")
		}
		return "", nil
	}
	ctx, release := untilInterrupted()
	defer release()
	var passed, disturbed atomic.Uint64
	v, _ := a.cat.Vocabulary(file.Case.Scenario)
	found, err := shrink.Nearby(ctx, shrink.Config{
		Catalogue: a.cat, Case: file.Case, Signature: checker.CurrentSignature(file.Expect.Signature), Identity: file.Expect.Identity, Runs: f.search,
		Known: func(res *scenarios.Result) {
			if res.Verdict == scenarios.Pass {
				passed.Add(1)
			}
			if slices.ContainsFunc(v.Specs(), func(s *sim.Spec) bool { return s.Fault && res.Fates[s.Purpose].Departed > 0 }) {
				disturbed.Add(1)
			}
		},
	})
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return "", &failure{ExitInterrupted, fmt.Errorf("%s: interrupted during the search for a similar run that shows the violation", path)}
	case errors.Is(err, shrink.ErrPasses):
		if system.Delays != nil {
			wrap(a.err, a.name+": ", "  ", fmt.Sprintf("%s: none of %s has the failure, and %d of them pass.", path, counted(f.search, "similar run"), passed.Load()))
			// A fix mostly changes the function of a delay. Similar runs have then delayed its new places.
			if r.Outcome == campaign.NotReached && passed.Load() == f.search && 2*disturbed.Load() >= f.search {
				r.Outcome = campaign.PassesNow
			}
		} else if a.cat.OtherBuild(file) {
			wrap(a.err, a.name+": ", "  ", fmt.Sprintf("%s: a search of up to %s does not find the violation either.", path, counted(f.search, "similar run")))
		}
		return "", nil
	default:
		return "", err
	}
	name := strings.TrimSuffix(path, ".seed") + "-moved.seed"
	written, _, res, err := campaign.WriteSmallest(a.cat, []*shrink.Result{found}, filepath.Clean(name), false, a.hints(found.Case.Scenario), f.hang)
	if errors.Is(err, campaign.ErrNotReplayed) {
		return "", &failure{ExitNotDeterministic, fmt.Errorf("%s: %w", path, err)}
	}
	if res != nil {
		r.Result, r.Outcome, r.Missed, r.Lost, r.Idle = res, campaign.Moved, 0, nil, nil
	}
	return written, err
}
