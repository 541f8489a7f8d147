package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// writeFinding tells of a kind of violation as soon as it is known and its seed file is written. It
// names the command that shows the run in the browser, unless a smaller case follows.
func (a *app) writeFinding(w io.Writer, k campaign.Kept, f *campaignFlags) {
	v, _ := k.Result.Primary()
	writeWrapped(w, "", "  ", fmt.Sprintf("%s, first in %s seed %s", a.paint(red, k.Identity)+f.night.label(k.Identity), k.Scenario, scenarios.FormatSeed(k.Seed)))
	writeWrapped(w, "  ", "  ", campaign.ViolationLine(v))
	fmt.Fprint(w, v.Notes("  "))
	if k.Before != "" {
		writeWrapped(w, "  ", "  ", summary.KnownBefore(k.Before))
	}
	if k.Earlier != "" {
		wrapWords(w, "  ", "    ", []string{"found before:", k.Earlier})
	}
	writeProblems(w, k.Problem)
	commands := a.commands(k, f.set)
	writeCommands(w, "  ", commands[:1])
	if view := slices.IndexFunc(commands, func(c campaign.Command) bool { return c.What == "view" }); view > 0 && f.shrink == 0 {
		writeCommands(w, "  ", commands[view:view+1])
	}
	fmt.Fprintln(w)
}

// explainedFaults is the most faults with which the case of an unfinished search is worth explaining.
const explainedFaults = 3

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
	writeWrapped(w, "", "  ", fmt.Sprintf("%s %s %s", subject, shrunk, k.Shrunk.After))
	if refuted := campaign.RefutedSentence(k.Shrunk); refuted != "" {
		writeWrapped(w, "  ", "  ", refuted)
	}
	commands := a.hints(k.Scenario).Small(k.Small)
	if !k.Shrunk.Whole {
		if k.Shrunk.After.Faults > explainedFaults {
			commands = commands[1:] // an explanation would be long
		}
		commands = slices.Insert(commands, 0, a.goOnShrinking(k.Small))
	}
	if k.Unkept != nil {
		writeWrapped(w, "  ", "  ", k.Unkept.Error())
	} else {
		writeCommands(w, "  ", commands)
	}
	fmt.Fprintln(w)
}

// storedCase names the smaller case of a finding if it is from another run of a chaotic system. Otherwise it returns "".
// The search in such a system looks at no other seeds, so that case is from the store.
func (a *app) storedCase(k campaign.Kept) string {
	system, _ := a.cat.Describe(k.Scenario) // an unknown scenario is not chaotic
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
		writeWrapped(w, "", "  ", fmt.Sprintf("%s: no smaller case: %v", k.Identity, k.Unkept))
	} else {
		writeWrapped(w, "", "  ", fmt.Sprintf("%s: no smaller case found %s", k.Identity, f.searchLimit(k)))
		writeCommands(w, "  ", []campaign.Command{a.goOnShrinking(k.File)})
	}
	fmt.Fprintln(w)
}

// searchLimit says what ends a search before it has a case.
func (f *campaignFlags) searchLimit(k campaign.Kept) string {
	switch {
	case k.Diagnosis.Class != 0: // searches may have shared their time
	case !f.config.CountsRuns(k.Scenario):
		return "in " + f.shrink.String()
	case f.time == 0 && f.hang > 0:
		return fmt.Sprintf("before a run of the search took longer than %v (--hang)", f.hang)
	}
	return "in the time that was left"
}

// shrinkReport reports the result of a search for a smaller case. It returns nil for nil.
func shrinkReport(r *shrink.Result) *ShrinkReport {
	if r == nil {
		return nil
	}
	return &ShrinkReport{Runs: r.Runs, Finished: r.Whole, Before: SizeReport(r.Before), After: SizeReport(r.After), Similar: r.Similar}
}

// goOnShrinking is the command that continues a search for a smaller case with the case that it has
// found.
func (a *app) goOnShrinking(file string) campaign.Command {
	return campaign.Command{What: "not finished; go on with", Line: a.program() + " shrink " + campaign.Quoted(file)}
}

// writeDiverged says where two runs of a case part, and why. It does nothing for nil.
func writeDiverged(w io.Writer, e *campaign.DivergedError) {
	if e == nil {
		return
	}
	writeWrapped(w, "  ", "  ", "not deterministic: the same seed gave another run the second time")
	for _, line := range e.Explain() {
		writeWrapped(w, "    ", "      ", line)
	}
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
	h := a.hints(k.Scenario)
	if k.File == "" {
		return h.Seed(k.Scenario, k.Seed, set)
	}
	commands := h.Finding(k.File, k.Small)
	if k.Unconfirmed {
		commands = append(commands, a.workLeft(k))
	} else if k.CutShort {
		commands = append(commands, a.goOnShrinking(cmp.Or(k.Small, k.File)))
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
func (a *app) places(s *campaign.Summary, identity string, set []string) (all []PlaceReport) {
	for _, f := range s.ByScenario {
		if f.Identity == identity {
			all = append(all, PlaceReport{
				Scenario: f.Scenario, Runs: f.Count, Tried: s.RunsOf(f.Scenario), Seed: scenarios.FormatSeed(f.Seed),
				Commands: a.hints(f.Scenario).Seed(f.Scenario, f.Seed, set),
			})
		}
	}
	return all
}

// countedFindings reports findings that have no seed file.
func countedFindings(findings []campaign.Finding) (all []CountedFinding) {
	for _, f := range findings {
		all = append(all, CountedFinding{Identity: f.Identity, Runs: f.Count, Scenario: f.Scenario, Seed: scenarios.FormatSeed(f.Seed)})
	}
	return all
}

// findingNotes returns a line for each of the first findings, and one that counts the others.
func findingNotes(prefix string, findings []campaign.Finding) (notes []string) {
	for i, f := range countedFindings(findings) {
		if i == campaign.MaxFindingsOfARule {
			return append(notes, fmt.Sprintf("%s %d more, see --format json", prefix, len(findings)-i))
		}
		notes = append(notes, fmt.Sprintf("%s %q in %s, first %s seed %s", prefix, f.Identity, counted(f.Runs, "run"), f.Scenario, f.Seed))
	}
	return notes
}

// alsoWords names the other violations in the runs of a finding.
func alsoWords(also []CountedFinding, isBrief bool) string {
	const mostNamed = 2
	var parts []string
	for i, f := range also {
		if isBrief && i == mostNamed {
			parts = append(parts, fmt.Sprintf("%d more (-v)", len(also)-i))
			break
		}
		parts = append(parts, fmt.Sprintf("%s (%d, first seed %s)", sim.Printable(f.Identity), f.Runs, f.Seed))
	}
	return "also in these runs: " + strings.Join(parts, "; ")
}

// words says how often the violation occurred in the scenario, and where first.
func (p *PlaceReport) words() string {
	return fmt.Sprintf("%s: %d of %s, first seed %s", p.Scenario, p.Runs, counted(p.Tried, "run"), p.Seed)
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
