package experiments

// This file tells whether a failure needs a stopped or wrong clock, as that of a correct lease does. A trial repeats the run with
// true clocks: a suspended machine is only paused, and no clock drifts or jumps. Its placebo trials
// (placebos.go) move the clocks of these faults by some milliseconds.

import (
	"fmt"
	"math"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
)

const needsClock = ` (this case does not break this rule with true clocks. If the server relies on its clocks, as a lease does, add "clock" and "suspend" to except under [faults], and leave them out of --faults)`

// ClockTrial says what a further run does with the faults of clocks.
type ClockTrial struct {
	areTrue bool
	placebo int // each such fault moves its clock by so many times placeboDelay
}

// AreTrue reports whether the faults of clocks have no effect.
func (t ClockTrial) AreTrue() bool { return t.areTrue }

// Shift returns how far each such fault moves its clock in a placebo trial.
func (t ClockTrial) Shift() time.Duration { return time.Duration(t.placebo) * placeboDelay }

// clockSearch makes the trials for one run.
type clockSearch struct {
	series
	results map[ClockTrial]tried
}

// nameByClocks renames the violations that need a wrong clock. A crash only gets the remark, because its name says which code is wrong.
func (r *Run) nameByClocks() error {
	o := r.Outcome
	if !r.HadWrongClock || !r.lacksCause() {
		return nil
	}
	var targets, sought []int
	for i, v := range o.Violations {
		switch {
		case v.MissingSync != checker.MissingSync{} || names.IsOfLocks(v.Identity()):
		case r.isSought(v, blameClocks):
			targets, sought = append(targets, i), append(sought, i)
		case r.isUnexplained(v):
			targets = append(targets, i)
		}
	}
	s := &clockSearch{series: r.newSeries("trying true clocks", mostPlaceboTrials+1, math.MaxInt64), results: map[ClockTrial]tried{}}
	e, err := s.once(fmt.Sprint(targets, sought), func() (e experiment) {
		all := r.Date(o.Violations)
		for _, i := range targets {
			if s.needsWrongClock(all[i], slices.Contains(sought, i)) {
				e.caused = append(e.caused, i)
			}
		}
		return e
	})
	for _, i := range e.caused {
		if v := &o.Violations[i]; isCrash(*v) && !slices.Contains(sought, i) {
			remarkOnClocks(v)
		} else {
			blameClocks(v)
		}
	}
	return err
}

func blameClocks(v *checker.Violation) {
	names.RenameByClock(v)
	remarkOnClocks(v)
}

func remarkOnClocks(v *checker.Violation) {
	v.Parts.OnCase += needsClock
	v.Detail += needsClock
}

func (s *clockSearch) needsWrongClock(v Shown, isSought bool) bool {
	passesWithout := func(placebo int) bool {
		t := s.try(ClockTrial{areTrue: true, placebo: placebo})
		return t.hasVerdict && !t.has(v)
	}
	failsWith := func(placebo int) bool { return s.try(ClockTrial{placebo: placebo}).has(v) }
	if !passesWithout(0) {
		return false
	}
	return (isSought || s.run.isComparable(s.try(ClockTrial{areTrue: true}), v)) && outlastsPlacebos(passesWithout, failsWith)
}

// try makes each trial once.
func (s *clockSearch) try(t ClockTrial) tried {
	if _, isKnown := s.results[t]; !isKnown {
		s.results[t] = s.repeat(Change{Clocks: t})
	}
	return s.results[t]
}
