package campaign

import (
	"errors"
	"sync/atomic"
	"time"

	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// errEnded is the error of a run whose goroutine was ended by user code.
var errEnded = errors.New("code of the application or of its model ended the goroutine of the run: it must not call t.Fatal, t.FailNow or runtime.Goexit")

// Guarded makes one run. It returns an error if the run panics or takes longer than hang (0: no
// limit).
func Guarded(cat *scenarios.Catalogue, c *scenarios.Case, o scenarios.RunOptions, hang time.Duration) (*scenarios.Result, error) {
	return GuardedBy(scenarios.NewRunner(cat), c, o, hang)
}

// GuardedBy makes one run with an existing runner. After an error the runner must not be used
// again.
func GuardedBy(r *scenarios.Runner, c *scenarios.Case, o scenarios.RunOptions, hang time.Duration) (*scenarios.Result, error) {
	_ = r.Prepare(c) // a build does not count as a hang; the run reports its error
	return guarded(c, r.Traits(c.Scenario), hang, o.Stop, func(stop sim.Stopper) (*scenarios.Result, error) {
		o.Stop = stop
		return r.Run(c, o)
	})
}

// GuardedRecord is Guarded for scenarios.Runner.Record. w may be nil.
func GuardedRecord(cat *scenarios.Catalogue, c *scenarios.Case, w *record.Writer, hang time.Duration) (*record.Record, error) {
	var rec *record.Record
	r := scenarios.NewRunner(cat)
	_ = r.Prepare(c) // as in GuardedBy
	if w == nil || !w.NoBuild {
		_, _ = cat.BuildOf(c)
	}
	_, err := guarded(c, cat.Traits(c.Scenario), hang, nil, func(stop sim.Stopper) (res *scenarios.Result, err error) {
		rec, res, err = r.Record(c, w, stop)
		return res, err
	})
	if err != nil {
		return nil, err
	}
	return rec, nil
}

func guarded(c *scenarios.Case, traits scenarios.Traits, hang time.Duration, stop sim.Stopper,
	run func(sim.Stopper) (*scenarios.Result, error)) (*scenarios.Result, error) {
	late := &overdue{other: stop}
	var since, grace time.Duration
	if traits.ExplainsHangs {
		grace = longestGrace
	}
	type answer struct {
		res *scenarios.Result
		err error
	}
	answers, names := make(chan answer, 1), make(chan string, 1)
	go func() {
		a := answer{err: errEnded}
		defer func() { answers <- a }()
		names <- goroutineName()
		a.res, a.err = protect(func() (*scenarios.Result, error) { return run(late) })
	}()
	var ticks <-chan time.Time
	var clock *awake
	if hang > 0 {
		every := max(min(hang/32, time.Second), time.Millisecond)
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		ticks, clock = ticker.C, newAwake(time.Now(), every)
	}
	for {
		select {
		case a := <-answers:
			if stopped, ok := errors.AsType[*sim.StoppedError](a.err); ok && late.asked.Load() {
				a.err = hangOf(stopped, hang)
			}
			if a.err != nil {
				return nil, &RunError{Scenario: c.Scenario, Seed: c.Seed, Err: a.err}
			}
			return a.res, nil
		case now := <-ticks:
			clock.tick(now)
			if late.renewed.Swap(false) {
				since = clock.at(now)
			}
			late.asked.Store(grace > 0 && clock.at(now)-since >= hang)
			if clock.at(now)-since-grace >= hang {
				return nil, &RunError{Scenario: c.Scenario, Seed: c.Seed, Err: &HangError{After: hang, Where: placeOf(<-names)}}
			}
		}
	}
}

// overdue stops a run of Go tests at the limit of real time. Only the run itself can say where its process is. It implements
// sim.RenewedStopper.
type overdue struct {
	asked, renewed atomic.Bool
	other          sim.Stopper // may be nil
}

func (o *overdue) Stopped() bool { return o.asked.Load() || o.other != nil && o.other.Stopped() }

func (o *overdue) Renew() { o.renewed.Store(true) }
