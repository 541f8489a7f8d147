package campaigncmd

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/knowntext"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/kind"
	"raftsim/internal/store/night"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// reportCampaign sums up.
func (a *app) reportCampaign(s *campaign.Summary, f *campaignFlags) error {
	silent := a.silentFaults(s)
	if f.night != nil {
		f.night.NoteCauses(s.Known)
	}
	if a.IsDocument() {
		report := a.campaignReport(s, silent, f)
		report.Notes = append(campaignNotes(s, silent, f, "warning:"), evidenceLines(s, f)...)
		report.Evidence, report.Control = shownEvidence(s, f), f.control
		report.SetHeadline(a.campaignWords(s, f))
		report.Tested = a.Tested(s.Scenarios...)
		report.Origin = a.Origin(s.Scenarios...)
		a.addSetup(report, s, f)
		f.night.addTo(report, s)
		return a.WriteReport("campaign", report)
	}
	if a.Subject().Reporter != nil {
		return a.endReporter(s, f)
	}
	if a.Quiet() {
		a.complainOfEvidence(s, f)
		return nil
	}
	w := bufio.NewWriter(a.Out())
	if f.known != "" {
		a.writeKnownLines(w, s, f)
		knowntext.WriteExactEntries(w, s)
	}
	sum := a.summaryOf(s, f)
	if n := olderFiles(f.out, f.older, s); n > 0 && f.night == nil {
		sum.Lines += layout.FoldCommand(layout.Counted(n, "older seed file")+": ", "    ", a.Program()+" replay "+campaign.Quoted(f.out)) + "\n"
	}
	if sum.Passed && sum.Evidence == nil {
		a.addPlainPass(sum, s)
	}
	if sum.Passed && f.seedLooksLikeCount() {
		sum.Lines += fmt.Sprintf("--seeds %[1]s is one seed; for %[1]s seeds, write --seeds 1-%[1]s\n", f.seeds)
	}
	if !a.Verbose() {
		a.addBriefNotes(sum, s, silent, f)
	} else {
		layout.Notes(w, "", campaignNotes(s, silent, f, a.Paint(console.Yellow, "warning:")))
		writeCampaign(w, s)
		runtext.Counters(w, a.Labels(), s.Counters())
		for _, call := range evidenceOf(s).Unstruck() {
			layout.Wrap(w, "", "  ", "no crash was aimed at "+sim.Printable(call))
		}
		for _, limit := range evidenceOf(s).Limits() {
			layout.Wrap(w, "", "  ", "never checked: "+limit)
		}
	}
	fmt.Fprint(w, sum)
	return exit.Unwritten(w.Flush())
}

// summaryOf returns the summary of a campaign, without its notes.
func (a *app) summaryOf(s *campaign.Summary, f *campaignFlags) *summary.Summary {
	sum := &summary.Summary{
		Subject: a.Tested(s.Scenarios...), Evidence: evidenceOf(s), SelfCheck: f.control, Next: a.Folded(a.nextCommand(s, f)),
		Verdict: a.VerdictLines(a.campaignWords(s, f)), Passed: a.Code() == exit.Pass, Failed: s.Verdicts[scenarios.Violation] > 0,
		Origin: a.OriginWords(s.Scenarios...), Verbose: !a.isBrief(),
	}
	if sum.Passed && a.Subject().Unused != "" {
		sum.Next = a.Program() + " --cluster . campaign mixed"
		sum.Verdict = a.VerdictLines(a.campaignWords(s, f) + ", but the servers of cluster.toml did not run")
	}
	for _, finding := range a.shownEntries(s) {
		line := finding.ranked()
		line.Text = fmt.Sprintf("%s in %d of %s", finding.Identity+f.night.label(finding.Identity), finding.Count, layout.Counted(s.Runs, "run"))
		if finding.Diagnosis.Class != 0 {
			line.Text = a.titleOf(s, finding) + f.night.label(finding.Identity)
		}
		line.Details = a.findingDetails(s, finding, f)
		if finding.isOfLimits() {
			line.Text, line.Details = a.limitsEntry(s, finding)
		}
		sum.Findings = append(sum.Findings, line)
	}
	if f.setup.isAlone(s) && a.isBrief() {
		sum.Findings = append(sum.Findings, a.setupFinding(f.setup))
	}
	for _, r := range f.night.counting(s) {
		sum.Findings = append(sum.Findings, summary.Finding{Harm: summary.HarmOf(r.Finding()), Text: f.night.countingNote(&r)})
	}
	if sum.Evidence != nil && s.LastNew > 0 && f.night == nil {
		sum.Facts = append(sum.Facts, fmt.Sprintf("last new finding in run %d of %d", s.LastNew, s.Runs))
	}
	for e, runs := range s.Exempt() {
		if runs > 0 {
			sum.Exemptions.Add(checker.Exemption(e))
		}
	}
	return sum
}

// campaignNotes returns what limits the verdict of a campaign, for reports in all formats. warning is the
// first word of warnings. addBriefNotes must name or count each note.
func campaignNotes(s *campaign.Summary, silent silentFaults, f *campaignFlags, warning string) []string {
	notes := append(knowntext.FindingNotes("no seed file, because its rule has too many findings:", s.Surplus), knowntext.Notes(s)...)
	warn := func(format string, args ...any) { notes = append(notes, warning+" "+fmt.Sprintf(format, args...)) }
	if len(silent.idle) > 0 {
		warn("switched on, but never injected in %d runs: %s", s.Runs, layout.List(silent.idle))
	}
	if len(silent.off) > 0 {
		warn("switched off in all %d runs: %s", s.Runs, layout.List(silent.off))
	}
	if unmet := unmetAssertions(s); len(unmet) > 0 {
		warn("assertions that no run reached, or that were never true for Sometimes: %s", strings.Join(unmet, "; "))
	}
	notes = slices.Concat(notes, timingNotes(s), stopNotes(s, f), f.night.countingNotes(s), f.night.hiddenNotes(s), f.night.replayNotes())
	exempt := s.Exempt()
	notes = slices.Concat(notes, document.UntriedNotes(s.Untried()), requestNotes(s), exempt.Lines(s.Runs), judgedShare(s), unfinishedNotes(s, warning))
	if r := &s.Refused; r.Count > 0 {
		notes = append(notes, fmt.Sprintf("left out, because --set does not fit: %d of %s, first %s seed %s: %v", r.Count, layout.Counted(s.Runs+r.Count, "case"),
			r.First.Scenario, scenarios.FormatSeed(r.First.Seed), r.First.Err))
	}
	if campaign.Exceeds(s.Verdicts[scenarios.Inconclusive], s.Runs, f.share) {
		warn("%s", tooInconclusive(f.share))
	}
	return notes
}

func tooInconclusive(share sim.Ratio) string {
	return fmt.Sprintf("more than %s of the runs are inconclusive", share)
}

// stopNotes names the run at which --stop-at has ended the campaign.
func stopNotes(s *campaign.Summary, f *campaignFlags) []string {
	b := s.StoppedBy(f.stopAt)
	if b == nil {
		return nil
	}
	return []string{fmt.Sprintf("ended by --stop-at: %s seed %s broke %s", b.Scenario, scenarios.FormatSeed(b.Seed), sim.Printable(b.Signature))}
}

// unfinishedNotes says why runs are inconclusive.
func unfinishedNotes(s *campaign.Summary, warning string) (notes []string) {
	add := func(what string, u *campaign.Unfinished) {
		if u.Count > 0 {
			notes = append(notes, fmt.Sprintf("%s %s: %d of %s, first %s seed %s: %s", warning, what, u.Count, layout.Counted(s.Runs, "run"),
				u.First.Scenario, scenarios.FormatSeed(u.First.Seed), u.Why))
		}
	}
	add(unfinishedWords(s), &s.Unfinished)
	add("without responses", &s.Unanswered)
	return notes
}

// unfinishedWords names the runs of Summary.Unfinished. Those of real servers and Go tests have many reasons.
func unfinishedWords(s *campaign.Summary) string {
	if evidenceOf(s) != nil {
		return "without a verdict"
	}
	return "too long"
}

// unmetAssertions returns the names of the assertions that no run has met.
func unmetAssertions(s *campaign.Summary) (names []string) {
	for _, c := range s.Counters() {
		if c.Group == kind.GroupAssertions && c.Count == 0 {
			names = append(names, strings.TrimPrefix(c.Name, kind.AssertionPrefix))
		}
	}
	return names
}

// campaignWords is the verdict in a line.
func (a *app) campaignWords(s *campaign.Summary, f *campaignFlags) string {
	if f.night != nil {
		return f.setup.words(s) + f.night.words(s) + f.controlWords(s)
	}
	return f.setup.words(s) + a.runsWords(s, f.out) + f.controlWords(s)
}

// runsWords is the verdict of the runs of a campaign. out is the folder of the seed files.
func (a *app) runsWords(s *campaign.Summary, out string) string {
	violations, undecided := s.Verdicts[scenarios.Violation], s.Verdicts[scenarios.Inconclusive]
	text := layout.Counted(s.Runs, "run") + ": "
	switch a.Code() {
	case exit.Interrupted:
		if text = "interrupted after " + text; s.ShrinkCut {
			text = "interrupted while looking for smaller cases, after " + layout.Counted(s.Runs, "run") + ": "
		}
	case exit.Usage:
		text = "broken off after " + text
	}
	if s.Failed > 0 {
		text = fmt.Sprintf("the harness failed in %s, the rest: %s", layout.Counted(s.Failed, "run"), text)
	}
	switch {
	case s.Empty():
		return fmt.Sprintf("no runs: seeds %s leave none for shard %s", s.Seeds, s.Shard)
	case s.Runs == 0:
		return text + "nothing is known"
	case violations == 0 && undecided == 0 && evidenceOf(s).Lacks():
		return text + "no violation, but inconclusive: a check had no evidence"
	case violations == 0 && undecided == 0 && slices.ContainsFunc(s.Known, func(u campaign.KnownUse) bool { return u.Runs > 0 }):
		return text + "all pass, apart from known violations"
	case violations == 0 && undecided == 0 && len(timingNotes(s)) > 0:
		return text + "all pass, apart from timing failures"
	case violations == 0 && undecided == 0:
		return text + "all pass"
	case violations == 0:
		return text + fmt.Sprintf("no violation, %d inconclusive", undecided)
	}
	if a.Subject().Reporter != nil {
		text += fmt.Sprintf("%d failed (%s)", violations, layout.Counted(uint64(len(entriesOf(s))+len(unlisted(s))), "distinct failure"))
	} else {
		repeated := len(entriesOf(s)) - len(a.shownEntries(s))
		text += fmt.Sprintf("%s of %s", layout.Counted(violations, "violation"), layout.Counted(uint64(len(s.Findings)+len(s.Surplus)-repeated), "kind"))
	}
	if undecided > 0 {
		text += fmt.Sprintf(", %d inconclusive", undecided)
	}
	if slices.ContainsFunc(s.Kept, func(k campaign.Kept) bool { return k.File != "" }) {
		text += "; seed files are in " + out
	}
	return text
}

func writeCampaign(w io.Writer, s *campaign.Summary) {
	seeds := "seeds " + s.Seeds.String()
	if s.Seeds.Last == 1<<64-1 {
		seeds = fmt.Sprintf("from seed %d", s.Seeds.First)
	}
	if s.Shard != (campaign.Shard{}) {
		seeds += ", shard " + s.Shard.String()
	}
	layout.Wrap(w, "campaign ", "  ", layout.List(s.Scenarios)+", "+seeds)
	fmt.Fprintf(w, "  runs %d: pass %d, violation %d, inconclusive %d\n", s.Runs, s.Verdicts[scenarios.Pass],
		s.Verdicts[scenarios.Violation], s.Verdicts[scenarios.Inconclusive])
	if len(s.Scenarios) > 1 {
		shares := make([]string, len(s.Totals))
		for i := range s.Totals {
			shares[i] = fmt.Sprintf("%s %d", s.Scenarios[i], s.Totals[i].Runs)
		}
		layout.Wrap(w, "  ", "    ", "by scenario: "+strings.Join(shares, ", "))
	}
	writePurposes(w, "  ", s.ByPurpose)
	fmt.Fprintf(w, "  digest %s\n", scenarios.FormatDigest(s.Digest))
	steps, virtual := s.Work()
	fmt.Fprintf(w, "  speed %s runs/s, %s virtual s/s, %s steps/s with %d workers in %s\n", layout.Rate(s.Runs, s.Wall),
		layout.Rate(uint64(virtual/time.Second), s.Wall), layout.Rate(steps, s.Wall), s.Workers, s.Wall.Round(10*time.Millisecond))
	fmt.Fprintf(w, "  steps %d, virtual time %s\n", steps, virtual)
}

func (a *app) campaignReport(s *campaign.Summary, silent silentFaults, f *campaignFlags) *document.Report {
	c := &document.CampaignReport{
		Scenarios: s.Scenarios, Seeds: s.Seeds.String(), Shard: s.Shard.String(), Workers: s.Workers, Runs: s.Runs, Interrupted: s.Interrupted || s.ShrinkCut,
		Passed: s.Verdicts[scenarios.Pass], Inconclusive: s.Verdicts[scenarios.Inconclusive], Violated: s.Verdicts[scenarios.Violation], Unanswered: s.Unanswered.Count,
		WallNS: int64(s.Wall), Findings: []document.FindingReport{}, Stopped: s.Stopped, Broken: []document.BrokenReport{}, NeverFired: silent.idle, SwitchedOff: silent.off, FirstRuns: []document.RunReport{},
		Failed: s.Failed, Failures: []document.FailureReport{}, Known: []document.KnownReport{}, OlderFiles: olderFiles(f.out, f.older, s), Untried: s.Untried().Names(),
		Surplus: document.CountedFindings(s.Surplus), RunsByScenario: make(map[string]uint64),
	}
	for i := range s.Totals {
		c.RunsByScenario[s.Scenarios[i]] += s.Totals[i].Runs
	}
	if r := &s.Refused; r.Count > 0 {
		c.Refused = &document.RefusedReport{Cases: r.Count, Scenario: r.First.Scenario, Seed: scenarios.FormatSeed(r.First.Seed), Problem: r.First.Err.Error()}
	}
	for _, finding := range s.Findings {
		report := a.findingReport(keptOf(s, finding), f.set)
		report.Page = f.written[report.File]
		report.Scenarios = a.places(s, finding.Identity, f.set)
		report.Also = document.CountedFindings(s.Besides(finding.Identity))
		report.Further, report.Untried = furtherCases(s, finding), s.UntriedLike(finding.Identity).Count
		c.Findings = append(c.Findings, report)
	}
	for _, e := range s.Failures {
		c.Failures = append(c.Failures, document.FailureReport{Scenario: e.Scenario, Seed: scenarios.FormatSeed(e.Seed), Problem: e.Err.Error()})
	}
	for i, u := range s.Known {
		c.Known = append(c.Known, document.KnownReport{
			Rule: u.Rule, Scenario: u.Scenario, Detail: u.Detail, With: u.With, Reason: u.Reason, Place: u.Place, Runs: u.Runs, Tried: u.Tried, Steered: u.Steered, Expired: u.Expired,
			Finding: u.Finding, Broad: knowntext.IsBroad(u, s.HiddenBy(i)), ReplaceWith: strings.Join(knowntext.ExactEntries(s, i), "\n"),
		})
		for _, f := range document.CountedFindings(s.HiddenBy(i)) {
			c.Hidden = append(c.Hidden, document.HiddenReport{CountedFinding: f, Place: u.Place})
		}
	}
	for _, b := range s.Broken {
		c.Broken = append(c.Broken, document.BrokenReport{
			Signature: b.Signature, Runs: b.Runs, FirstRun: b.FirstRun, Scenario: b.Scenario, Seed: scenarios.FormatSeed(b.Seed),
		})
	}
	for _, r := range s.Listed {
		c.FirstRuns = append(c.FirstRuns, document.RunReport{
			Scenario: r.Scenario, Seed: scenarios.FormatSeed(r.Seed), Verdict: r.Verdict.String(), Signature: r.Signature,
			Digest: scenarios.FormatDigest(r.Digest),
		})
	}
	r := &document.Report{
		Verdict: scenarios.Pass.String(), Digest: scenarios.FormatDigest(s.Digest), Counts: document.CountMap(s.Counters()), Campaign: c,
	}
	r.SetNotJudged(s.Exempt())
	switch {
	case len(s.Findings) > 0:
		r.Verdict, r.Signature = scenarios.Violation.String(), s.Findings[0].Signature
	case s.Empty():
		r.Verdict = ""
	case c.Interrupted, s.Verdicts[scenarios.Pass] == 0, len(s.Failures) > 0, campaign.Exceeds(s.Verdicts[scenarios.Inconclusive], s.Runs, f.share), evidenceOf(s).Lacks(), f.lacksControl():
		r.Verdict = scenarios.Inconclusive.String()
	}
	return r
}

// judgedShare says for which part of the faults the runs of Raft judged progress. It returns nothing if
// there were no such runs.
func judgedShare(s *campaign.Summary) []string {
	var all, judged uint64
	for i := range s.Totals {
		all, judged = all+s.Totals[i].Counts.FaultMillis, judged+s.Totals[i].Counts.JudgedMillis
	}
	if all == 0 {
		return nil
	}
	return []string{fmt.Sprintf("in all, progress was checked for %d %% of the time with faults", 100*judged/all)}
}

// writeKnownLines prints the entries that make findings known.
func (a *app) writeKnownLines(w io.Writer, s *campaign.Summary, f *campaignFlags) {
	var shard *night.Shard
	if f.night != nil {
		shard = f.night.Shard
	}
	unfinished := knowntext.Unfinished{}
	for _, e := range entriesOf(s) {
		if !campaign.LacksCause(e.Result, e.Identity) {
			continue
		}
		if commands := a.commands(e.Kept, f.set); len(commands) > 0 {
			unfinished[e.Identity] = commands[0].Line
		}
	}
	for _, r := range f.night.counting(s) {
		if r.LacksCause() {
			unfinished[r.Finding()] = a.Hints(r.Scenario).File(f.night.fileOf(&r))[0].Line
		}
	}
	a.messages.WriteEntries(w, a.Catalogue(), s, shard, f.night.onlyStored(s), unfinished)
}
