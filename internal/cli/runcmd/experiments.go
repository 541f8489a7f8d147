package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/report/status"
	"raftsim/internal/run/abandon"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The commands run and replay tell of a failure of real servers or Go tests before they make further runs for it.

// singleRun supervises the further runs for one case.
type singleRun struct {
	app   *app
	name  string // "mixed seed 3", or a file
	limit further.Limit
	known *campaign.Known
	own   string // the symptom that the file records; it counts even if it is known
	// save writes the seed file of the failure, and returns its path or "". It may be nil.
	save func(*scenarios.Result) string

	main     *scenarios.Case
	owner    further.Owner
	ctx      context.Context // from the announcement on, it ends with an interrupt
	work     *further.Work   // nil before that
	release  func()
	isHalted atomic.Bool // an interrupt is some time ago, so the runs stop in their middle
	isOpen   bool        // see campaign.Known.MayCover
}

// supervise makes the runs of the command those of r, until end is called.
func (a *app) supervise(r *singleRun, c *scenarios.Case) (end func()) {
	r.app, r.main, r.ctx, r.release = a, c, context.Background(), func() {}
	supervised := a.Catalogue().Supervised(func(made *scenarios.Case, res *scenarios.Result) contract.Trials {
		if made == r.main {
			accepted := *res
			if res.Identity() != r.own {
				r.known.Accept(made.Scenario, &accepted, time.Now())
				r.isOpen = r.known.MayCover(made.Scenario, res, made.Options.Run.SteerPast)
			}
			r.announce(&accepted)
		}
		work := r.owner.Begin(r.ctx, r.name, r.known.LimitFor(made.Scenario, r.limit))
		work.Given = r.known.Leads(made.Scenario, res)
		return work
	})
	isHalted := func() bool { return r.isHalted.Load() || a.stopped != nil && a.stopped.Stopped() }
	restore := a.Substitute(supervised.Observed(further.Halt(isHalted)))
	return func() {
		r.release()
		restore()
	}
}

// announce saves a failure, and tells of it, once. The further runs of a Raft core take no time.
func (r *singleRun) announce(res *scenarios.Result) {
	a := r.app
	if r.work != nil || res.Verdict != scenarios.Violation || !shrink.Reseeds(a.Catalogue(), r.main.Scenario) {
		return
	}
	ctx, release := interrupt.Context()
	r.ctx, r.work = ctx, r.owner.Begin(ctx, r.name, further.All)
	stopHalting := context.AfterFunc(ctx, func() { time.AfterFunc(abandon.Grace, func() { r.isHalted.Store(true) }) })
	file := ""
	if r.save != nil {
		file = r.save(res)
	}
	stderr := a.Err()
	fmt.Fprint(stderr, runtext.FailingLine(r.name, res.Identity(), file, r.isOpen))
	stop := status.Remind(console.FirstSilence, func(passed time.Duration) {
		if doing := r.owner.Doing(); doing != "" && !a.Quiet() {
			fmt.Fprintf(stderr, "%v: %s\n", passed, sim.Printable(doing))
		}
	})
	r.release = func() {
		stop()
		stopHalting()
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
	cat := r.app.Catalogue().Observed(further.Halt(interrupt.Stopper(r.ctx).Stopped))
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
	return exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted during the further runs for its failure", r.name))
}
