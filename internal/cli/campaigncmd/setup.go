package campaigncmd

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/progress"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	// The check is the run of "run calm".
	setupScenario = "calm"
	setupSeed     = 1
	// setupFolder is in --out. A file beside those of the campaign would count as an older one.
	setupFolder = "setup"
	// The campaign mentions a check that takes longer than slowCheck, and goes on without it after longestCheck or --hang,
	// whichever is longer.
	slowCheck    = 5 * time.Second
	longestCheck = time.Minute
)

// failedSetup is a run without faults that has failed.
type failedSetup struct {
	document.SetupReport
	violation checker.Violation
	digest    uint64
}

// checkSetup makes one run without faults before a campaign, and reports it if it fails. Its violation is a finding
// of the campaign. It drops errors of the run, because the campaign reports those of its own runs.
func (a *app) checkSetup(ctx context.Context, f *campaignFlags, show *progress.Line) *failedSetup {
	setup := a.Subject().Setup
	if setup == nil || !f.hasRuns() || f.store.dir != "" && inside(f.out, f.store.dir) || !setup.NeedsCheck() {
		return nil
	}
	c, err := a.Catalogue().Case(setupScenario, setupSeed)
	if err != nil {
		return nil
	}
	res, err := a.runCheck(ctx, c, f, "checking the setup of this build with a run without faults")
	if err != nil {
		return nil
	}
	for _, scenario := range append([]string{setupScenario}, f.config.Scenarios...) {
		f.config.Known.Accept(scenario, res, time.Now())
	}
	if res.Verdict != scenarios.Violation {
		if res.Verdict == scenarios.Pass && len(res.Known) == 0 {
			setup.Passed()
		}
		return nil
	}
	advice := a.SetupAdvice(c, res, f.hang)
	report := &failedSetup{Advice: advice, Identity: sim.Printable(res.Identity()), digest: res.Digest}
	report.violation, _ = res.Primary()
	report.File, err = campaign.Keep(a.Catalogue(), c, res, filepath.Join(f.out, setupFolder), a.Hints(setupScenario))
	if err != nil {
		a.Complain(fmt.Errorf("no seed file for the run without faults: %w", err))
	}
	var text strings.Builder
	head := a.Paint(console.Red, "A run without faults fails.")
	if !report.violation.Harm.Deadlock {
		head += " The cause is usually the setup, but can be a bug."
	}
	layout.Wrap(&text, "", "  ", head)
	if a.isBrief() { // the summary has the rest
		layout.Item(&text, "finding: ", report.Identity)
	} else {
		runtext.Violations(&text, res, "", a.Verbose())
	}
	runtext.Advice(a.Console, &text, res, advice)
	if report.File != "" {
		layout.Commands(&text, "  ", a.Hints(setupScenario).File(report.File)[:1])
	}
	show.Find(text.String() + "\n")
	return report
}

// runCheck makes a run before a campaign, and says why the campaign has not begun if that takes long.
func (a *app) runCheck(ctx context.Context, c *scenarios.Case, f *campaignFlags, doing string) (*scenarios.Result, error) {
	longest := max(longestCheck, f.hang)
	limited, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	told := make(chan struct{})
	slow := time.AfterFunc(slowCheck, func() {
		defer close(told)
		if !a.Quiet() {
			fmt.Fprintf(a.Err(), "%s, for at most %v\n", doing, longest)
		}
	})
	cat := f.config.Meter.Counting(a.Catalogue(), campaign.ForChecks, nil)
	res, err := campaign.Guarded(cat, c, scenarios.RunOptions{Record: true, Stop: interrupt.Stopper(limited)}, f.hang)
	if !slow.Stop() {
		<-told
	}
	return res, err
}

// isAlone reports whether the run without faults has shown a finding that no run of the campaign has. s may be nil.
func (s *failedSetup) isAlone(runs *campaign.Summary) bool {
	return s != nil && !slices.ContainsFunc(runs.Findings, func(f campaign.Finding) bool { return f.Identity == s.violation.Identity() })
}

// setupFinding returns the block for a finding that only the run without faults has.
func (a *app) setupFinding(s *failedSetup) summary.Finding {
	f := summary.Finding{Harm: summary.HarmOf(s.Identity), Runs: 1, Text: s.Identity + " in the run without faults"}
	f.Details = summary.Items(summary.Brief(s.violation))
	if s.File != "" {
		f.Details += layout.CommandLines(campaign.Command{What: "explain", Line: a.Program() + " explain " + campaign.Quoted(s.File)})
	}
	return f
}

// words returns the beginning of the verdict of a campaign. s may be nil.
func (s *failedSetup) words(runs *campaign.Summary) string {
	if !s.isAlone(runs) {
		return ""
	}
	return "1 finding in the run without faults; "
}

// addSetup adds the finding of the run without faults to the report of a campaign.
func (a *app) addSetup(r *document.Report, runs *campaign.Summary, f *campaignFlags) {
	s := f.setup
	if s != nil {
		r.Setup = &s.SetupReport
	}
	if !s.isAlone(runs) {
		return
	}
	v, hints := s.violation, a.Hints(setupScenario)
	finding := document.FindingReport{
		Identity: v.Identity(), Signature: v.Signature(), Runs: 1, Scenario: setupScenario, Seed: scenarios.FormatSeed(setupSeed),
		Digest: scenarios.FormatDigest(s.digest), Violation: document.ViolationOf(v), File: s.File, Commands: hints.Seed(setupScenario, setupSeed, nil), Scenarios: []document.PlaceReport{},
	}
	if s.File != "" {
		finding.Commands = hints.File(s.File)
	}
	r.Campaign.Findings = append(r.Campaign.Findings, finding)
	r.Verdict, r.Signature = scenarios.Violation.String(), r.Campaign.Findings[0].Signature
}
