package campaigncmd

// This file tells of the work that a campaign has done on its findings of real servers, and of the work that it has left.

import (
	"errors"
	"fmt"
	"io"
	"time"

	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// writeConfirmed tells what the second run of a finding has added. It writes nothing if there is no news.
func (a *app) writeConfirmed(w io.Writer, k campaign.Kept, set []string) {
	v, _ := k.Result.Primary()
	note := v.Parts.OnCase
	if note == "" && k.Problem == nil && !k.IsCheaper {
		return
	}
	what := "second run of"
	if k.IsCheaper {
		what = "its shortest run so far is"
	}
	layout.Wrap(w, "", "  ", fmt.Sprintf("%s, %s %s seed %s%s", k.Identity, what, k.Scenario, scenarios.FormatSeed(k.Seed), note))
	writeProblems(w, k.Problem)
	if k.IsCheaper {
		layout.Commands(w, "  ", a.commands(k, set)[:1])
	}
	fmt.Fprintln(w)
}

// writeProblems says what went wrong when a finding was kept.
func writeProblems(w io.Writer, err error) {
	diverged, _ := errors.AsType[*campaign.DivergedError](err)
	runtext.Diverged(w, diverged)
	for _, problem := range problems(err) {
		layout.Wrap(w, "  ", "  ", problem)
	}
}

// workLeft is the command for a finding that has only the seed file of its first run.
func (a *app) workLeft(k campaign.Kept) campaign.Command {
	return campaign.Command{What: "not confirmed or shrunk", Line: a.GoOnShrinking(k.File).Line}
}

// writePurposes says what the runs of each purpose have cost.
func writePurposes(w io.Writer, indent string, costs campaign.Costs) {
	var all time.Duration
	for _, c := range costs {
		all += c.CPU
	}
	fmt.Fprintln(w, indent+"runs and CPU time by purpose:")
	for p, c := range costs {
		if c != (campaign.Cost{}) {
			fmt.Fprintf(w, "%s  %-20v %8d %9.2fs %3.0f %%\n", indent, campaign.Purpose(p), c.Runs, c.CPU.Seconds(), 100*float64(c.CPU)/float64(max(all, 1)))
		}
	}
}

// writeUntried tells of the runs that have a symptom of a finding, and got no trial.
func (a *app) writeUntried(w io.Writer, u campaign.Finding, set []string) {
	if u.Count == 0 {
		return
	}
	layout.Item(w, "not tried: ", layout.Counted(u.Count, "further run")+" with a symptom of this finding, which may have another cause; first seed "+scenarios.FormatSeed(u.Seed))
	if a.isBrief() {
		return
	}
	first := a.Hints(u.Scenario).Seed(u.Scenario, u.Seed, u.Options(set))[0]
	fmt.Fprint(w, layout.CommandLines(campaign.Command{What: "try one", Line: first.Line}))
}

// writeUntriedAdditions is for a finding that has got no second run. That would have told whether it needs what raftsim adds to the
// workload. r may be nil.
func writeUntriedAdditions(w io.Writer, r *scenarios.Result) {
	if r == nil {
		return
	}
	const note = "its run has %s, and replay says whether it needs them"
	if r.Evidence.Snapshots.BulkWrites > 0 {
		layout.Wrap(w, "  ", "    ", fmt.Sprintf(note, "bulk writes"))
	}
	if r.Evidence.Snapshots.TimeJumps > 0 {
		layout.Wrap(w, "  ", "    ", fmt.Sprintf(note, "time jumps"))
	}
}
