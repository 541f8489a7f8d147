//go:build !js

package builtincmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/mutants"
	"raftsim/internal/tools/mutants/auto"
	"raftsim/scenarios"
)

// autoTime is the default of --time with --auto.
const autoTime = 20 * time.Second

// autoFlags are the flags of mutants --auto.
type autoFlags struct {
	on      bool
	sample  int
	seed    string
	runs    uint64
	results string
}

func (f *autoFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&f.on, "auto", false, "make bugs from the source of the named packages")
	flags.IntVar(&f.sample, "sample", 0, "with --auto: test this `number` of the bugs (default: all)")
	flags.StringVar(&f.seed, "seed", "1", "with --auto: `seed` that chooses the bugs of --sample")
	flags.Uint64Var(&f.runs, "runs", 2000, "with --auto: `number` of runs to compare with the unmodified program")
	flags.StringVar(&f.results, "results", "simrun-out/mutants.jsonl", "with --auto: `FILE` for a line about each bug; with --scoreboard: for each hunt, and the default is "+scoreboardResults)
}

// unused refuses flags that have no effect without --auto.
func (f *autoFlags) unused(cmd *cobra.Command) error {
	for _, name := range []string{"sample", "runs", "results"} {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s needs --auto and the names of packages", name)
		}
	}
	return nil
}

// mutantsAuto makes bugs from the source of packages, and tests them.
func (a *app) mutantsAuto(cmd *cobra.Command, f *mutantsFlags, packages []string) error {
	for _, name := range []string{"requirements", "patch", "violates", "control", "shrink", "fewest", "edits", "seeds"} {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s does not work with --auto: leave one of them out", name)
		}
	}
	c := auto.Config{
		Source: f.config.Source, Packages: packages, Time: f.config.Time, Workers: f.config.Workers, Keep: f.config.Keep,
		Runs: f.auto.runs, Sample: f.auto.sample, Results: f.auto.results,
	}
	if !cmd.Flags().Changed("time") {
		c.Time = autoTime
	}
	if len(packages) == 0 {
		return errors.New("--auto needs the names of packages, like raft raft/quorum")
	}
	if err := checkEffort(c.Time, c.Workers); err != nil {
		return err
	}
	switch {
	case c.Sample < 0 || c.Sample == 0 && cmd.Flags().Changed("sample"):
		return fmt.Errorf("--sample %d: must be 1 or more", c.Sample)
	case c.Sample == 0 && cmd.Flags().Changed("seed"):
		return errors.New("--seed chooses the bugs of --sample: add --sample 100, or leave --seed out")
	case c.Runs < 1 || c.Runs > auto.RunsMost:
		return fmt.Errorf("--runs %d: must be 1 to %d", c.Runs, auto.RunsMost)
	case c.Results == "":
		return errors.New("--results: must be the name of a file")
	}
	var err error
	if c.Scenarios, err = mutants.Scenarios(f.config.Scenario); err != nil {
		return fmt.Errorf("--scenario: %w", err)
	}
	if c.First, err = usage.SeedOf(cmd, "first-seed", f.first); err != nil {
		return err
	}
	if c.Seed, err = usage.SeedOf(cmd, "seed", f.auto.seed); err != nil {
		return err
	}
	c.Progress = func(line string) { fmt.Fprintln(a.Err(), line) }
	defer a.Busy(console.FirstSilence, "building and running the changed programs")()
	ctx, release := interrupt.Context()
	defer release()
	report, err := auto.Test(ctx, c)
	switch {
	case ctx.Err() != nil:
		a.SetCode(exit.Interrupted)
		if report == nil {
			return exit.With(exit.Interrupted, errors.New("interrupted before the first bug was tested"))
		}
	case report == nil:
		return err
	case err != nil:
		return exit.With(exit.Internal, err)
	case !report.OK():
		a.SetCode(exit.Violation)
	}
	if a.IsJSON() {
		return a.WriteJSON("mutants", autoReport(report, a.Code()))
	}
	w := bufio.NewWriter(a.Out())
	writeAuto(w, report)
	return exit.Unwritten(w.Flush())
}

func autoReport(r *auto.Report, code int) *document.Report {
	doc := &document.Report{Verdict: scenarios.Pass.String(), Derived: r, Counts: map[string]uint64{"mutants": uint64(len(r.Results))}}
	switch code {
	case exit.Violation:
		doc.Verdict = scenarios.Violation.String()
	case exit.Interrupted:
		doc.Verdict = scenarios.Inconclusive.String()
	}
	for _, class := range auto.Classes() {
		doc.Counts[strings.ReplaceAll(string(class), " ", "_")] = uint64(r.Count("", class))
	}
	doc.Counts["harmless"] = uint64(r.CountExcused(""))
	return doc
}

// writeAuto writes the bugs that no judge saw, then the harmless ones, and a table of all.
func writeAuto(w io.Writer, r *auto.Report) {
	for i := range r.Results {
		if one := &r.Results[i]; !one.Excused() && (one.Class == auto.NotSeen || one.Class == auto.Failed) {
			writeUnseen(w, one, r.Program)
		}
	}
	for i := range r.Results {
		if one := &r.Results[i]; one.Excused() {
			layout.Wrap(w, "", "  ", fmt.Sprintf("%s: harmless: %s", one.ID, one.Harmless))
		}
	}
	for i := range r.Results {
		if one := &r.Results[i]; one.Harmless != "" && one.Class == auto.Caught {
			layout.Wrap(w, "", "  ", fmt.Sprintf("%s: the list calls it harmless, but %s broke %s", one.ID, one.Run, one.Rule))
		}
	}
	for _, h := range r.Unmatched {
		layout.Wrap(w, "", "  ", h.Unmatched())
	}
	writeClasses(w, r)
	if r.Untried > 0 {
		fmt.Fprintf(w, "interrupted; %s not tested yet: the same command continues\n", layout.Counted(uint64(r.Untried), "bug"))
	}
	caught := r.Count("", auto.Caught)
	unseen := r.Count("", auto.NotSeen) + r.Count("", auto.Failed)
	layout.Wrap(w, "", "  ", fmt.Sprintf("%d of %d bugs that change runs caught with up to %s of CPU for each; %d harmless, %d not seen",
		caught, caught+unseen+r.CountExcused(""), r.Time, r.CountExcused(""), unseen))
	if unseen > 0 {
		text := "A bug that is not seen shows a gap in the checkers or the faults, or is harmless. Enter a harmless one in " + auto.HarmlessFile + ", with the reason."
		if r.Program == "" {
			text += " To get a command that repeats its first other run, add --keep."
		}
		layout.Wrap(w, "", "  ", text)
	}
	if refused := r.Count("", auto.Refused); refused > 0 {
		fmt.Fprintf(w, "%s not counted, because the program refuses to run with them\n", layout.Counted(uint64(refused), "bug"))
	}
}

// writeUnseen writes what is known of a bug that no judge saw. program has all bugs; "" if it was
// not kept.
func writeUnseen(w io.Writer, r *auto.Result, program string) {
	what := fmt.Sprintf("not seen in %d runs, %.1fs of CPU", r.Runs, r.CPU.Seconds())
	if r.Class == auto.Failed {
		what = "failed: " + r.Failure
	}
	layout.Wrap(w, "", "  ", fmt.Sprintf("%s: %s", r.ID, what))
	layout.Wrap(w, "  ", "    ", fmt.Sprintf("%s:%d, first other run: %s", r.File, r.Line, r.Other))
	layout.Wrap(w, "  ", "    ", "before: "+r.Before)
	layout.Wrap(w, "  ", "    ", "after:  "+r.After)
	if program != "" {
		line := fmt.Sprintf("%s=%d %s run %s --seed %d", auto.Variable, r.Number, campaign.Quoted(program), r.Other.Scenario, r.Other.Seed)
		layout.Commands(w, "  ", []campaign.Command{{What: "reproduce", Line: line}})
	}
	if r.Undecided > 0 {
		layout.Wrap(w, "  ", "    ", fmt.Sprintf("%s undecided: %s", layout.Counted(r.Undecided, "run"), r.Why))
	}
}

// writeClasses writes how many bugs of each package have each result.
func writeClasses(w io.Writer, r *auto.Report) {
	const format = "%-*s %14s %9s %8s %8s %6s %6s %7s\n"
	var packages []string
	wide := len("package")
	for i := range r.Results {
		if name := r.Results[i].Package; len(packages) == 0 || packages[len(packages)-1] != name {
			packages, wide = append(packages, name), max(wide, len(name))
		}
	}
	if len(packages) == 0 {
		return
	}
	if len(packages) > 1 {
		packages = append(packages, "")
	}
	fmt.Fprintf(w, format, wide, "package", auto.NeverExecuted, auto.SameRuns, auto.NotSeen, "harmless", auto.Caught, auto.Failed, auto.Refused)
	for _, name := range packages {
		count := func(class auto.Class) string { return fmt.Sprint(r.Count(name, class)) }
		label := name
		if name == "" {
			label = "all"
		}
		fmt.Fprintf(w, format, wide, label, count(auto.NeverExecuted), count(auto.SameRuns), count(auto.NotSeen), fmt.Sprint(r.CountExcused(name)), count(auto.Caught), count(auto.Failed), count(auto.Refused))
	}
}
