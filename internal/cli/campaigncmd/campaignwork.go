package campaigncmd

// This file tells of the work that a campaign has done on its findings of real servers, and of the work that it has left.

import (
	"errors"
	"fmt"
	"io"
	"strings"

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

// writePurposes counts the runs of real servers by their purpose.
func writePurposes(w io.Writer, runs campaign.RunCounts) {
	var parts []string
	for p, n := range runs {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%v %d", campaign.Purpose(p), n))
		}
	}
	if len(parts) > 0 {
		layout.Wrap(w, "  ", "    ", "runs by purpose: "+strings.Join(parts, ", "))
	}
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
