package campaigncmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// runControl makes the control run of a subject that has one, and returns nil for any other.
func (a *app) runControl(ctx context.Context, f *campaignFlags) *evidence.Control {
	setup := a.Subject().Setup
	if setup == nil || !f.hasRuns() || setup.Control() == nil {
		return nil
	}
	res, err := setup.ControlResult(func() (*scenarios.Result, error) {
		return a.runCheck(ctx, setup.Control(), f, "running the self-check")
	})
	if err != nil {
		problem, _, _ := strings.Cut(err.Error(), "\n")
		if hang, isHang := errors.AsType[*campaign.HangError](err); isHang {
			problem = fmt.Sprintf("it did not end within %v; raise --hang", hang.After)
		}
		return &evidence.Control{Result: evidence.CouldNotTell, Why: "its run has no result: " + problem}
	}
	for _, scenario := range f.config.Scenarios {
		f.config.Known.Accept(scenario, res, time.Now())
	}
	return new(setup.JudgeControl(res))
}

func (f *campaignFlags) hasRuns() bool {
	planned := campaign.Summary{Seeds: f.config.Seeds, Shard: f.config.Shard}
	return !planned.Empty()
}

// lacksControl reports whether --require-control is not met.
func (f *campaignFlags) lacksControl() bool {
	return f.requireControl && f.hasRuns() && (f.control == nil || f.control.Result != evidence.Noticed)
}

// controlWords returns the end of the verdict of a campaign without violations.
func (f *campaignFlags) controlWords(s *campaign.Summary) string {
	switch {
	case s.Verdicts[scenarios.Violation] > 0:
	case f.lacksControl():
		return "; but inconclusive, because the self-check did not pass"
	case f.control != nil && f.control.Result == evidence.Missed:
		return "; but the checkers missed the data loss of the self-check"
	}
	return ""
}

// evidenceOf judges what the runs of a campaign have tested. It returns nil for systems without such counts.
func evidenceOf(s *campaign.Summary) *evidence.Verdict {
	var all evidence.Counts
	for i := range s.Totals {
		all.Add(&s.Totals[i].Evidence)
	}
	return evidence.Judge(&all)
}

// shownEvidence is evidenceOf with the run of the last new finding. With a store, only its report knows which findings are new.
func shownEvidence(s *campaign.Summary, f *campaignFlags) *evidence.Verdict {
	v := evidenceOf(s)
	if v != nil && s.LastNew > 0 && f.night == nil {
		v.Sentence += fmt.Sprintf("; last new finding in run %d of %d", s.LastNew, s.Runs)
	}
	return v
}

// evidenceLines returns the last lines of a campaign before its verdict. Gaps matter only without a violation, which often causes them.
func evidenceLines(s *campaign.Summary, f *campaignFlags) []string {
	v := shownEvidence(s, f)
	if v != nil && s.Verdicts[scenarios.Violation] > 0 {
		v.Missing, v.Thin, v.Off = nil, nil, nil
	}
	return evidence.Lines(v, f.control)
}

// complainOfEvidence is for --quiet. It names only what the user should change.
func (a *app) complainOfEvidence(s *campaign.Summary, f *campaignFlags) {
	var lines []string
	if v := evidenceOf(s); v != nil && s.Verdicts[scenarios.Violation] == 0 {
		v.Thin = slices.DeleteFunc(v.Thin, func(gap evidence.Gap) bool { return gap.Help == "" })
		lines = v.GapLines()
	}
	if f.control != nil && f.control.Result == evidence.Missed {
		lines = append(lines, evidence.Lines(nil, f.control)...)
	}
	for _, line := range lines {
		fmt.Fprintf(a.Err(), "%s: %s\n", a.Name(), line)
	}
}
