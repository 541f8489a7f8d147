package cluster

// This file tells whether a failure needs a stopped or wrong clock, as that of a correct lease does. A trial repeats the run with
// true clocks: a suspended machine is only paused, and no clock drifts or jumps. Its placebo trials
// (placebos.go) move the clocks of these faults by some milliseconds.

import (
	"errors"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

const needsClock = ` (this case does not break this rule with true clocks. If the server relies on its clocks, as a lease does, add "clock" and "suspend" to except under [faults], and leave them out of --faults)`

// clockTrial says what a further run does with the faults of clocks.
type clockTrial struct {
	areTrue bool
	placebo int // each such fault moves its clock by so many times placeboDelay
}

// disturbsClock is called before each fault of a clock, and reports whether that takes effect.
func (n *node) disturbsClock() bool {
	w := n.world
	w.hasWrongClock = true
	if w.clocks.placebo > 0 {
		n.clock.Step(w.stage.Kernel.Now(), int64(time.Duration(w.clocks.placebo)*placeboDelay))
	}
	return !w.clocks.areTrue
}

// steerClock sets a rate for the setup elect, also in a trial. Such a rate only chooses the winner of an election, which true
// clocks do by chance. Without it, each bug of the elections would seem to need a wrong clock.
func (n *node) steerClock(ppm int64) {
	n.world.hasWrongClock = true
	n.setClockRate(ppm)
}

func (n *node) setClockRate(ppm int64) {
	n.clock.SetRate(n.world.stage.Kernel.Now(), ppm)
	n.world.noteClocks()
	n.setAlarm()
}

// clockSearch makes the trials for one run.
type clockSearch struct {
	world      *world
	vocabulary *sim.Vocabulary
	config     contract.Config
	supervisor *supervised
	results    map[clockTrial]tried
	isCutShort bool
	err        error
}

// nameByClocks renames the violations that need a wrong clock.
func (w *world) nameByClocks(v *sim.Vocabulary, c contract.Config, o *contract.Outcome, trials *supervised) error {
	if !w.hasWrongClock || !w.looksForCauses(c) {
		return nil
	}
	s := &clockSearch{world: w, vocabulary: v, config: forFurtherRun(c), supervisor: trials, results: map[clockTrial]tried{}}
	s.config.EarlyEnd = false // another violation could end a trial
	for i := range o.Violations {
		found := &o.Violations[i]
		hasCause := found.MissingSync != checker.MissingSync{} || names.IsOfLocks(found.Identity())
		if hasCause {
			continue
		}
		if s.needsWrongClock(shown{Violation: *found}) {
			names.RenameByClock(found)
			found.Parts.OnCase += needsClock
			found.Detail += needsClock
		}
		found.Parts.IsCutShort = found.Parts.IsCutShort || s.isCutShort
	}
	return s.err
}

func (s *clockSearch) needsWrongClock(v shown) bool {
	passesWithout := func(placebo int) bool {
		t := s.try(clockTrial{areTrue: true, placebo: placebo})
		return t.hasVerdict && !t.has(v)
	}
	failsWith := func(placebo int) bool { return s.try(clockTrial{placebo: placebo}).has(v) }
	return passesWithout(0) && outlastsPlacebos(passesWithout, failsWith)
}

// try makes each trial once. Beyond the limit, or after an error, that shows nothing and has no verdict.
func (s *clockSearch) try(t clockTrial) tried {
	if result, isKnown := s.results[t]; isKnown || s.err != nil {
		return result
	}
	if !s.supervisor.next("trying true clocks", mostPlaceboTrials+1) {
		s.isCutShort = true
		return tried{}
	}
	renewLimit(s.config)
	further := s.world.changed(difference{clocks: t})
	o, err := further.Run(s.vocabulary, s.config)
	if errors.As(err, new(*sim.StoppedError)) {
		s.err = err
	}
	s.results[t] = tried{}
	if err == nil {
		s.results[t] = tried{shows: further.shownIn(o), hasVerdict: hasVerdict(o)}
	}
	return s.results[t]
}
