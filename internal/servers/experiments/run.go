// Package experiments finds what a failure of real servers needs: a missing sync, a wrong clock, a held goroutine, or an addition of
// raftsim such as bulk writes. A trial makes the run again with one [Change]. The package chooses the trials and compares their
// violations, and package cluster makes the runs.
package experiments

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/holds"
	"raftsim/internal/servers/judge"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Run is a run that has ended. The experiments rename the violations of its outcome, and add to them.
type Run struct {
	Config  contract.Config
	Outcome *contract.Outcome
	Events  *record.Writer // nil without a record
	Timeout time.Duration  // of the cluster.toml
	Cache   *Cache
	Mask    *variables.Mask

	Repeat func(contract.Config, Change) (Result, error)
	Date   func([]checker.Violation) []Shown // for the violations of this run

	PowerLosses []sim.Time
	Trace       *SyncTrial // has the calls that these have lost, which saves a trial; may be nil
	LostFiles   LostFiles
	Held        []*holds.Goroutine
	Restarts    []Restart
	TimeJumps   int
	Skipped     time.Duration // by those jumps

	HadWrongClock, HadPOSIX, HadBulkWrites bool
	EndsEarly                              bool // at its first violation
	IsOverLimit                            bool // of real time or memory
	IsDebugged                             bool

	trials contract.Trials // nil before the first question

	// These are the results of trySuspects.
	hasCause   bool
	isDeciding bool // only the whole experiments can tell whether a listed cause applies
	isCovered  bool // entries cover all its symptoms, but they need not cover a missing sync with these
}

// Change is what a trial does differently. The zero value is the run itself.
type Change struct {
	OnlyExt4 bool
	LeftOut  sim.Purpose // its lines have no effect
	Syncs    *SyncTrial
	Clocks   ClockTrial
	Holds    *HoldTrial
}

// IsOver reports whether a trial has had its time.
func (c Change) IsOver(now sim.Time) bool {
	return c.Syncs != nil && now >= c.Syncs.until || c.Holds != nil && now >= c.Holds.until
}

// Result is that of a trial.
type Result struct {
	Outcome   *contract.Outcome
	Shown     []Shown
	Outlasted faults.Side // the servers that were killed at the end of a grace time
	Restarts  []Restart
}

// Shown is a violation of a run or a trial.
type Shown struct {
	checker.Violation
	at     sim.Time
	until  sim.Time     // a trial can show it until then
	writes []judge.Span // the acknowledged ones that it names
}

// Show dates a violation. A trial has some timeouts more to show one from the time of the faults.
func Show(v checker.Violation, at sim.Time, isInFaults bool, writes []judge.Span, timeout time.Duration) Shown {
	const timeoutsOfATrial = 4
	s := Shown{Violation: v, at: at, until: sim.Never, writes: writes}
	if isInFaults && v.Property != checker.Liveness && v.Property != checker.Bound {
		s.until = at.Add(timeoutsOfATrial * timeout)
	}
	return s
}

// Explain makes all experiments but that of NameRace.
func (r *Run) Explain() error {
	for _, experiment := range []func() error{r.trySuspects, r.addCauses, r.nameByClocks, r.addRemarks, r.addHarmlessFiles} {
		if err := experiment(); err != nil {
			return err
		}
	}
	return nil
}

// End must follow the last experiment.
func (r *Run) End() {
	if r.trials != nil {
		r.trials.End()
	}
}

// looksForCauses reports whether a failing run gets experiments. The searches for smaller and similar cases follow only the symptom.
func (r *Run) looksForCauses() bool {
	isSearch := r.Config.NoCauses || r.Config.NoDigest || r.Config.Until != ""
	return !isSearch && !r.IsOverLimit && !r.IsDebugged
}

// lacksCause reports whether the experiments that name a failure are needed.
func (r *Run) lacksCause() bool { return r.looksForCauses() && !r.hasCause }

// supervisor returns the result of contract.Config.BeginTrials, or nil.
func (r *Run) supervisor() contract.Trials {
	if r.trials == nil && r.Config.BeginTrials != nil {
		r.trials = r.Config.BeginTrials(r.Outcome)
	}
	return r.trials
}

func (r *Run) leads() contract.Leads {
	if r.supervisor() == nil {
		return contract.Leads{}
	}
	return r.trials.Leads()
}

// mayTry is called before each trial.
func (r *Run) mayTry(doing string, most int, isDeciding bool) bool {
	switch {
	case r.supervisor() == nil:
		return true
	case isDeciding:
		return r.trials.Decide(doing, most)
	}
	return r.trials.Next(doing, most)
}

// ForFurtherRun returns the configuration of a run that only gives a verdict, and that has no further runs itself.
func ForFurtherRun(c contract.Config) contract.Config {
	c.Tracer, c.Events, c.Narrator, c.Subjects, c.Meter, c.Record = nil, nil, nil, nil, nil, false
	c.NoRemarks, c.NoDigest, c.BeginTrials, c.TracesLosses = true, true, nil, false
	return c
}

// Measure is called before a further run, and end after it.
func Measure(c contract.Config) (end func()) {
	if c.Stopwatch == nil {
		return func() {}
	}
	return c.Stopwatch.Trial()
}

// RenewLimit gives a further run as much real time as the first one.
func RenewLimit(c contract.Config) {
	if limit, ok := c.Bounds.Stop.(sim.RenewedStopper); ok {
		limit.Renew()
	}
}

// series makes the trials of one experiment.
type series struct {
	run        *Run
	config     contract.Config
	doing      string // for the status line
	most       int
	stepsLeft  int64
	trials     int
	isDeciding bool // see contract.Trials.Decide
	isCutShort bool // by Run.mayTry
	err        error
}

// newSeries lets no violation end a trial, because it could be another one.
func (r *Run) newSeries(doing string, most int, steps int64) series {
	c := ForFurtherRun(r.Config)
	c.EarlyEnd = false
	return series{run: r, config: c, doing: doing, most: most, stepsLeft: steps, isDeciding: r.isDeciding}
}

// tried is the result of a trial.
type tried struct {
	*SyncTrial
	shows      []Shown
	hasVerdict bool
	outlasted  faults.Side
	restarts   []Restart
}

// repeat makes a trial. Beyond the bounds, or after an error, that shows nothing and has no verdict.
func (s *series) repeat(change Change) tried {
	t := tried{SyncTrial: change.Syncs}
	if s.err != nil || s.trials >= s.most || s.stepsLeft <= 0 {
		return t
	}
	if !s.run.mayTry(s.doing, s.most, s.isDeciding) {
		s.isCutShort = true
		return t
	}
	RenewLimit(s.config)
	res, err := s.run.Repeat(s.config, change)
	s.trials++
	if errors.As(err, new(*sim.StoppedError)) {
		s.err = err
	}
	if err != nil { // such as a call that the simulator lacks, on a path that the run did not take
		return t
	}
	s.stepsLeft -= int64(res.Outcome.Steps)
	t.shows, t.hasVerdict, t.outlasted, t.restarts = res.Shown, hasVerdict(res.Outcome), res.Outlasted, res.Restarts
	return t
}

func hasVerdict(o *contract.Outcome) bool {
	return o.CutOff == "" && o.Unfinished == nil && o.Judgement.Inconclusive == 0
}

// has reports whether a trial fails in the same way. The name of a wrong response or a crash also says what power losses took, so
// it would change from trial to trial.
func (t tried) has(v Shown) bool {
	return slices.ContainsFunc(t.shows, func(o Shown) bool {
		if v.Property == checker.Crash {
			return cmp.Or(o.Bare, o.Identity()) == cmp.Or(v.Bare, v.Identity())
		}
		return o.Signature() == v.Signature() && o.Harm.AfterRestart == v.Harm.AfterRestart
	})
}
