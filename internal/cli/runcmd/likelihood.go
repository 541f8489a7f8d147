package runcmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/abandon"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/likelihood"
	"raftsim/scenarios"
	"raftsim/sim"
)

// NewLikelihood returns the command likelihood.
func NewLikelihood(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var c likelihood.Config
	cmd := &cobra.Command{
		Use:   "likelihood FILE",
		Short: "Find the step after which a violation was hard to avoid",
		Long: `The command repeats the run up to a moment. From there, it makes many runs with
new random faults, operations and election timeouts, and counts how often the
same violation follows. It does so for many moments, and names the first step
after which the violation follows in most runs.

Use the file that the campaign found. A shrunk file has few faults to choose
again.

` + usage.ViolationCodes,
		Args: usage.Exactly(1, "a seed file"),
		RunE: func(_ *cobra.Command, args []string) error { return a.likelihood(args[0], c) },
	}
	flags := cmd.Flags()
	flags.IntVar(&c.Points, "points", 20, "moments, evenly distributed over the steps")
	flags.IntVar(&c.Runs, "runs", 20, "runs that continue from each moment")
	flags.IntVar(&c.Workers, "workers", 0, "number of parallel runs; 0 for one per core")
	return cmd
}

func (a *app) likelihood(path string, c likelihood.Config) error {
	for _, n := range [...]struct {
		name  string
		value int
	}{{"points", c.Points}, {"runs", c.Runs}} {
		if n.value < 1 || n.value > 10_000 {
			return fmt.Errorf("--%s %d: must be 1 to 10000", n.name, n.value)
		}
	}
	file, err := a.ReadSeedFile(path)
	if err != nil {
		return err
	}
	c.Catalogue, c.Case, c.Signature = a.Catalogue(), file.Case, checker.CurrentSignature(file.Expect.Signature)
	ctx, release := interrupt.Context()
	defer release()
	r, err := abandon.After(ctx, func() (*likelihood.Result, error) {
		_, err := campaign.Guarded(a.Catalogue(), file.Case, scenarios.RunOptions{Stop: interrupt.Stopper(ctx)}, campaign.DefaultHang) // it may not end
		if err != nil {
			return nil, err
		}
		return likelihood.Measure(ctx, c)
	})
	switch {
	case ctx.Err() != nil:
		return exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted", path))
	case errors.Is(err, likelihood.ErrPasses):
		return exit.With(exit.Inconclusive, fmt.Errorf("%s: %w", path, err))
	case err != nil:
		return err
	}
	if a.IsJSON() {
		return a.WriteJSON("likelihood", &document.Report{
			Verdict: scenarios.Violation.String(), Signature: r.Signature, Scenario: file.Case.Scenario, Seed: scenarios.FormatSeed(file.Case.Seed), Likelihood: r,
			Tested: a.Tested(file.Case.Scenario), Origin: a.Origin(file.Case.Scenario),
		})
	}
	w := bufio.NewWriter(a.Out())
	writeLikelihood(w, r)
	layout.Tested(w, "", a.Tested(file.Case.Scenario))
	return exit.Unwritten(w.Flush())
}

func writeLikelihood(w io.Writer, r *likelihood.Result) {
	fmt.Fprintf(w, "How often %s follows\n\n      step        time  runs\n", r.Signature)
	for _, p := range r.Points {
		fmt.Fprintf(w, "%10d %11s %4.0f%%  %s\n", p.Step, layout.Seconds(time.Duration(p.At)), 100*p.Share(), strings.Repeat("#", int(40*p.Share()+0.5)))
	}
	fmt.Fprintln(w)
	if r.Decided == nil && r.To > 0 {
		layout.Wrap(w, "", "  ", fmt.Sprintf("No single step decided it: the violation became likely little by little between %s and %s.",
			layout.Seconds(time.Duration(r.From)), layout.Seconds(time.Duration(r.To))))
		return
	}
	if r.Decided == nil {
		layout.Wrap(w, "", "  ", fmt.Sprintf("After no step does the violation become likely: %.0f%% at the beginning, %.0f%% at the end.",
			100*r.Points[0].Share(), 100*r.Points[len(r.Points)-1].Share()))
		return
	}
	layout.Wrap(w, "", "  ", fmt.Sprintf("Hard to avoid after step %d (%s): before it the violation follows in %.0f%% of the runs, after it in %.0f%%.",
		r.Decided.Step, layout.Seconds(time.Duration(r.Decided.At)), 100*r.Before.Share(), 100*r.Decided.Share()))
	for i, line := range r.Events {
		what := "fault"
		if i == len(r.Events)-1 {
			what = fmt.Sprintf("step %d", r.Decided.Step)
		}
		layout.Wrap(w, "  ", "    ", what+": "+sim.Printable(line))
	}
}
