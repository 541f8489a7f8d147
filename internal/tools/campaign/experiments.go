package campaign

// The experiment for a missing sync is a part of its run, and can take a hundred times as long. So its worker first saves
// the failure. It then hands its seeds to a new worker, and takes turns with the others after each trial.

import (
	"context"
	"fmt"
	"math"
	"runtime/metrics"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
)

// LimitFor returns the limit of the experiments with a failing run. There is none if they can decide whether it is known.
func (k *Known) LimitFor(scenario string, res *scenarios.Result, usual further.Limit) further.Limit {
	accepted, now := *res, time.Now()
	k.Accept(scenario, &accepted, now)
	needsTrials := func(e KnownEntry) bool {
		isOfCauses := names.IsAbout(e.Rule, names.RuleMissingSync) || names.IsAbout(e.Rule, names.RuleRace)
		return e.holds(now) && (e.Scenario == "" || e.Scenario == scenario) && (isOfCauses || names.NeedsClock(e.Finding) || e.Detail != "")
	}
	if accepted.Verdict != scenarios.Violation || slices.ContainsFunc(k.Entries(), needsTrials) {
		return further.All
	}
	return usual
}

func aboutSeed(scenario string, seed uint64) string {
	return fmt.Sprintf("%s seed %s", scenario, scenarios.FormatSeed(seed))
}

// beginWork is called before the experiments with a run.
func (c *Config) beginWork(ctx context.Context, made *scenarios.Case, res *scenarios.Result) *further.Work {
	return c.owner.Begin(ctx, aboutSeed(made.Scenario, made.Seed), c.Known.LimitFor(made.Scenario, res, c.Experiments))
}

// seedTrials is the contract.Trials of the run of a seed.
type seedTrials struct {
	*further.Work
	worker *worker
}

// beginTrials is the scenarios.Supervisor of the runs of a worker.
func (w *worker) beginTrials(ctx context.Context, index uint64, made *scenarios.Case, res *scenarios.Result) contract.Trials {
	t, c := w.team, &w.team.config
	c.Known.Accept(made.Scenario, res, t.today)
	if res.Verdict == scenarios.Violation {
		for i := range res.Violations {
			res.Violations[i].Parts.IsCutShort = true
		}
		if k, isNew := t.sight(index, "", res); isNew && c.Failing != nil {
			c.Failing(k)
		}
	}
	trials := &seedTrials{worker: w, Work: c.beginWork(ctx, made, res)}
	trials.Wait = trials.takeTurn
	return trials
}

// Next implements contract.Trials.
func (s *seedTrials) Next(doing string, most int) bool {
	goesOn := s.Work.Next(doing, most)
	s.worker.lacksTrial = s.worker.lacksTrial || !goesOn
	return goesOn
}

// takeTurn gives the core to the runs that wait for one.
func (s *seedTrials) takeTurn() {
	w, t := s.worker, s.worker.team
	if w.late.Load() == w.index+1 { // the trial stops at once, and the collector may have given the core away
		return
	}
	took := t.awake.at(time.Now()) - time.Duration(w.since.Load())
	w.renewed.Store(math.MaxInt64) // to wait is not to hang
	t.slots.give(1)
	if !w.hasSeat.Load() {
		if waiting := int(t.experiments.Add(1)); !w.isReplaced && t.hasRoomForWorker(waiting, took, liveHeap()) {
			w.isReplaced = true
			t.results <- result{wantsWorker: true}
		}
		t.seats.take(1)
		w.hasSeat.Store(true)
	}
	t.slots.take(1)
	stopper{worker: w}.Renew()
}

// End implements contract.Trials.
func (s *seedTrials) End() {
	s.Work.End()
	s.worker.leaveSeat()
}

// leaveSeat lets the next experiment begin. The collector calls it for a worker whose trial does not stop.
func (w *worker) leaveSeat() {
	hadSeat := w.hasSeat.Swap(false)
	if hadSeat {
		w.team.seats.give(1)
		w.team.experiments.Add(-1)
	}
}

// hasRoomForWorker reports whether the seeds go on while so many experiments have not ended. Each of those keeps the disks of
// its run in memory, and should end within Config.Time.
func (t *team) hasRoomForWorker(experiments int, run time.Duration, heap uint64) bool {
	const mostWaiting, usualTrials, heapOfCore = 32, 30, 160 << 20
	if len(t.config.StopAt) > 0 || experiments > t.cores+mostWaiting {
		return false
	}
	if experiments <= t.cores {
		return true
	}
	hasMemory := heap < uint64(t.cores)*heapOfCore
	return hasMemory && !t.hasLessTimeThan(time.Duration(experiments*usualTrials/t.cores)*run)
}

// liveHeap returns the bytes that the last garbage collection has kept.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// isCutShort reports whether the experiments with a run have not come to their end.
func isCutShort(res *scenarios.Result) bool {
	return slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Parts.IsCutShort })
}
