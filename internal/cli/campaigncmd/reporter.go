package campaigncmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/knowntext"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/progress"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// useReporter passes what a campaign tells to the reporter of its subject, if there is one.
func (a *app) useReporter(ctx context.Context, f *campaignFlags, show *progress.Line) {
	r := a.Subject().Reporter
	if r == nil || a.Format() == console.GitHub {
		return
	}
	tell := func(write func(*strings.Builder)) {
		var text strings.Builder
		if write(&text); text.Len() > 0 {
			show.Find(text.String())
		}
	}
	f.config.Ran = func(run campaign.Run, res *scenarios.Result) {
		a.messages.Add(res)
		tell(func(w *strings.Builder) { r.Ran(w, run, res) })
	}
	f.config.Found = func(k campaign.Kept) {
		var usual strings.Builder
		a.writeFinding(&usual, k, f)
		tell(func(w *strings.Builder) { r.Found(w, k, usual.String()) })
	}
	f.config.Shrunk = func(k campaign.Kept) {
		var usual strings.Builder
		if k.Shrunk != nil {
			a.writeSmaller(&usual, k)
		} else if ctx.Err() == nil {
			a.writeUnshrunk(&usual, k, f)
		}
		tell(func(w *strings.Builder) { r.Shrunk(w, k, usual.String()) })
	}
	f.config.Unshrunk = f.config.Shrunk
}

// endReporter is reportCampaign for a subject with a reporter.
func (a *app) endReporter(s *campaign.Summary, f *campaignFlags) error {
	var notes, text strings.Builder
	sum := a.summaryOf(s, f)
	ofEntries := slices.Concat(knowntext.Notes(s), a.messages.HiddenNotes(s), f.night.hiddenNotes(s), f.night.replayNotes())
	if a.isBrief() {
		ofEntries = a.messages.HiddenNotes(s)
		addBriefKnown(sum, s, f.night)
		for i := range sum.Known { // the runs of other packages cannot show it
			sum.Known[i].Tried = 0
		}
	}
	layout.Notes(&notes, "", slices.Concat(knowntext.FindingNotes("no seed file, because there are too many messages:", unlisted(s)), timingNotes(s), ofEntries))
	if f.known != "" {
		a.writeKnownLines(&notes, s, f)
		knowntext.WriteExactEntries(&notes, s)
	}
	if a.Quiet() {
		a.writeWithoutSummary(&notes, s, f)
	} else if !a.isBrief() {
		writePurposes(&notes, "", s.ByPurpose)
	}
	switch {
	case a.Code() == exit.Inconclusive:
		sum.Verdict = a.VerdictLines(layout.Counted(s.Runs, "run") + ": no failure, but inconclusive")
	case a.Code() == exit.Pass && s.Verdicts[scenarios.Inconclusive] > 0: // packages without a selected test have such runs
		sum.Verdict = a.VerdictLines(fmt.Sprintf("%s: no failure; %d ran no test or have no verdict", layout.Counted(s.Runs, "run"), s.Verdicts[scenarios.Inconclusive]))
	}
	a.Subject().Reporter.Ended(&text, s, notes.String(), sum)
	_, err := a.Out().Write([]byte(text.String()))
	return exit.Unwritten(err)
}

// writeWithoutSummary writes what the events of test -json would lack. They have neither the summary nor stderr.
func (a *app) writeWithoutSummary(w io.Writer, s *campaign.Summary, f *campaignFlags) {
	fmt.Fprint(w, f.night.repetitionNote())
	writeAllFurther(w, s)
	layout.Notes(w, "", f.night.countingNotes(s))
	if v := evidenceOf(s); v.Lacks() {
		layout.Notes(w, "", []string{"inconclusive: " + v.Missing[0].String()})
	}
	if f.night != nil {
		layout.Commands(w, "", []campaign.Command{{What: "all nights", Line: a.nextCommand(s, f)}})
	}
}
