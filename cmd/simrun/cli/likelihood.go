package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/likelihood"
	"raftsim/scenarios"
	"raftsim/sim"
)

func newLikelihood(a *app) *cobra.Command {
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

` + violationCodes,
		Args: exactly(1, "a seed file"),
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
	file, err := a.readSeedFile(path)
	if err != nil {
		return err
	}
	c.Catalogue, c.Case, c.Signature = a.cat, file.Case, checker.CurrentSignature(file.Expect.Signature)
	ctx, release := untilInterrupted()
	defer release()
	_, err = campaign.Guarded(a.cat, file.Case, scenarios.RunOptions{Stop: untilDone{ctx}}, campaign.DefaultHang) // it may not end
	var r *likelihood.Result
	if err == nil {
		r, err = likelihood.Measure(ctx, c)
	}
	switch {
	case ctx.Err() != nil:
		return &failure{ExitInterrupted, fmt.Errorf("%s: interrupted", path)}
	case errors.Is(err, likelihood.ErrPasses):
		return &failure{ExitInconclusive, fmt.Errorf("%s: %w", path, err)}
	case err != nil:
		return err
	}
	if a.json() {
		return a.writeJSON("likelihood", &Report{
			Verdict: scenarios.Violation.String(), Signature: r.Signature, Scenario: file.Case.Scenario, Seed: scenarios.FormatSeed(file.Case.Seed), Likelihood: r,
			Tested: a.tested(file.Case.Scenario), Origin: a.origin(file.Case.Scenario),
		})
	}
	w := bufio.NewWriter(a.out)
	writeLikelihood(w, r)
	writeTested(w, "", a.tested(file.Case.Scenario))
	return a.wrote(w.Flush())
}

func writeLikelihood(w io.Writer, r *likelihood.Result) {
	fmt.Fprintf(w, "How often %s follows\n\n      step        time  runs\n", r.Signature)
	for _, p := range r.Points {
		fmt.Fprintf(w, "%10d %11s %4.0f%%  %s\n", p.Step, seconds(time.Duration(p.At)), 100*p.Share(), strings.Repeat("#", int(40*p.Share()+0.5)))
	}
	fmt.Fprintln(w)
	if r.Decided == nil && r.To > 0 {
		writeWrapped(w, "", "  ", fmt.Sprintf("No single step decided it: the violation became likely little by little between %s and %s.",
			seconds(time.Duration(r.From)), seconds(time.Duration(r.To))))
		return
	}
	if r.Decided == nil {
		writeWrapped(w, "", "  ", fmt.Sprintf("After no step does the violation become likely: %.0f%% at the beginning, %.0f%% at the end.",
			100*r.Points[0].Share(), 100*r.Points[len(r.Points)-1].Share()))
		return
	}
	writeWrapped(w, "", "  ", fmt.Sprintf("Hard to avoid after step %d (%s): before it the violation follows in %.0f%% of the runs, after it in %.0f%%.",
		r.Decided.Step, seconds(time.Duration(r.Decided.At)), 100*r.Before.Share(), 100*r.Decided.Share()))
	for i, line := range r.Events {
		what := "fault"
		if i == len(r.Events)-1 {
			what = fmt.Sprintf("step %d", r.Decided.Step)
		}
		writeWrapped(w, "  ", "    ", what+": "+sim.Printable(line))
	}
}

// seconds writes a virtual time like traces do.
func seconds(d time.Duration) string { return fmt.Sprintf("%.6fs", d.Seconds()) }
