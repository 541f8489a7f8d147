package campaign

// One Go test can keep all later ones from running. So a worker stops such a run, and makes another one whose case leaves
// that test out. CPU time chooses that case, but the case alone decides its run.

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/sim"
)

// testSelector is the protocol of Go tests.
type testSelector interface {
	// SelectTests lets a case run only the top-level test of only, unless that is "", and leaves out some tests or subtests.
	SelectTests(c *scenarios.Case, only string, without []string)
	// PassesIn reports whether the test of a violation has passed in another run.
	PassesIn(*scenarios.Result, checker.Violation) bool
}

func selectorOf(cat *scenarios.Catalogue, scenario string) (selector testSelector) {
	if s, err := cat.Lookup(scenario); err == nil {
		selector, _ = s.Protocol.(testSelector)
	}
	return selector
}

// testRuns makes the runs for one seed of a package. It is the scenarios.TestListener of each.
type testRuns struct {
	ctx      context.Context
	worker   *worker
	runner   *scenarios.Runner
	index    uint64
	scenario string
	seed     uint64

	isExperiment bool // see dependence.go
	isCompared   bool // with a preview that has failed

	attempt
}

// attempt is the state of the current run.
type attempt struct {
	limit      time.Duration        // of the CPU time during one test; 0 for no limit
	used       func() time.Duration // returns the CPU time of the run, or its real time if the protocol does not tell
	usedAtStop time.Duration
	isProbe    bool          // its failures do not count
	without    string        // see Run
	running    []runningTest // the oldest is first
	begun      []string      // the top-level tests
	stopped    time.Time     // zero unless a limit has stopped the run
	hangs      bool          // that limit is Config.Hang
}

type runningTest struct {
	name       string
	since      time.Time
	usedBefore time.Duration
}

// make returns the result of the seed, or its preview.
func (r *testRuns) make(j job) result {
	t, last, limit := r.worker.team, j.last, j.limit
	r.isCompared = last != nil && len(last.violations) > 0
	var heavy []string
	if last == nil && t.putsLast(r.index) {
		heavy, limit = t.heavyIn(r.scenario)
	}
	made, wasStopped := r.run("", heavy, limit), false
	if j.limit > 0 {
		isStopped := !r.stopped.IsZero() && !r.hangs
		t.last.settle(j, r.scenario, r.used(), isStopped)
		if isStopped {
			return result{waitsAgain: true}
		}
	}
	for !r.stopped.IsZero() && !r.hangs {
		stoppedIn, suspects := r.running, r.suspects(heavy, limit)
		if len(suspects) == 0 { // the program does not obey -test.skip
			return result{index: r.index, isPreview: true, needsWhole: true}
		}
		mayBeAll := len(t.config.Scenarios) == 1 && len(r.begun) == 1 && len(heavy) == 0
		culprits := r.slowAlone(suspects, heavy, limit)
		if len(culprits) > 0 && mayBeAll {
			isAll := r.leavesNothing(culprits) // it makes a run
			if isAll {
				culprits = nil
			}
		}
		if len(culprits) > 0 {
			wasStopped = true
			heavy = t.addHeavy(r.scenario, culprits)
			stoppedIn = nil
		}
		r.isProbe = false
		for _, test := range stoppedIn {
			t.last.limits.Store(testOf{scenario: r.scenario, name: test.name}, raisedLimit*r.limitOf(test, limit))
		}
		made = r.run("", heavy, limit)
	}
	switch {
	case made.err.stopped() != nil:
	case len(heavy) > 0:
		made.isPreview, made.needsWhole, made.used = true, wasStopped || made.result == nil, r.used()
		made.err = nil // the whole run will have it
	case r.hangs && made.err != nil:
		made.rest = r.afterHang()
	case last != nil:
		made.dependent = r.dependentIn(last, made)
	}
	return made
}

// afterHang runs the tests that a hang has cut off. It returns nil if it finds no such tests.
func (r *testRuns) afterHang() *result {
	var without []string
	var made result
	for r.hangs {
		begun := r.begun
		hang := r.worker.team.config.Hang
		suspects := r.suspects(without, hang)
		culprits := r.slowAlone(suspects, without, hang)
		if len(culprits) == 0 { // the later tests can run only without them
			culprits = suspects
		}
		if len(culprits) == 0 { // many tests have shared the time
			culprits = except(begun, without...)
		}
		if len(culprits) == 0 {
			return nil
		}
		without = append(without, culprits...)
		made = r.run("", without, 0)
	}
	if made.result == nil || made.result.Evidence.Tests.Sum() == 0 {
		return nil
	}
	return &made
}

// leavesNothing reports whether a run has no tests but these. It stops soon after another one has begun.
func (r *testRuns) leavesNothing(tests []string) bool {
	r.isExperiment = true
	defer func() { r.isExperiment = false }()
	r.run("", tests, time.Nanosecond)
	return len(r.begun) == 0
}

// suspects returns the innermost tests that have taken much of a limit in the stopped run.
func (r *testRuns) suspects(without []string, limit time.Duration) (suspects []string) {
	for _, test := range r.running {
		isLeftOut := slices.Contains(without, test.name) // and still runs, as a spec of Ginkgo does
		took := r.usedAtStop - test.usedBefore
		if r.hangs {
			took = r.stopped.Sub(test.since)
		}
		if !isLeftOut && took >= limit/2 {
			suspects = slices.DeleteFunc(suspects, func(outer string) bool { return strings.HasPrefix(test.name, outer+"/") })
			suspects = append(suspects, test.name)
		}
	}
	return suspects
}

// slowAlone lets each of several suspects run alone, because a parallel test may only have waited for the others.
func (r *testRuns) slowAlone(suspects, without []string, limit time.Duration) (slow []string) {
	if len(suspects) < 2 {
		return suspects
	}
	for _, test := range suspects {
		r.run(test, slices.Concat(without, except(suspects, test)), limit/2)
		if !r.stopped.IsZero() {
			slow = append(slow, test)
		}
	}
	return slow
}

func except(tests []string, others ...string) []string {
	return slices.DeleteFunc(slices.Clone(tests), func(test string) bool { return slices.Contains(others, test) })
}

func (r *testRuns) run(only string, without []string, limit time.Duration) result {
	t, c := r.worker.team, &r.worker.team.config
	r.attempt = attempt{limit: limit, isProbe: only != "" || r.isExperiment, without: strings.Join(without, " ")}
	began := time.Now()
	r.used = func() time.Duration { return time.Since(began) }
	r.worker.since.Store(int64(t.awake.at(time.Now())))
	res, err := protect(func() (*scenarios.Result, error) {
		made, err := Case(c.Catalogue, r.scenario, r.seed, c.options(r.scenario))
		if err != nil {
			return nil, &caseError{err}
		}
		selectorOf(c.Catalogue, r.scenario).SelectTests(made, only, without)
		return r.runner.Run(made, scenarios.RunOptions{Stop: r, Expected: knownIn{t, Run{Scenario: r.scenario, Seed: r.seed}}})
	})
	if stopped, ok := errors.AsType[*sim.StoppedError](err); ok && r.hangs {
		err = hangOf(stopped, c.Hang)
	}
	if err != nil {
		return result{index: r.index, err: &RunError{Scenario: r.scenario, Seed: r.seed, Err: err}}
	}
	return result{index: r.index, result: res, without: r.without}
}

// Stopped implements sim.Stopper.
func (r *testRuns) Stopped() bool {
	w := r.worker
	if !r.stopped.IsZero() || w.team.stopped.Load() {
		return true
	}
	if w.late.Load() == r.index+1 { // the request may be for an earlier run of this seed
		r.hangs = w.team.awake.at(time.Now())-time.Duration(w.since.Load()) > w.team.config.Hang
	}
	if r.hangs || r.isHeavy() && r.ctx.Err() == nil {
		r.stopped, r.usedAtStop = time.Now(), r.used()
	}
	return !r.stopped.IsZero()
}

func (r *testRuns) isHeavy() bool {
	for _, test := range r.running {
		if r.limit == 0 || time.Since(test.since) <= r.limit { // that clock is cheaper, and never behind
			return false
		}
		if r.used()-test.usedBefore > r.limitOf(test, r.limit) {
			return true
		}
	}
	return false
}

// raisedLimit multiplies the limit of a test in which a run was stopped in vain. Another seed may still make it endless.
const raisedLimit = 8

func (r *testRuns) limitOf(test runningTest, usual time.Duration) time.Duration {
	if raised, ok := r.worker.team.last.limits.Load(testOf{scenario: r.scenario, name: test.name}); ok && !r.isProbe {
		return max(usual, raised.(time.Duration))
	}
	return usual
}

// IsTimeOver is called by Go tests before they run again with long delays.
func (r *testRuns) IsTimeOver() bool { return !r.isCompared && r.worker.team.hasLessTimeThan(0) }

// MeasureWith is called by Go tests at the start of a run.
func (r *testRuns) MeasureWith(used func() time.Duration) { r.used = used }

// Running implements scenarios.TestListener.
func (r *testRuns) Running(tests []string) {
	if !r.stopped.IsZero() {
		return
	}
	r.running = slices.DeleteFunc(r.running, func(old runningTest) bool { return !slices.Contains(tests, old.name) })
	for _, test := range tests {
		if slices.ContainsFunc(r.running, func(old runningTest) bool { return old.name == test }) {
			continue
		}
		r.running = append(r.running, runningTest{name: test, since: time.Now(), usedBefore: r.used()})
		if !strings.Contains(test, "/") && !slices.Contains(r.begun, test) {
			r.begun = append(r.begun, test)
		}
	}
}

// Failed implements scenarios.TestListener.
func (r *testRuns) Failed(v checker.Violation) {
	t := r.worker.team
	mayCover := func(e KnownEntry) bool { return e.holds(t.today) && (v.Mark == "" || e.Matches(r.scenario, v)) }
	if t.config.Tests != nil && !r.isProbe && !slices.ContainsFunc(t.config.Known.Entries(), mayCover) {
		if k, isNew := t.sight(r.index, r.without, partialResult(v)); isNew && t.config.Failing != nil {
			t.config.Failing(k)
		}
		t.config.Tests.Failed(Run{Scenario: r.scenario, Seed: r.seed, Without: r.without}, v)
	}
}
