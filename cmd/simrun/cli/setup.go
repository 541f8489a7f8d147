package cli

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// SetupReport is about the run without faults before a campaign of real servers. It is there if that run has failed.
type SetupReport struct {
	Identity string   `json:"identity"`
	File     string   `json:"file"`             // "" if it could not be written
	Advice   []string `json:"advice,omitempty"` // what the run shows about the setup, and what usually helps

	violation checker.Violation
	digest    uint64
}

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

// checkSetup makes one run without faults before a campaign, and reports it if it fails. Its violation is a finding
// of the campaign. It drops errors of the run, because the campaign reports those of its own runs.
func (a *app) checkSetup(ctx context.Context, f *campaignFlags, show *progress) *SetupReport {
	setup := a.subject.Setup
	if setup == nil || !f.hasRuns() || f.store.dir != "" && inside(f.out, f.store.dir) || !setup.NeedsCheck() {
		return nil
	}
	c, err := a.cat.Case(setupScenario, setupSeed)
	if err != nil {
		return nil
	}
	res, err := a.runCheck(ctx, c, f.hang, "checking the setup of this build with a run without faults")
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
	advice := a.setupAdvice(c, res, f.hang)
	report := &SetupReport{Advice: advice, Identity: sim.Printable(res.Identity()), digest: res.Digest}
	report.violation, _ = res.Primary()
	report.File, err = campaign.Keep(a.cat, c, res, filepath.Join(f.out, setupFolder), a.hints(setupScenario))
	if err != nil {
		a.complain(fmt.Errorf("no seed file for the run without faults: %w", err))
	}
	var text strings.Builder
	head := a.paint(red, "A run without faults fails.")
	if !report.violation.Harm.Deadlock {
		head += " The cause is usually the setup, but can be a bug."
	}
	writeWrapped(&text, "", "  ", head)
	if a.isBrief() { // the summary has the rest
		writeItem(&text, "finding: ", report.Identity)
	} else {
		a.writeViolations(&text, res, "")
	}
	a.writeAdvice(&text, res, advice)
	if report.File != "" {
		writeCommands(&text, "  ", a.hints(setupScenario).File(report.File)[:1])
	}
	show.find(text.String() + "\n")
	return report
}

// runCheck makes a run before a campaign, and says why the campaign has not begun if that takes long.
func (a *app) runCheck(ctx context.Context, c *scenarios.Case, hang time.Duration, doing string) (*scenarios.Result, error) {
	longest := max(longestCheck, hang)
	limited, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	told := make(chan struct{})
	slow := time.AfterFunc(slowCheck, func() {
		defer close(told)
		if !a.quiet {
			fmt.Fprintf(a.err, "%s, for at most %v\n", doing, longest)
		}
	})
	res, err := campaign.Guarded(a.cat, c, scenarios.RunOptions{Record: true, Stop: untilDone{limited}}, hang)
	if !slow.Stop() {
		<-told
	}
	return res, err
}

// setupAdvice returns the advice for a run without faults, or nil. It makes the run again for its record.
func (a *app) setupAdvice(c *scenarios.Case, res *scenarios.Result, hang time.Duration) []string {
	setup := a.subject.Setup
	if setup == nil || a.several || !setup.Doubts(res) || a.hadFaults(c, res) {
		return nil
	}
	r, err := campaign.GuardedRecord(a.cat, c, &record.Writer{NoBuild: true}, hang)
	if err != nil {
		return nil
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(f record.Finding) bool {
		return slices.ContainsFunc(res.Known, func(v checker.Violation) bool { return v.String() == f.Violation.String() })
	})
	return setup.Advice(r)
}

func (a *app) hadFaults(c *scenarios.Case, res *scenarios.Result) bool {
	v, err := a.cat.Vocabulary(c.Scenario)
	if err != nil {
		return true
	}
	for purpose, count := range res.Fates {
		if spec := v.Spec(sim.Purpose(purpose)); count.Departed > 0 && spec != nil && (spec.Fault || spec.Class == sim.ClassFault) {
			return true
		}
	}
	return false
}

// writeAdvice writes the advice below a violation. For another result, it writes one line to stderr instead.
func (a *app) writeAdvice(w io.Writer, res *scenarios.Result, advice []string) {
	for _, text := range advice {
		if res.Verdict == scenarios.Violation {
			writeWrapped(w, "  setup: ", "    ", sim.Printable(text))
		} else {
			fmt.Fprintf(a.err, "%s: in a run without faults, %s\n", a.name, sim.Printable(text))
		}
	}
}

// isAlone reports whether the run without faults has shown a finding that no run of the campaign has. s may be nil.
func (s *SetupReport) isAlone(runs *campaign.Summary) bool {
	return s != nil && !slices.ContainsFunc(runs.Findings, func(f campaign.Finding) bool { return f.Identity == s.violation.Identity() })
}

// setupFinding returns the block for a finding that only the run without faults has.
func (a *app) setupFinding(s *SetupReport) summary.Finding {
	f := summary.Finding{Harm: summary.HarmOf(s.Identity), Runs: 1, Text: s.Identity + " in the run without faults"}
	f.Details = summary.Items(summary.Brief(s.violation))
	if s.File != "" {
		f.Details += commandLines(campaign.Command{What: "explain", Line: a.program() + " explain " + campaign.Quoted(s.File)})
	}
	return f
}

// words returns the beginning of the verdict of a campaign. s may be nil.
func (s *SetupReport) words(runs *campaign.Summary) string {
	if !s.isAlone(runs) {
		return ""
	}
	return "1 finding in the run without faults; "
}

// addSetup adds the finding of the run without faults to the report of a campaign.
func (a *app) addSetup(r *Report, runs *campaign.Summary, f *campaignFlags) {
	s := f.setup
	r.Setup = s
	if !s.isAlone(runs) {
		return
	}
	v, hints := s.violation, a.hints(setupScenario)
	finding := FindingReport{
		Identity: v.Identity(), Signature: v.Signature(), Runs: 1, Scenario: setupScenario, Seed: scenarios.FormatSeed(setupSeed),
		Digest: scenarios.FormatDigest(s.digest), Violation: violation(v), File: s.File, Commands: hints.Seed(setupScenario, setupSeed, nil), Scenarios: []PlaceReport{},
	}
	if s.File != "" {
		finding.Commands = hints.File(s.File)
	}
	r.Campaign.Findings = append(r.Campaign.Findings, finding)
	r.Verdict, r.Signature = scenarios.Violation.String(), r.Campaign.Findings[0].Signature
}
