package cli

import (
	"fmt"
	"os"

	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/shrink"
)

// measureFile does the work of replay --measure. It leaves a file as it is if this build does not show its finding at all.
func (a *app) measureFile(path string, file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags) error {
	if !f.measure {
		return nil
	}
	if file.Expect.Verdict != scenarios.Violation || !shrink.Reseeds(a.cat, file.Case.Scenario) {
		wrap(a.err, a.name+": ", "  ", path+": not measured: --measure is for files that record a violation of real servers or Go tests.")
		return nil
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return fmt.Errorf("--measure writes into %s, so that must be a regular file", path)
	}
	ctx, release := untilInterrupted()
	defer release()
	share, err := shrink.CountSimilar(ctx, campaign.SearchOf(a.cat, file, f.search))
	switch {
	case ctx.Err() != nil:
		return &failure{ExitInterrupted, fmt.Errorf("%s: interrupted during the similar runs: the file is unchanged", path)}
	case err != nil:
		return err
	case share.Failed == 0 && r.Outcome != campaign.Reproduced:
		wrap(a.err, a.name+": ", "  ", fmt.Sprintf("%s: %v similar runs fail, so the file is unchanged. --measure needs a build that has the bug.", path, share))
		return nil
	}
	text, err := os.ReadFile(path)
	if err == nil {
		err = campaign.WriteFile(path, share.Into(text), true)
	}
	if err == nil {
		file.Expect.Similar = share
		wrap(a.err, a.name+": ", "  ", fmt.Sprintf("%s: %v similar runs fail. The file now records that.", path, share))
	}
	return err
}

// doubts returns sentences about what the similar runs of a replay leave open, and about the way to an answer.
func (a *app) doubts(file *scenarios.SeedFile, r *campaign.Replayed) (all []string) {
	s := r.Similar
	if s == nil || r.Outcome != campaign.CannotTell && r.Outcome != campaign.PassesNow {
		return nil
	}
	if s.Unclear > 0 {
		all = append(all, fmt.Sprintf("Not counted: %s with another violation, or without a verdict.", counted(uint64(s.Unclear), "similar run")))
	}
	switch needed := s.Needed(); {
	case r.Outcome == campaign.PassesNow:
	case len(s.Idle) > 0:
		v, _ := a.cat.Vocabulary(file.Case.Scenario) // it has made a run
		all = append(all, fmt.Sprintf("No similar run has %s of the file, such as %q. Look for the bug with a new search.", counted(uint64(len(s.Idle)), "fault"), v.Line(s.Idle[0])))
	case needed > 0 && s.Before.Runs > campaign.FewSimilar || s.Before.Failed > 1:
		all = append(all, fmt.Sprintf("To rule out luck, %s must pass: raise --search.", counted(uint64(needed), "similar run")))
	default:
		all = append(all, "These runs may pass by luck. With a build that has the bug, shrink the file, or replay it with --measure. Then replay it with this build again.")
	}
	return all
}

func similarReport(file *scenarios.SeedFile, r *campaign.Replayed) *SimilarReport {
	s := r.Similar
	if s == nil && file.Expect.Similar.Runs == 0 {
		return nil
	} else if s == nil {
		s = &shrink.Comparison{Before: file.Expect.Similar}
	}
	return &SimilarReport{Before: s.Before, Now: s.Now, Unclear: s.Unclear, Needed: s.Needed()}
}
