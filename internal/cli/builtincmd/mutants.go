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
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

type mutantsFlags struct {
	config mutants.Config
	first  string
	auto   autoFlags

	scoreboard scoreboardFlags
}

// NewMutants returns the command mutants.
func NewMutants(con *console.Console) *cobra.Command {
	a := &app{con}
	var f mutantsFlags
	cmd := &cobra.Command{
		Use:   "mutants [--requirements [ID...] | --auto PACKAGE...]",
		Short: "Plant known bugs one at a time, and report which are found",
		Long: `A bug is a patch. The command builds the program with it, which needs Go and a clone of the
repository. The clone does not change. Then it runs seeds until a run breaks one of
the properties or rules that the bug violates, or the CPU time is used up. The
bug counts as caught only in the first case. The report also lists the other
rules that broke. With several scenarios, the bug is caught if one of them shows
it.

Lines before the diff can describe the bug. Flags override them:

    row: E25                  name of the bug: a capital letter, two digits
    violates: ES, LC          like --violates
    scenario: mixed, crashes  like --scenario
    title: a second vote      what the bug is, for the report
    source: paper, 5.2        where the bug is described
    clients: yes              yes or no: can clients notice the bug?
    note: without leases      a remark; there can be several
    test: go test ./raft -run TestProfiles
                              instead of violates, for a bug that no run can
                              show: the Go test that fails with the bug

Without --patch, the command plants all bugs of testdata/mutants. It also makes
300 runs of the unmodified program as a self-check. They must pass.

With --requirements, the command plants the bugs of scenarios/REQUIREMENTS.md.
It runs each in the scenario of its row, and only the checker of its row counts.
The whole table takes about 50 builds and ten minutes of CPU time. To run some
rows only, name them.

With --auto, the command makes its own bugs from the source of packages, like
raft or raft/quorum: it negates or drops conditions, takes < for <=, changes
numbers, takes min for max, and removes statements and early returns. All bugs
are in one program, and each is tested in a process of its own. The report names
the bugs that change runs although no checker objects, unless the list
` + auto.HarmlessFile + ` says why they do no harm. Each result is a
line of the file of --results. If you interrupt the command, the next start
continues there.

With --scoreboard, the command measures how fast each bug is found, and writes a
page about it. It hunts each bug from several seeds. If clients can notice the
bug, it also hunts it with only those checkers that see what clients see. One
program contains the bugs. --compare reads such a page, hunts the bugs that the
page calls caught, and fails if one is not caught any more. Each hunt is a line
in the file of --results. If you interrupt the command, the next start continues
there.

Builds are cached in the folder raftsim-mutants of your cache folder. You can
delete it.

Exit codes: 0 all bugs are caught, and the self-check passes; 1 a bug is not
caught, or the self-check fails; 2 a patch is malformed, does not apply or does not
compile.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && !f.config.Requirements && !f.auto.on {
				return fmt.Errorf("%s takes arguments only with --requirements (their ids) or --auto (packages), not %q", cmd.CommandPath(), layout.List(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case f.scoreboard.on(cmd):
				return a.mutantsScoreboard(cmd, &f)
			case cmd.Flags().Changed("hunts"):
				return errors.New("--hunts needs --scoreboard or --compare")
			case cmd.Flags().Changed("clients"):
				return errors.New("--clients needs --scoreboard or --compare")
			case f.auto.on:
				return a.mutantsAuto(cmd, &f, args)
			}
			if err := f.auto.unused(cmd); err != nil {
				return err
			}
			f.config.Rows = args
			first := f.first
			if cmd.Flags().Changed("seed") {
				first = f.auto.seed
			}
			var err error
			if f.config.First, err = usage.OneSeed(cmd, first); err != nil {
				return err
			}
			switch {
			case f.config.Requirements && (len(f.config.Patches) > 0 || f.config.Scenario != "" || f.config.Violates != ""):
				return errors.New("--requirements: leave out --patch, --violates and --scenario, because the table names them")
			case f.config.Violates != "" && len(f.config.Patches) == 0:
				return errors.New("--violates needs the bug that breaks this: add --patch my.diff")
			}
			if f.config.Edits && !f.config.Shrink {
				return errors.New("--edits replays the cases that --shrink finds: add --shrink")
			}
			if _, err := usage.MeasureOf(f.config.Fewest); err != nil {
				return err
			}
			if cmd.Flags().Changed("fewest") && !f.config.Shrink {
				return errors.New("--fewest says what --shrink minimises: add --shrink")
			}
			if !cmd.Flags().Changed("control") {
				f.config.Control = len(f.config.Patches) == 0 && !f.config.Requirements
			}
			return a.mutants(&f)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.config.Patches, "patch", nil, "plant the bug of this `FILE`; may be repeated (default: all of testdata/mutants)")
	flags.StringVar(&f.config.Violates, "violates", "", "`PROPERTIES` or rules that the bug breaks, like LC,DUR/vote-not-on-disk")
	flags.StringVar(&f.config.Scenario, "scenario", "", "`SCENARIOS` to run, like mixed,crashes (default: those of the patch, else "+mutants.DefaultScenario+")")
	flags.DurationVar(&f.config.Time, "time", time.Minute, "CPU time for each bug, on all cores together, without builds (with --auto: "+autoTime.String()+")")
	flags.BoolVar(&f.config.Requirements, "requirements", false, "plant the bug of each requirement")
	flags.StringVar(&f.first, "first-seed", "1", "`seed` to begin with")
	f.auto.add(cmd)
	f.scoreboard.add(cmd)
	usage.AddSeedNames(cmd, "first-seed")
	flags.IntVar(&f.config.Workers, "workers", 1, "number of parallel runs")
	flags.BoolVar(&f.config.Control, "control", false, "also run the unmodified program, which must pass")
	flags.StringVar(&f.config.Source, "source", "", "`folder` of the source tree (default: the one around the working directory)")
	flags.BoolVar(&f.config.Shrink, "shrink", false, "find the smallest case that shows each bug")
	flags.StringVar(&f.config.Fewest, "fewest", usage.FewestDisturbances, "`WHAT` to minimise: disturbances (faults) or deliveries, as in shrink --fewest; needs --shrink")
	flags.BoolVar(&f.config.Edits, "edits", false, "also replay the smallest case of each bug after each harmless edit of "+mutants.EditsFolder+"; needs --shrink")
	flags.BoolVar(&f.config.Keep, "keep", false, "keep the changed files and the programs, and print commands that repeat the runs")
	return cmd
}

func (a *app) mutants(f *mutantsFlags) error {
	c := f.config
	if err := checkEffort(c.Time, c.Workers); err != nil {
		return err
	}
	c.Progress = func(line string) { fmt.Fprintln(a.Err(), line) }
	defer a.Busy(console.FirstSilence, "building and running the changed programs")()
	ctx, release := interrupt.Context()
	defer release()
	report, err := mutants.Score(ctx, c)
	switch {
	case report == nil:
		return err
	case ctx.Err() != nil:
		a.SetCode(exit.Interrupted)
	case err != nil:
		return exit.With(exit.Internal, err)
	case !report.OK():
		a.SetCode(exit.Violation)
	}
	if a.IsJSON() {
		err = a.WriteJSON("mutants", mutantsReport(report))
	} else {
		w := bufio.NewWriter(a.Out())
		writeMutants(w, report, len(c.Patches) > 0)
		err = exit.Unwritten(w.Flush())
	}
	if err != nil || a.Code() == exit.Interrupted {
		return err
	}
	for i := range report.Rows {
		if row := &report.Rows[i]; row.Outcome() == mutants.OutcomeDoesNotCompile {
			return exit.With(exit.Usage, fmt.Errorf("%s: the tree does not compile with this patch: %w", row.Patch.File, row.Err))
		}
	}
	return nil
}

// checkEffort checks the values of --time and --workers.
func checkEffort(cpu time.Duration, workers int) error {
	if cpu <= 0 {
		return errors.New("--time: must be above zero")
	}
	if workers < 1 || workers > 4096 {
		return fmt.Errorf("--workers %d: must be 1 to 4096", workers)
	}
	return nil
}

// writeMutants writes what became of each mutant: first of those that were not caught. own says
// that the bugs are the user's.
func writeMutants(w io.Writer, r *mutants.Report, own bool) {
	for _, caught := range []bool{false, true} {
		for i := range r.Rows {
			if row := &r.Rows[i]; row.Caught() == caught {
				writeMutant(w, row, own)
			}
		}
	}
	if c := r.Control; c != nil {
		silent := "silent"
		if len(c.Seen) > 0 {
			silent = "NOT silent: " + seenList(c.Seen, nil)
		}
		if c.Err != nil {
			silent = "failed: " + oneLine(c.Err)
		}
		layout.Wrap(w, "", "  ", fmt.Sprintf("self-check: %d runs of the unmodified program in %.2fs of CPU, %s", c.Runs, c.CPU.Seconds(), silent))
	}
	if len(r.Untried) > 0 {
		layout.Wrap(w, "", "  ", "interrupted; not tried: "+layout.List(r.Untried))
	}
	caught, tried := r.Count()
	fmt.Fprintf(w, "%d of %d caught with up to %s of CPU for each hunt\n", caught, tried, r.Time)
	if s, ok := r.Shrunk(); ok {
		text := fmt.Sprintf("%d smallest cases: median %s and %.2fs of CPU, 90%% have at most %s",
			s.Cases, layout.Counted(uint64(s.MedianDisturbances), "fault"), s.MedianCPU.Seconds(), layout.Counted(uint64(s.NinetyPercent), "fault"))
		if s.MedianDeliveries > 0 {
			text = fmt.Sprintf("%d smallest cases: median %s and %.2fs of CPU", s.Cases, layout.Counted(uint64(s.MedianDeliveries), "delivered message"), s.MedianCPU.Seconds())
		}
		layout.Wrap(w, "", "  ", text)
	}
	if s, ok := r.Survived(); ok {
		layout.Wrap(w, "", "  ", s.String())
	}
	if r.Scratch != "" {
		fmt.Fprintln(w, "kept:", r.Scratch)
	}
}

func writeMutant(w io.Writer, row *mutants.Row, own bool) {
	name, where := row.Patch.Row, ""
	if row.For != nil {
		name = row.For.ID + " " + name
	}
	if row.Scenario != "" {
		where = " in " + row.Scenario
	}
	switch {
	case row.Err != nil:
		layout.Wrap(w, "", "  ", fmt.Sprintf("%s: %s: %s", name, row.Outcome(), oneLine(row.Err)))
	case !row.Caught():
		layout.Wrap(w, "", "  ", fmt.Sprintf("%s: not caught%s: %d runs, %.2fs of CPU", name, where, row.Runs, row.CPU.Seconds()))
	case row.Scenario == "":
		layout.Wrap(w, "", "  ", fmt.Sprintf("%s: caught by %s", name, row.Hit.Signature))
	default:
		layout.Wrap(w, "", "  ", fmt.Sprintf("%s: caught%s by %s: run %d, seed %s, %.2fs of CPU",
			name, where, row.Hit.Signature, row.Hit.FirstRun, scenarios.FormatSeed(row.Hit.FirstSeed), row.CPU.Seconds()))
	}
	layout.Wrap(w, "  ", "    ", row.Patch.Title)
	switch {
	case row.Compared > 0 && row.Differ == 0:
		layout.Wrap(w, "  ", "    ", fmt.Sprintf("the patch changes no run of %d seeds: name a scenario that executes the changed code with --scenario", row.Compared))
	case row.Compared > 0:
		layout.Wrap(w, "  ", "    ", fmt.Sprintf("the patch changes %d of %d runs, but no run broke %s: try a longer --time, other scenarios, or other rules with --violates",
			row.Differ, row.Compared, strings.Join(row.Patch.Judges(), " or ")))
	}
	switch {
	case row.Replay != nil:
		var words []string
		for _, word := range row.Replay {
			if !strings.HasPrefix(word, "--") {
				word = campaign.Quoted(word)
			}
			words = append(words, word)
		}
		layout.Commands(w, "  ", []campaign.Command{{What: "reproduce", Line: strings.Join(words, " ")}})
	case own && row.Caught() && row.Scenario != "":
		layout.Wrap(w, "  ", "    ", "to make that run again, add --keep")
	}
	switch small := row.Small; {
	case row.Unshrunk != nil:
		layout.Wrap(w, "  ", "    ", "no smaller case: "+oneLine(row.Unshrunk))
	case small != nil:
		shrunk := "shrunk to"
		if !small.Finished {
			shrunk = "shrunk so far to"
		}
		layout.Wrap(w, "  ", "    ", fmt.Sprintf("%s %s in %.2fs of CPU", shrunk, shrink.Size{
			Servers: small.Servers, Clients: small.Clients, Faults: small.Faults, Elections: small.Elections, Operations: small.Operations, Options: small.Options,
			Deliveries: small.Deliveries,
		}, small.CPU.Seconds()))
	}
	if row.Survival != nil {
		layout.Wrap(w, "  ", "    ", row.Survival.String())
	}
	if besides := seenList(row.Seen, row.Hit); besides != "" {
		layout.Wrap(w, "  ", "    ", "besides: "+besides)
	}
}

func seenList(seen []mutants.Seen, without *mutants.Seen) string {
	var words []string
	for _, s := range seen {
		if without == nil || s.Signature != without.Signature {
			words = append(words, fmt.Sprintf("%s (%d)", s.Signature, s.Runs))
		}
	}
	return layout.List(words)
}

func mutantsReport(r *mutants.Report) *document.Report {
	caught, tried := r.Count()
	m := &document.MutantsReport{
		BudgetNS: int64(r.Time), Caught: caught, Mutants: []document.MutantReport{}, Untried: append([]string{}, r.Untried...), Cache: r.Cache, Kept: r.Scratch,
	}
	doc := &document.Report{Verdict: scenarios.Pass.String(), Mutants: m, Counts: map[string]uint64{}}
	switch {
	case !r.OK():
		doc.Verdict = scenarios.Violation.String()
	case len(r.Untried) > 0:
		doc.Verdict = scenarios.Inconclusive.String()
	}
	for i := range r.Rows {
		row := &r.Rows[i]
		one := document.MutantReport{
			Row: row.Patch.Row, Patch: row.Patch.File, Title: row.Patch.Title, Scenario: row.Scenario, Outcome: string(row.Outcome()), Caught: row.Caught(), Runs: row.Runs,
			CPUNS: int64(row.CPU), BuildNS: int64(row.Build), Seen: append([]mutants.Seen{}, row.Seen...), Error: oneLine(row.Err),
		}
		one.Violates, one.Smallest, one.Survival = []string{}, row.Small, row.Survival
		one.Compared, one.Differ = row.Compared, row.Differ
		for _, p := range row.Patch.Violates {
			one.Violates = append(one.Violates, p.String())
		}
		one.Violates = append(one.Violates, row.Patch.Rules...)
		if row.For != nil {
			one.Required, one.Wanted = row.For.ID, row.For.Judge.String()
		}
		if row.Caught() {
			one.Judge, one.FirstRun = row.Hit.Signature, row.Hit.FirstRun
		}
		if row.Caught() && row.Scenario != "" {
			one.FirstSeed = scenarios.FormatSeed(row.Hit.FirstSeed)
		}
		m.Mutants = append(m.Mutants, one)
		doc.Counts["runs"] += row.Runs
	}
	if s, ok := r.Shrunk(); ok {
		m.Shrunk = &s
	}
	if s, ok := r.Survived(); ok {
		m.Survived = &s
	}
	doc.Counts["mutants"], doc.Counts["caught"] = uint64(tried), uint64(caught)
	if c := r.Control; c != nil {
		m.Control = &document.ControlReport{
			Silent: c.Err == nil && len(c.Seen) == 0, Runs: c.Runs, CPUNS: int64(c.CPU), Seen: append([]mutants.Seen{}, c.Seen...),
			Error: oneLine(c.Err),
		}
	}
	return doc
}

func oneLine(err error) string {
	if err == nil {
		return ""
	}
	return strings.Join(strings.Fields(err.Error()), " ")
}
