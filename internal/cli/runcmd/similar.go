package runcmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/check/names"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/realfile"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// similarFlags are the flags of replay and bisect for similar runs.
type similarFlags struct {
	search    uint64
	limited   bool // --search is given
	workers   int
	knownFile string
	known     *campaign.Known
}

func (f *similarFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.Uint64Var(&f.search, "search", usage.SimilarRuns, "make at most this many similar runs; 0 for none; without this flag, real servers and Go tests get as many as a verdict needs")
	flags.IntVar(&f.workers, "workers", 0, "number of parallel similar runs; 0 for one per core")
	flags.StringVar(&f.knownFile, "known", "", "do not count the violations that this `file` lists, except the recorded one")
}

func (f *similarFlags) readKnown(cat *scenarios.Catalogue) error {
	f.known = new(campaign.Known)
	if f.knownFile == "" {
		return nil
	}
	return f.known.ReadKnown(cat, f.knownFile)
}

// searchOf returns the search for the finding of a file, in at most --search runs.
func (f *similarFlags) searchOf(cat *scenarios.Catalogue, file *scenarios.SeedFile) shrink.Config {
	c := campaign.SearchOf(cat, file, f.search)
	c.Workers = f.workers
	return c
}

// recheckOf returns the search that decides whether the bug of a file is fixed.
func (f *similarFlags) recheckOf(cat *scenarios.Catalogue, file *scenarios.SeedFile) shrink.Config {
	c := f.known.SearchOf(cat, file)
	c.Workers = f.workers
	if f.limited || f.search == 0 { // --debug sets that 0
		c.Runs = f.search
	}
	return c
}

// measureFile does the work of replay --measure. It leaves a file as it is if this build does not show its finding at all.
func (a *app) measureFile(path string, file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags) error {
	if !f.measure {
		return nil
	}
	if file.Expect.Verdict != scenarios.Violation || !shrink.Reseeds(a.Catalogue(), file.Case.Scenario) {
		a.Note(path + ": not measured: --measure is for files that record a violation of real servers or Go tests.")
		return nil
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return fmt.Errorf("--measure writes into %s, so that must be a regular file", path)
	}
	// A figure lets the file pass, so an older file must also learn which tests its failure may need.
	found, _ := violationOf(r.Result, file.Expect)
	lacksTests := a.Catalogue().Traits(file.Case.Scenario).RunsTests && file.Expect.Tests == ""
	if lacksTests && r.Outcome != campaign.Reproduced {
		a.Note(path + ": not measured: this older file needs a build on which its own run has the finding.")
		return nil
	}
	ctx, release := interrupt.Context()
	defer release()
	var formed time.Duration
	if r.Outcome != campaign.Reproduced && a.Catalogue().OtherBuild(file) { // its times fit the build that has written it
		formed = file.Expect.Similar.Formed
	}
	share, err := shrink.CountSimilarFrom(ctx, f.searchOf(a.Catalogue(), file), formed)
	switch {
	case ctx.Err() != nil:
		return exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted during the similar runs: the file is unchanged", path))
	case err != nil:
		return err
	case share.Failed == 0 && r.Outcome != campaign.Reproduced:
		a.Note(fmt.Sprintf("%s: %v similar runs fail, so the file is unchanged. --measure needs a build that has the bug.", path, share))
		return nil
	}
	if file.Case.IsOlder() { // otherwise the next replay takes the count for an old one
		share.Behaviour = seedflags.NewestBehaviour
	}
	text, err := recordfile.ReadSeedFile(path)
	if text = share.Into(text); lacksTests {
		text = scenarios.WithTests(text, found.Tests)
	}
	if err != nil {
		return err
	}
	written, err := writeMeasured(path, text)
	if err == nil {
		file.Expect.Similar = share
		a.Note(fmt.Sprintf("%s: %v similar runs fail. %s now records that.", path, share, written))
	}
	return err
}

// writeMeasured replaces a seed file, or writes a copy if the file belongs to a store. It returns the words for the result.
func writeMeasured(path string, text []byte) (string, error) {
	if realfile.StoreOf(path) == "" {
		return "The file", campaign.WriteFile(path, text, true)
	}
	stem, err := usage.StemBeside(path)
	if err != nil {
		return "", err
	}
	copied, err := campaign.WriteNew(filepath.Dir(stem), filepath.Base(stem), func(string) ([]byte, error) { return text, nil })
	return "A store never changes its files, so the copy " + copied, err
}

// doubts returns sentences about what the similar runs of a replay leave open, and about the way to an answer.
func (a *app) doubts(file *scenarios.SeedFile, r *campaign.Replayed) (all []string) {
	s, runsTests := r.Similar, a.Catalogue().Traits(file.Case.Scenario).RunsTests
	if r.Outcome == campaign.Moved {
		other := "A similar run"
		if s != nil && s.Fresh.Failed > 0 && runsTests {
			other = "A fresh seed with random delays"
		}
		return []string{"The file's own run lacks the finding now. " + other + " has it."}
	}
	hasOther := r.Outcome == campaign.Another || r.Outcome == campaign.Different
	if hasOther && s != nil && len(s.Weaker) > 0 {
		return []string{weakerText(s)}
	}
	if r.SimilarRun() != nil {
		return []string{"The file's own run has no violation, but a similar run has this one. An edit can rename a bug. " +
			"If this is another bug, list it in a file for --known."}
	}
	if doubt, _ := campaign.DoubtOfCore(a.Catalogue(), file); doubt != "" && r.Outcome == campaign.PassesNow {
		return []string{doubt}
	}
	hasSimilarRuns := s != nil && s.Now.Runs+s.Unclear > 0
	if hasSimilarRuns && hasOther {
		return []string{"No similar run has the recorded finding. If this is another bug, list it in a file for --known, to confirm the fix."}
	}
	if s == nil || r.Outcome != campaign.CannotTell && r.Outcome != campaign.PassesNow {
		return nil
	}
	if r.Outcome == campaign.PassesNow && campaign.IsOnlyEdited(a.Catalogue(), file) {
		all = append(all, "The case passes with your edit of the file. The program has not changed, so this is not a fix.")
	}
	if s.Unclear > 0 {
		all = append(all, fmt.Sprintf("Not counted: %s without a verdict, or without evidence.", layout.Counted(uint64(s.Unclear), "similar run")))
	}
	if fresh := uint64(s.Fresh.Runs); fresh > 0 && runsTests {
		all = append(all, fmt.Sprintf("The finding is also absent from %s with random delays.", layout.Counted(fresh, "fresh seed")))
	} else if fresh > 0 {
		all = append(all, fmt.Sprintf("The finding is also absent from %s with longer and shorter times.", layout.Counted(fresh, "run")))
	}
	switch needed := s.Needed(); {
	case r.Outcome == campaign.PassesNow:
	case len(s.Weaker) > 0:
		all = append(all, weakerText(s))
	case s.Unchanged:
		all = append(all, "The program has not changed, so this is not a fix. Another raftsim or Go can move the runs: raise --search, or search again.")
	case s.OtherValues:
		all = append(all, "The programs have not changed, but a flag, a key or the value of a variable has. Set the values with which they failed.")
	case s.IsUndecided():
		all = append(all, fmt.Sprintf("Inconclusive: %s. In the first, %s.", layout.Counted(uint64(s.Undecided), "similar run"), sim.Printable(s.Why)))
	case s.OtherStart:
		all = append(all, "A fault of the file hits a server while it starts, and this build starts at another speed. "+
			"So the fault may miss its moment. Replay the fix without that change, or search again.")
	case s.Hidden > s.Now.Runs:
		all = append(all, "In most similar runs, a known crash or loss of liveness could hide the finding. Fix that first.")
	case len(s.Idle) > 0:
		v, _ := a.Catalogue().Vocabulary(file.Case.Scenario) // it has made a run
		all = append(all, idleText(v, s.Idle))
	case s.Lacked.Has(file.Expect.Signature) && s.Unclear > s.Now.Runs:
		all = append(all, "In most similar runs, the check of "+file.Expect.Signature+" had nothing to check.")
		if !runsTests {
			all[len(all)-1] += " Its operations must still succeed, and its keys must stay in cluster.toml."
		}
		if tested := s.Before.Tested; tested != nil && tested.Work.Has("reported-state") {
			all = append(all, "A Raft must still report its state and lead, and neither StoresLater nor an exemption may switch that rule off.")
		}
	case s.Lacked != nil && s.Unclear > s.Now.Runs:
		all = append(all, fmt.Sprintf("Most similar runs lack what all failing runs had met: %v. If your fix rightly prevents that, "+
			`delete it from the file's line "similar runs must meet".`, sim.Printable(s.Lacked.String())))
	case needed > 0 && s.Before.Runs > campaign.FewSimilar || s.Before.Failed > 1:
		all = append(all, fmt.Sprintf("To rule out luck, %s must pass: raise --search.", layout.Counted(uint64(needed), "similar run")))
	default:
		all = append(all, "These runs may pass by luck. With a build that has the bug, shrink the file, or replay it with --measure. Then replay it with this build again.")
	}
	isRare := s.Before.Runs > campaign.FewSimilar && s.Before.Failed < 2
	if r.Outcome == campaign.CannotTell && isRare && runsTests {
		all = append(all, "Similar runs have other random numbers. If the failure needs a rare input, put that input into an ordinary test, in place of this file.")
	}
	return all
}

// olderCount returns sentences if an older file needs a count of today's similar runs before it can show a fix.
func (a *app) olderCount(file *scenarios.SeedFile, r *campaign.Replayed) []string {
	lacksCount := file.Case.IsOlder() && file.Expect.Verdict == scenarios.Violation && file.Expect.Similar.Runs == 0
	switch older := file.Expect.OlderSimilar; {
	case lacksCount && r.Outcome == campaign.Reproduced && !a.several:
		return []string{"This older file cannot show a fix yet. Before you fix the bug, replay it with --measure."}
	case lacksCount && r.Outcome == campaign.CannotTell && older.Runs > 0:
		return []string{fmt.Sprintf("The file says that %v similar runs fail. An older search has made those runs, so they cannot show a fix.", older)}
	}
	return nil
}

// idleText says what follows from faults that have taken effect in no similar run.
func idleText(v *sim.Vocabulary, idle []sim.Disturbance) string {
	text := fmt.Sprintf("The similar runs test too little: %s of the file never took effect in them, such as %q. ",
		layout.Counted(uint64(len(idle)), "fault"), v.Line(idle[0]))
	if len(idle) == 1 && v.Spec(idle[0].Key.Purpose()).Name == "hold-goroutine" {
		return text + "A fix can remove that gap, but the race can also have moved. So search again, and delete this file if the search passes."
	}
	return text + "With a build that has the bug, shrink the file, and replay the small one with this build."
}

func weakerText(s *shrink.Comparison) string {
	format := "These runs have another subject, or demand less than the failing ones: %s. If you intend that, " +
		"the file's section expect needs this line in place of the old one: # promises: %s"
	if s.HasUnknownPromises() {
		format = "This older file does not record its promises, and cluster.toml has changed. Check that you have not weakened these keys: %s. " +
			"Then add this line to the file's section expect: # promises: %s"
	}
	return fmt.Sprintf(format, sim.Printable(strings.Join(s.Weaker, ", ")), s.Promises)
}

// knownInReplay names the violations that --known has hidden in the run of a file, and in its similar runs.
func knownInReplay(r *campaign.Replayed) []string {
	known := r.Result.Known
	if r.Similar != nil {
		known = slices.Concat(known, r.Similar.Known)
	}
	var findings []string
	for _, v := range known {
		findings = layout.AppendNew(findings, sim.Printable(names.Of(v)))
	}
	if findings == nil {
		return nil
	}
	return []string{"known, not counted: " + strings.Join(findings, "; ")}
}

// newSearch returns the command that looks for bugs of real servers or Go tests anew. A wrong fix can make a bug too rare for similar runs.
func (a *app) newSearch(scenario string) campaign.Command {
	hints := a.Hints(scenario)
	call := cmp.Or(hints.Call, campaign.Program(hints.Program))
	system, _ := a.Catalogue().Describe(scenario) // it has made a run
	if system.Delays == nil {
		return campaign.Command{What: "search", Line: call + " campaign " + campaign.Quoted(scenario) + " --time 10m"}
	}
	line, arguments := call+" test", ""
	for _, flag := range system.Flags {
		name, value, _ := strings.Cut(flag, "=")
		if plain, err := strconv.Unquote(value); err == nil && value[0] == '"' {
			value = plain
		}
		switch word := campaign.Quoted(value); {
		case name == "--package":
			line += " " + word + " --time 1m"
		case name == "--arg":
			arguments = cmp.Or(arguments, " -args") + " " + word
		case !strings.Contains(call, name+"="+value):
			line += " " + name + "=" + word
		}
	}
	return campaign.Command{What: "search", Line: line + arguments}
}

func similarReport(file *scenarios.SeedFile, r *campaign.Replayed) *document.SimilarReport {
	s := r.Similar
	if s == nil && file.Expect.Similar.Runs == 0 {
		return nil
	} else if s == nil {
		s = &shrink.Comparison{Before: file.Expect.Similar}
	}
	return &document.SimilarReport{Before: s.Before, Now: s.Now, Unclear: s.Unclear, Needed: s.Needed(), Fresh: s.Fresh}
}
