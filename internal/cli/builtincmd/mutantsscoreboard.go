//go:build !js

package builtincmd

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/mutants/scoreboard"
	"raftsim/scenarios"
)

// scoreboardResults is the default of --results with --scoreboard and --compare.
const scoreboardResults = "simrun-out/scoreboard.jsonl"

// scoreboardFlags are the flags of mutants --scoreboard and --compare.
type scoreboardFlags struct {
	file    string
	compare string
	hunts   int
	clients bool
}

func (f *scoreboardFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.file, "scoreboard", "", "measure how fast each bug is found, and write a page about it to `FILE`")
	flags.StringVar(&f.compare, "compare", "", "measure, and fail if a bug is not caught that this `FILE` of --scoreboard calls caught")
	flags.IntVar(&f.hunts, "hunts", 5, "with --scoreboard or --compare: `number` of hunts for each bug, from different seeds")
	flags.BoolVar(&f.clients, "clients", true, "with --scoreboard or --compare: also hunt with only those checkers that see what clients see")
}

func (f *scoreboardFlags) on(cmd *cobra.Command) bool {
	return cmd.Flags().Changed("scoreboard") || cmd.Flags().Changed("compare")
}

// mutantsScoreboard measures how fast the planted bugs are found.
func (a *app) mutantsScoreboard(cmd *cobra.Command, f *mutantsFlags) error {
	changed := cmd.Flags().Changed
	mode := "--scoreboard"
	if !changed("scoreboard") {
		mode = "--compare"
	}
	for _, name := range []string{"auto", "requirements", "violates", "scenario", "control", "shrink", "fewest", "edits", "keep", "sample", "runs"} {
		if changed(name) {
			return fmt.Errorf("--%s does not work with %s: leave one of them out", name, mode)
		}
	}
	var before []string // caught
	if changed("compare") {
		var err error
		if before, err = scoreboard.ReadCaught(f.scoreboard.compare); err != nil {
			return fmt.Errorf("--compare: %w", err)
		}
		if d := scoreboard.ReadTime(f.scoreboard.compare); d > 0 && !changed("time") {
			if err := cmd.Flags().Set("time", d.String()); err != nil {
				return err
			}
		}
	}
	c := scoreboard.Config{
		Source: f.config.Source, Patches: f.config.Patches, Bases: f.scoreboard.hunts, Time: f.config.Time, Workers: f.config.Workers, Results: scoreboardResults,
		NoClients: !f.scoreboard.clients, Progress: func(line string) { fmt.Fprintln(a.Err(), line) },
	}
	if changed("results") {
		c.Results = f.auto.results
	}
	if err := checkEffort(c.Time, c.Workers); err != nil {
		return err
	}
	switch {
	case c.Bases < 1 || c.Bases > 1000:
		return fmt.Errorf("--hunts %d: must be 1 to 1000", c.Bases)
	case c.Results == "":
		return errors.New("--results: must be the name of a file")
	}
	if changed("scoreboard") {
		if err := usage.CheckTarget("--scoreboard", f.scoreboard.file); err != nil {
			return err
		}
		if err := scoreboard.CheckTarget(f.scoreboard.file); err != nil {
			return err
		}
	}
	first := f.first
	if changed("seed") {
		first = f.auto.seed
	}
	var err error
	if c.First, err = usage.OneSeed(cmd, first); err != nil {
		return err
	}
	if !changed("scoreboard") {
		if c.Only = before; len(before) == 0 && len(c.Patches) == 0 {
			return fmt.Errorf("--compare %s: the page calls no bug caught", f.scoreboard.compare)
		}
	}
	defer a.Busy(console.FirstSilence, "building and running the changed programs")()
	ctx, release := interrupt.Context()
	defer release()
	board, err := scoreboard.Measure(ctx, c)
	if ctx.Err() != nil {
		return exit.With(exit.Interrupted, fmt.Errorf("interrupted: the same command continues with the results in %s", c.Results))
	} else if err != nil {
		return err
	}
	if changed("scoreboard") {
		var page bytes.Buffer
		_ = board.Write(&page, scoreboardCommand(cmd, f))
		if err := campaign.WriteFile(f.scoreboard.file, page.Bytes(), true); err != nil {
			return err
		}
	}
	uncaught, lost := board.Uncaught(), board.Lost(before)
	missing := board.Missing(before)
	if len(uncaught) > 0 && !changed("compare") || len(lost) > 0 || len(missing) > 0 && len(c.Patches) == 0 {
		a.SetCode(exit.Violation)
	}
	if a.IsJSON() {
		doc := &document.Report{Verdict: scenarios.Pass.String(), Scoreboard: board, Counts: map[string]uint64{"mutants": uint64(len(board.Scores))}}
		doc.Counts["caught"] = doc.Counts["mutants"] - uint64(len(uncaught))
		if a.Code() == exit.Violation {
			doc.Verdict = scenarios.Violation.String()
		}
		return a.WriteJSON("mutants", doc)
	}
	w := bufio.NewWriter(a.Out())
	t := board.Totals()
	layout.Wrap(w, "", "  ", fmt.Sprintf("%d of %d bugs caught; checkers of clients alone catch %d of %d", t.Caught, t.Bugs, t.Alone, t.HuntedAlone))
	if len(uncaught) > 0 {
		layout.Wrap(w, "", "  ", "not caught: "+layout.List(uncaught))
	}
	if len(lost) > 0 {
		layout.Wrap(w, "", "  ", fmt.Sprintf("caught before, by %s: %s", f.scoreboard.compare, layout.List(lost)))
	}
	if len(missing) > 0 {
		text := fmt.Sprintf("caught before, by %s, and not measured: %s", f.scoreboard.compare, layout.List(missing))
		if len(c.Patches) == 0 {
			text += "; testdata/mutants has no such patch: name the file of each with --patch"
		}
		layout.Wrap(w, "", "  ", text)
	}
	if changed("scoreboard") {
		fmt.Fprintln(w, "written:", f.scoreboard.file)
	}
	return exit.Unwritten(w.Flush())
}

// scoreboardCommand returns the command that repeats the measurement.
func scoreboardCommand(cmd *cobra.Command, f *mutantsFlags) string {
	line := cmd.CommandPath() + " --scoreboard " + campaign.Quoted(f.scoreboard.file)
	for _, name := range []string{"hunts", "clients", "time", "first-seed", "seed"} {
		if flag := cmd.Flags().Lookup(name); flag.Changed {
			line += " --" + name + "=" + flag.Value.String()
		}
	}
	for _, file := range f.config.Patches {
		line += " --patch " + campaign.Quoted(file)
	}
	return line
}
