package campaigncmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/check/names"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/progress"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// writeFinding tells of a kind of violation as soon as it is known and its seed file is written. It
// names the command that shows the run in the browser, unless a smaller case follows.
func (a *app) writeFinding(w io.Writer, k campaign.Kept, f *campaignFlags) {
	v, _ := k.Result.Primary()
	layout.Wrap(w, "", "  ", fmt.Sprintf("%s, first in %s seed %s", a.Paint(console.Red, k.Identity)+f.night.label(k.Identity), k.Scenario, scenarios.FormatSeed(k.Seed)))
	layout.Wrap(w, "  ", "  ", campaign.ViolationLine(v))
	fmt.Fprint(w, v.Notes("  "))
	if k.Before != "" {
		layout.Wrap(w, "  ", "  ", summary.KnownBefore(k.Before))
	}
	if k.Earlier != "" {
		layout.WrapWords(w, "  ", "    ", []string{"found before:", k.Earlier})
	}
	writeProblems(w, k.Problem)
	commands := a.commands(k, f.set)
	layout.Commands(w, "  ", commands[:1])
	if view := slices.IndexFunc(commands, func(c campaign.Command) bool { return c.What == "view" }); view > 0 && f.shrink == 0 {
		layout.Commands(w, "  ", commands[view:view+1])
	}
	fmt.Fprintln(w)
}

// writeSmaller tells of the smallest case of a finding, or of a smaller one if the search was not
// finished, or why it has no file.
func (a *app) writeSmaller(w io.Writer, k campaign.Kept) {
	subject := k.Identity + ","
	if stored := a.storedCase(k); stored != "" {
		subject = fmt.Sprintf("%s: %s, is", k.Identity, stored)
	}
	shrunk := "shrunk to"
	if !k.Shrunk.Whole {
		shrunk = "shrunk so far to"
	}
	layout.Wrap(w, "", "  ", fmt.Sprintf("%s %s %s", subject, shrunk, k.Shrunk.After))
	if refuted := campaign.RefutedSentence(k.Shrunk); refuted != "" {
		layout.Wrap(w, "  ", "  ", refuted)
	}
	commands := a.Hints(k.Scenario).Small(k.Small)
	if !k.Shrunk.Whole {
		if k.Shrunk.After.Faults > runtext.ExplainedFaults {
			commands = commands[1:] // an explanation would be long
		}
		commands = slices.Insert(commands, 0, a.GoOnShrinking(k.Small))
	}
	if k.Unkept != nil {
		layout.Wrap(w, "  ", "  ", k.Unkept.Error())
	} else {
		layout.Commands(w, "  ", commands)
	}
	fmt.Fprintln(w)
}

// storedCase names the smaller case of a finding if it is from another run of a chaotic system. Otherwise it returns "".
// The search in such a system looks at no other seeds, so that case is from the store.
func (a *app) storedCase(k campaign.Kept) string {
	system, _ := a.Catalogue().Describe(k.Scenario) // an unknown scenario is not chaotic
	c := k.Shrunk.Case
	if !system.Chaotic || c.Scenario == k.Scenario && c.Seed == k.Seed {
		return ""
	}
	return fmt.Sprintf("the stored case of %s seed %s, and not that of seed %s",
		c.Scenario, scenarios.FormatSeed(c.Seed), scenarios.FormatSeed(k.Seed))
}

// writeUnshrunk tells that the search for a smaller case has found none within its limits, or why it
// has failed.
func (a *app) writeUnshrunk(w io.Writer, k campaign.Kept, f *campaignFlags) {
	if k.Unkept != nil {
		layout.Wrap(w, "", "  ", fmt.Sprintf("%s: no smaller case: %v", k.Identity, k.Unkept))
	} else {
		layout.Wrap(w, "", "  ", fmt.Sprintf("%s: no smaller case found %s", k.Identity, f.searchLimit(k)))
		layout.Commands(w, "  ", []campaign.Command{a.GoOnShrinking(k.File)})
	}
	fmt.Fprintln(w)
}

// searchLimit says what ends a search before it has a case.
func (f *campaignFlags) searchLimit(k campaign.Kept) string {
	switch {
	case k.Diagnosis.Class != 0: // searches may have shared their time
	case f.time > 0: // so may all work on findings
	case !f.config.CountsRuns(k.Scenario):
		return "in " + f.shrink.String()
	case f.hang > 0:
		return fmt.Sprintf("before a run of the search took longer than %v (--hang)", f.hang)
	}
	return "in the time that was left"
}

// problems says what went wrong when a finding was kept, but for a run that differs from itself.
func problems(err error) (all []string) {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, one := range joined.Unwrap() {
			all = append(all, problems(one)...)
		}
		return all
	}
	if _, differs := err.(*campaign.DivergedError); err != nil && !differs {
		all = append(all, err.Error())
	}
	return all
}

// commands says how to go on with a finding: by its file, or by its seed if there is none.
func (a *app) commands(k campaign.Kept, set []string) []campaign.Command {
	h := a.Hints(k.Scenario)
	if k.File == "" {
		return h.Seed(k.Scenario, k.Seed, k.Options(set))
	}
	commands := h.Finding(k.File, k.Small)
	if k.Unconfirmed {
		commands = append(commands, a.workLeft(k))
	} else if k.CutShort {
		commands = append(commands, a.GoOnShrinking(cmp.Or(k.Small, k.File)))
	}
	return commands
}

// keptOf returns what became of a finding. The same kind may have been kept twice, when its first
// run was late.
func keptOf(s *campaign.Summary, f campaign.Finding) campaign.Kept {
	at := slices.IndexFunc(s.Kept, func(k campaign.Kept) bool { return k.Run == f.Run })
	if at < 0 {
		return campaign.Kept{Finding: f, Result: &scenarios.Result{}}
	}
	k := s.Kept[at]
	k.Finding = f // with the number of runs
	return k
}

// places returns the scenarios in which a kind of violation occurred.
func (a *app) places(s *campaign.Summary, identity string, set []string) (all []document.PlaceReport) {
	for _, f := range s.ByScenario {
		if f.Identity == identity {
			all = append(all, document.PlaceReport{
				Scenario: f.Scenario, Runs: f.Count, Tried: s.RunsOf(f.Scenario), Seed: scenarios.FormatSeed(f.Seed),
				Commands: a.Hints(f.Scenario).Seed(f.Scenario, f.Seed, f.Options(set)),
			})
		}
	}
	return all
}

// olderFiles counts the seed files in a folder that this campaign did not write.
func olderFiles(folder string, entries []os.DirEntry, s *campaign.Summary) (n uint64) {
	written := slices.Concat(s.Kept, s.Further)
	for _, e := range entries {
		path := filepath.Join(folder, e.Name())
		if strings.HasSuffix(e.Name(), ".seed") && !slices.ContainsFunc(written, func(k campaign.Kept) bool { return k.File == path || k.Small == path }) {
			n++
		}
	}
	return n
}

// findingReport reports one kind of violation.
func (a *app) findingReport(k campaign.Kept, set []string) document.FindingReport {
	v, _ := k.Result.Primary()
	r := document.FindingReport{
		Identity: k.Identity, Signature: k.Signature, Runs: k.Count, Scenario: k.Scenario, Seed: scenarios.FormatSeed(k.Seed),
		Digest: scenarios.FormatDigest(k.Digest), Violation: document.ViolationOf(v), File: k.File, Small: k.Small, Before: k.Before, Earlier: k.Earlier, Commands: a.commands(k, set),
		Class: k.Diagnosis.Class.String(), Reason: k.Diagnosis.Reason, Wait: k.Diagnosis.Wait, Cause: k.Cause,
	}
	if err := errors.Join(k.Problem, k.Unkept); err != nil {
		r.Problem = err.Error()
	}
	r.Problem = strings.TrimSpace(r.Problem + "\n" + campaign.RefutedSentence(k.Shrunk))
	r.Shrunk, r.ShrinkCutShort = document.ShrinkOf(k.Shrunk), k.CutShort
	return r
}

// announceFailing implements campaign.Config.Failing.
func (a *app) announceFailing(k campaign.Kept, f *campaignFlags, show *progress.Line) {
	run, isOpen := k.Scenario+" seed "+scenarios.FormatSeed(k.Seed), f.config.Known.MayCover(k.Scenario, k.Result, names.Lines(k.Steering))
	text := runtext.FailingLine(run, k.Identity, k.File, isOpen)
	switch {
	case !isOpen:
		show.MarkTold(run, k.Identity)
	case a.Quiet(): // a pass prints nothing
		return
	case k.Verdict == scenarios.Pass:
		text = fmt.Sprintf("%s: its failure is known; removed %s\n", run, sim.Printable(cmp.Or(k.File, "no file")))
	}
	show.Tell(a.Err(), text)
}
