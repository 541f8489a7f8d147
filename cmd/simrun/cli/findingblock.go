package cli

// This file writes the lines below the name of a finding in a summary.

import (
	"fmt"
	"io"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// isBrief reports whether a campaign only announces its findings, and describes them in its summary.
func (a *app) isBrief() bool {
	return a.format == formatText && !a.verbose && !a.quiet && (a.subject.Reporter == nil || a.subject.Reporter.IsBrief())
}

// onlyAnnounce replaces the texts that a campaign prints while it runs.
func (a *app) onlyAnnounce(f *campaignFlags, show *progress) {
	f.config.Shrunk, f.config.Unshrunk = nil, nil
	if a.subject.Reporter != nil {
		return
	}
	f.config.Confirmed = nil
	f.config.Found = func(k campaign.Kept) {
		run := k.Scenario + " seed " + scenarios.FormatSeed(k.Seed)
		_, isAnnounced := show.told.Load(run + k.Identity)
		if isAnnounced || f.setup != nil && f.setup.Identity == k.Identity { // it has had its line
			return
		}
		show.find(fmt.Sprintf("found in %s: %s\n", run, a.paint(red, k.Identity)+f.night.label(k.Identity)))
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
	if v.Parts.IsCutShort {
		writeUnfinished(w, e.Result, f.config.Known.LimitFor(e.Scenario, e.Result, f.experiments), a.commands(e.Kept, f.set))
	}
	if !isTest && len(s.Scenarios) > 1 {
		for _, place := range a.places(s, e.Identity, f.set) {
			writeItem(w, "", place.words())
		}
	}
	if also := countedFindings(s.Besides(e.Identity)); len(also) > 0 && a.subject.Reporter == nil { // there they are findings
		writeItem(w, "", alsoWords(also, isBrief))
	}
	if e.Unconfirmed && e.File != "" {
		if !isBrief {
			writeCommands(w, "  ", []campaign.Command{a.workLeft(e.Kept)})
		}
		writeUntriedAdditions(w, e.Result)
	}
	if page := f.written[e.File]; page != "" {
		wrapWords(w, "  ", "    ", []string{"page:", page})
	}
	if !isBrief || names.OfTrials(v) == "" { // all runs of such a cause have the same bug
		writeFurther(w, furtherCases(s, e.Finding))
	}
	if isBrief {
		a.writeCase(w, s, e.Kept, f)
	}
	return w.String()
}

// writeItem writes nothing for an empty text.
func writeItem(w io.Writer, title, text string) {
	if text != "" {
		fmt.Fprint(w, summary.Wrapped("  ", title+sim.Printable(strings.TrimSpace(text))))
	}
}

func writeLimitations(w io.Writer, v checker.Violation) {
	for line := range strings.Lines(v.Limitations) {
		writeItem(w, "note: ", line)
	}
}

// writeCase says what limits the seed file of a finding, and gives the command for it.
func (a *app) writeCase(w io.Writer, s *campaign.Summary, k campaign.Kept, f *campaignFlags) {
	if k.Before != "" && a.subject.Reporter == nil {
		writeItem(w, "", summary.KnownBefore(k.Before))
	}
	for _, other := range s.Kept { // a finding can have several runs with a file
		if other.Identity == k.Identity && a.subject.Reporter == nil { // a reporter tells of problems at once
			writeProblems(w, other.Problem)
		}
	}
	switch {
	case k.Unkept != nil:
		writeItem(w, "no smaller case: ", k.Unkept.Error())
	case k.Shrunk != nil:
		writeItem(w, "the small case is ", a.storedCase(k))
		writeItem(w, "", campaign.RefutedSentence(k.Shrunk))
		if !k.Shrunk.Whole {
			writeItem(w, "", "not fully shrunk: the command shrink goes on with this file")
		}
	case k.CutShort:
		writeItem(w, "no smaller case found ", f.searchLimit(k))
	}
	if a.subject.Reporter != nil {
		fmt.Fprint(w, a.subject.Reporter.Details(k))
	}
	if c := a.nextForFinding(k, f); c.Line != "" {
		fmt.Fprint(w, commandLines(c))
	}
}

// commandLines returns the command at the end of a block.
func commandLines(c campaign.Command) string {
	return foldCommand("  "+c.What+": ", "      ", c.Line) + "\n"
}
