package campaign

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync/atomic"
	"time"

	"raftsim/internal/run/contract"
	"raftsim/scenarios"
	"raftsim/sim"
)

// worker makes one run after another. The collector watches it. If a run takes too long, the
// collector asks it to stop. If it does not stop, the collector abandons the worker and starts
// another one.
type worker struct {
	team *team
	// since: when the current run began, as a time of team.awake in nanoseconds.
	since   atomic.Int64
	renewed atomic.Int64 // likewise, the last call of Renew
	// run: index of the current run plus 1; 0 between runs; abandoned after the worker was
	// replaced.
	run  atomic.Uint64
	late atomic.Uint64 // index plus 1 of the last run that was asked to stop
	name string        // name of its goroutine; set before the first run

	index uint64 // of the current run; not for the collector
}

// stopper is the sim.Stopper of one run. A request that comes after the end of the run does not stop
// the next one.
type stopper struct {
	worker *worker
	run    uint64 // index plus 1
}

// Stopped implements sim.Stopper.
func (s stopper) Stopped() bool { return s.worker.late.Load() == s.run || s.worker.team.stopped.Load() }

// Renew implements sim.RenewedStopper.
func (s stopper) Renew() { s.worker.renewed.Store(int64(s.worker.team.awake.at(time.Now()))) }

const abandoned = math.MaxUint64

// work makes runs until there are none left. Then it tells the collector that it leaves.
func (w *worker) work(ctx context.Context) {
	t := w.team
	cat := t.config.catalogueFor(ForSeeds).Supervised(func(made *scenarios.Case, res *scenarios.Result) contract.Trials {
		return w.beginTrials(ctx, made, res)
	})
	runner := scenarios.NewRunner(cat)
	w.name = goroutineName()
	for {
		t.slots.take(1)
		j, ok := t.take(ctx)
		if !ok {
			t.slots.give(1)
			break
		}
		index := j.index
		w.index = index
		scenario, _ := t.at(index)
		isBuilt := t.awaitBuild(scenario)
		if !isBuilt {
			t.slots.give(1)
			continue
		}
		w.since.Store(int64(t.awake.at(time.Now())))
		w.run.Store(index + 1)
		r := w.makeOrEnd(ctx, runner, j)
		if !w.run.CompareAndSwap(index+1, 0) {
			return // the collector has reported the run and started another worker
		}
		if r.waitsAgain {
			t.slots.give(1)
			continue
		}
		r.took = t.awake.at(time.Now()) - time.Duration(w.since.Load())
		if r.err == nil && !t.stopped.Load() {
			r.err = t.checkRepeat(ctx, r)
		}
		t.slots.give(1)
		if r.err != nil && r.err.refused() == nil {
			// A failed run may have left the runner in an invalid state.
			runner = scenarios.NewRunner(cat)
		}
		last := lastRunOf(r) // before the collector changes the result
		t.results <- r
		if last != nil {
			t.last.add(last)
		}
	}
	t.results <- result{left: w}
}

// makeOrEnd makes a run. If user code ends the goroutine, as t.Fatal does, makeOrEnd reports the
// run, and the worker continues in another goroutine.
func (w *worker) makeOrEnd(ctx context.Context, runner *scenarios.Runner, j job) result {
	c, index := &w.team.config, j.index
	k, seed := w.team.at(index)
	if name := c.Scenarios[k]; selectorOf(c.Catalogue, name) != nil { // their code runs in another process
		return (&testRuns{ctx: ctx, worker: w, runner: runner, index: index, scenario: name, seed: seed}).make(j)
	}
	returned := false
	defer func() {
		if returned || !w.run.CompareAndSwap(index+1, 0) {
			return
		}
		w.team.results <- result{index: index, err: &RunError{Scenario: c.Scenarios[k], Seed: seed, Err: errEnded}}
		w.team.slots.give(1)
		go w.work(ctx)
	}()
	res, err := w.make(ctx, runner, index)
	returned = true
	return result{index: index, result: res, err: err}
}

func (w *worker) make(ctx context.Context, runner *scenarios.Runner, index uint64) (*scenarios.Result, *RunError) {
	c := &w.team.config
	k, seed := w.team.at(index)
	name, run := c.Scenarios[k], w.team.runAt(index)
	res, err := protect(func() (*scenarios.Result, error) {
		made, err := Case(c.Catalogue, name, seed, run.Options(c.options(name)))
		if err != nil {
			return nil, &caseError{err}
		}
		// A case that is kept gets its remarks from its second run.
		o := scenarios.RunOptions{Stop: stopper{worker: w, run: index + 1}, NoRemarks: !c.Known.ReadsDetails()}
		o.Expected, o.TracesLosses = knownIn{w.team, run}, c.Known.hasSymptoms(name, w.team.today)
		res, err := runner.Run(made, o)
		if err != nil || !w.team.endedAtKnown(name, res) {
			return res, err
		}
		// Only the end of the run has shown that its first violation is known, such as one in the history.
		made.Options.Run.EarlyEnd = false
		w.since.Store(int64(w.team.awake.at(time.Now())))
		return runner.Run(made, o)
	})
	dropped := cmp.Or(ctx.Err(), w.team.interrupted()) != nil && w.late.Load() != index+1
	if err == nil && ctx.Err() != nil && isCutShort(res) { // a resumed campaign must make the experiments
		err, dropped = &sim.StoppedError{Steps: res.Steps, At: res.Virtual, Where: "the experiments with its failure", Recorded: res.Recorded}, true
	}
	if stopped, ok := errors.AsType[*sim.StoppedError](err); ok && !dropped {
		err = hangOf(stopped, c.Hang)
	}
	if err != nil {
		return nil, &RunError{Scenario: name, Seed: seed, Err: err}
	}
	return res, nil
}

// grace is how long a run may continue after it was asked to stop. A run checks this every thousand
// steps. If it hangs in a single event, it never checks.
func (c *Config) grace() time.Duration { return min(max(c.Hang, 100*time.Millisecond), longestGrace) }

const longestGrace = 2 * time.Second

// hangs asks the current run to stop if it takes too long. If the run does not stop in time, hangs
// abandons the worker and returns gone = true with the index of the run.
func (w *worker) hangs(now time.Duration) (index uint64, gone bool) {
	c := &w.team.config
	run := w.run.Load()
	if run == 0 || run == abandoned || c.Hang <= 0 {
		return 0, false
	}
	took := now - time.Duration(max(w.since.Load(), w.renewed.Load()))
	if took <= c.Hang || w.run.Load() != run {
		return 0, false
	}
	if w.late.Swap(run) != run || took <= c.Hang+c.grace() {
		return 0, false
	}
	return run - 1, w.run.CompareAndSwap(run, abandoned)
}
