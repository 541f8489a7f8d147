package campaigncmd

// This file writes the lines below the name of a finding in a summary.

import (
	"fmt"
	"io"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/progress"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// isBrief reports whether a campaign only announces its findings, and describes them in its summary.
func (a *app) isBrief() bool {
	return a.Format() == console.Text && !a.Verbose() && !a.Quiet() && (a.Subject().Reporter == nil || a.Subject().Reporter.IsBrief())
}

// onlyAnnounce replaces the texts that a campaign prints while it runs.
func (a *app) onlyAnnounce(f *campaignFlags, show *progress.Line) {
	f.config.Shrunk, f.config.Unshrunk = nil, nil
	if a.Subject().Reporter != nil {
		return
	}
	f.config.Confirmed = nil
	f.config.Found = func(k campaign.Kept) {
		run := k.Scenario + " seed " + scenarios.FormatSeed(k.Seed)
		isAnnounced := show.IsTold(run, k.Identity)
		if isAnnounced || f.setup != nil && f.setup.Identity == k.Identity { // it has had its line
			return
		}
		show.Find(fmt.Sprintf("found in %s: %s\n", run, a.Paint(console.Red, k.Identity)+f.night.label(k.Identity)))
	}
}

func (a *app) findingDetails(s *campaign.Summary, e entry, f *campaignFlags) string {
	w := new(strings.Builder)
	v, hasResult := e.Result.Primary()
	isTest, isBrief := e.Diagnosis.Class != 0, a.isBrief()
	if isTest {
		e.writeFailure(w, isBrief)
	} else if isBrief && hasResult {
		w.WriteString(summary.Items(summary.Brief(v)))
	}
	limit, next := f.config.Known.LimitFor(e.Scenario, f.experiments), a.nextForFinding(e.Kept, f)
	switch {
	case !isBrief:
		runtext.Unfinished(w, e.Result, limit, a.commands(e.Kept, f.set))
	case v.Parts.IsCutShort && e.Small != "":
		layout.Item(w, "", runtext.UnfinishedWords(limit)+"; the command replay finishes it")
	case v.Parts.IsCutShort:
		layout.Item(w, "", runtext.UnfinishedWords(limit))
		next = campaign.Command{What: "finish", Line: a.commands(e.Kept, f.set)[0].Line}
	}
	a.writeUntried(w, s.UntriedLike(e.Identity), f.set)
	for _, k := range e.sameExit {
		layout.Item(w, "", fmt.Sprintf("the same exit without a known cause: %s, first seed %s", layout.Counted(k.Count, "more run"), scenarios.FormatSeed(k.Seed)))
	}
	if !isTest && len(s.Scenarios) > 1 {
		for _, place := range a.places(s, e.Identity, f.set) {
			layout.Item(w, "", place.Words())
		}
	}
	if also := document.CountedFindings(s.Besides(e.Identity)); len(also) > 0 && a.Subject().Reporter == nil { // there they are findings
		layout.Item(w, "", document.AlsoWords(also, isBrief))
	}
	if e.Unconfirmed && e.File != "" {
		if !isBrief {
			layout.Commands(w, "  ", []campaign.Command{a.workLeft(e.Kept)})
		}
		writeUntriedAdditions(w, e.Result)
	}
	a.writePage(w, e.Kept, f)
	if !isBrief || names.OfTrials(v) == "" { // all runs of such a cause have the same bug
		writeFurther(w, furtherCases(s, e.Finding))
	}
	if isBrief {
		a.writeCase(w, s, e.Kept, f)
	}
	if isBrief && next.Line != "" {
		fmt.Fprint(w, layout.CommandLines(next))
	}
	return w.String()
}

func writeLimitations(w io.Writer, v checker.Violation) {
	for line := range strings.Lines(v.Limitations) {
		layout.Item(w, "note: ", line)
	}
}

// writeCase says what limits the seed file of a finding.
func (a *app) writeCase(w io.Writer, s *campaign.Summary, k campaign.Kept, f *campaignFlags) {
	if k.Before != "" && a.Subject().Reporter == nil {
		layout.Item(w, "", summary.KnownBefore(k.Before))
	}
	for _, other := range s.Kept { // a finding can have several runs with a file
		if other.Identity == k.Identity && a.Subject().Reporter == nil { // a reporter tells of problems at once
			writeProblems(w, other.Problem)
		}
	}
	switch {
	case k.Unkept != nil:
		layout.Item(w, "no smaller case: ", k.Unkept.Error())
	case k.Shrunk != nil:
		layout.Item(w, "the small case is ", a.storedCase(k))
		layout.Item(w, "", campaign.RefutedSentence(k.Shrunk))
		if !k.Shrunk.Whole {
			layout.Item(w, "", "not fully shrunk: the command shrink goes on with this file")
		}
	case k.CutShort:
		layout.Item(w, "no smaller case found ", f.searchLimit(k))
	}
	if a.Subject().Reporter != nil {
		fmt.Fprint(w, a.Subject().Reporter.Details(k))
	}
}
