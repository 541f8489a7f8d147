package cli

// The commands run and replay tell of a failure of real servers or Go tests before they make further runs for it.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/report/status"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

func addExperiments(cmd *cobra.Command, limit *further.Limit) {
	cmd.Flags().Var(limit, "experiments", "look this long for the missing sync or wrong clock behind each failure, or off; not if --known needs the result")
}

// singleRun supervises the further runs for one case.
type singleRun struct {
	app   *app
	name  string // "mixed seed 3", or a file
	limit further.Limit
	known *campaign.Known
	own   string // the symptom that the file records; it counts even if it is known
	// save writes the seed file of the failure, and returns its path or "". It may be nil.
	save func(*scenarios.Result) string

	main    *scenarios.Case
	owner   further.Owner
	ctx     context.Context // from the announcement on, it ends with an interrupt
	work    *further.Work   // nil before that
	release func()
	isOpen  bool // see mayBeKnown
}

// supervise makes the runs of the command those of r, until end is called.
func (a *app) supervise(r *singleRun, c *scenarios.Case) (end func()) {
	before := a.cat
	r.app, r.main, r.ctx, r.release = a, c, context.Background(), func() {}
	a.cat = a.cat.Supervised(func(made *scenarios.Case, res *scenarios.Result) contract.Trials {
		limit := r.known.LimitFor(made.Scenario, res, r.limit)
		if made == r.main {
			accepted := *res
			if res.Identity() != r.own {
				r.known.Accept(made.Scenario, &accepted, time.Now())
				r.isOpen = mayBeKnown(r.known, made.Scenario, res)
			}
			r.announce(&accepted)
		}
		return r.owner.Begin(r.ctx, r.name, limit)
	})
	return func() {
		r.release()
		a.cat = before
	}
}

// announce saves a failure, and tells of it, once. The further runs of a Raft core take no time.
func (r *singleRun) announce(res *scenarios.Result) {
	a := r.app
	if r.work != nil || res.Verdict != scenarios.Violation || !shrink.Reseeds(a.cat, r.main.Scenario) {
		return
	}
	ctx, release := untilInterrupted()
	r.ctx, r.work = ctx, r.owner.Begin(ctx, r.name, further.All)
	file := ""
	if r.save != nil {
		file = r.save(res)
	}
	stderr := a.err
	fmt.Fprint(stderr, failingLine(r.name, res.Identity(), file, r.isOpen))
	stop := status.Remind(firstSilence, func(passed time.Duration) {
		if doing := r.owner.Doing(); doing != "" && !a.quiet {
			fmt.Fprintf(stderr, "%v: %s\n", passed, sim.Printable(doing))
		}
	})
	r.release = func() {
		stop()
		release()
	}
}

// next announces a result, and reports whether the command makes a further run for it.
func (r *singleRun) next(res *scenarios.Result, doing string) bool {
	r.announce(res)
	return r.work == nil || r.work.Next(doing, 0)
}

// confirm is campaign.Confirm, but an interrupt stops the second run. The error is then that of interrupted.
func (r *singleRun) confirm(res *scenarios.Result, hang time.Duration) (*scenarios.Result, *campaign.DivergedError, error) {
	cat := r.app.cat.Observed(further.Halt(untilDone{r.ctx}.Stopped))
	again, diverged, err := campaign.Confirm(cat, r.main, res, hang)
	if err != nil {
		err = cmp.Or(r.interrupted(), err)
	}
	return again, diverged, err
}

// interrupted returns the error of a command whose further runs a signal has ended, or nil.
func (r *singleRun) interrupted() error {
	if r.ctx.Err() == nil {
		return nil
	}
	return &failure{ExitInterrupted, fmt.Errorf("%s: interrupted during the further runs for its failure", r.name)}
}

// mayBeKnown reports whether only the experiments with a failure decide whether it is known.
func mayBeKnown(known *campaign.Known, scenario string, res *scenarios.Result) bool {
	return known.LimitFor(scenario, res, further.Off) != further.Off
}

// failingLine announces a failure whose further runs follow. file may be "".
func failingLine(run, identity, file string, isOpen bool) string {
	text := run + " fails: " + identity
	if isOpen {
		text += "; the experiment decides whether it is known"
	}
	if file != "" {
		text += "; saved as " + file
	}
	return sim.Printable(text) + "\n"
}

// announceFailing implements campaign.Config.Failing.
func (a *app) announceFailing(k campaign.Kept, f *campaignFlags, show *progress) {
	run, isOpen := k.Scenario+" seed "+scenarios.FormatSeed(k.Seed), mayBeKnown(f.config.Known, k.Scenario, k.Result)
	text := failingLine(run, k.Identity, k.File, isOpen)
	switch {
	case !isOpen:
		show.told.Store(run+k.Identity, true)
	case a.quiet: // a pass prints nothing
		return
	case k.Verdict == scenarios.Pass:
		text = fmt.Sprintf("%s: its failure is known; removed %s\n", run, sim.Printable(cmp.Or(k.File, "no file")))
	}
	show.tell(a.err, text)
}

// writeUnfinished says that a run lacks its search for a cause. The first of the commands repeats that run, without a limit.
func writeUnfinished(w io.Writer, res *scenarios.Result, limit further.Limit, commands []campaign.Command) {
	if v, _ := res.Primary(); !v.Parts.IsCutShort || len(commands) == 0 {
		return
	}
	state := "cut short"
	if limit == further.Off {
		state = "off"
	}
	writeItem(w, "the search for its cause was ", state)
	fmt.Fprint(w, commandLines(campaign.Command{What: "finish", Line: commands[0].Line}))
}
