package experiments

// This file finds the hold that a failure needs. A trial repeats the run without some holds, so it equals the run up to the first of
// them. Trials first find the last round whose holds the failure needs, and then the fewest holds of that round. Both results must also
// hold in placebo trials (placebos.go), which begin that round some milliseconds later.

import (
	"slices"
	"strconv"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/holds"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// mostHoldTrials bounds the experiment with one run.
const mostHoldTrials = 18 + mostPlaceboTrials

// HoldTrial says which holds a further run has. All its methods take nil for the run itself.
type HoldTrial struct {
	round   uint32    // the earlier rounds have all their holds, and the later ones have none
	kept    []sim.Key // of that round
	placebo int
	until   sim.Time // it ends then
}

// Drops reports whether the trial lacks a hold.
func (t *HoldTrial) Drops(h nemesis.Hold) bool {
	return t != nil && nemesis.RoundOf(h.Line.Key) >= t.round && !slices.Contains(t.kept, h.Line.Key)
}

// DelayOf returns how much later a round begins.
func (t *HoldTrial) DelayOf(round uint32) time.Duration {
	if t == nil || round != t.round {
		return 0
	}
	return time.Duration(t.placebo) * placeboDelay
}

// holdSearch makes the trials for one violation.
type holdSearch struct {
	series
	target   Shown
	isSought bool // see Run.isSought
}

// NameRace adds the race to the violations that need a hold. One run seldom has two races, so only its first violation gets trials.
func (r *Run) NameRace() error {
	o := r.Outcome
	mayBeRace := func(found Shown) bool {
		hasCause := found.MissingSync != checker.MissingSync{} || names.NeedsClock(found.Identity())
		return !hasCause && r.heldBefore(found) != nil
	}
	all := r.Date(o.Violations)
	first := slices.IndexFunc(all, mayBeRace)
	if first < 0 || !r.lacksCause() {
		return nil
	}
	isSought := slices.ContainsFunc(all[first:], r.hasSoughtRace)
	mayGetName := func(v Shown) bool {
		return mayBeRace(v) && !names.NamesCode(v.Violation) && r.isUnexplained(v.Violation)
	}
	if !isSought && !r.isUnexplained(all[first].Violation) && !slices.ContainsFunc(all, mayGetName) {
		return nil
	}
	s := &holdSearch{series: r.newSeries("looking for a race", mostHoldTrials, trialSteps), target: all[first], isSought: isSought}
	s.config.Expected = nil
	e, err := s.once(strconv.FormatBool(isSought), func() (e experiment) {
		e.race, e.caused = s.find(all)
		return e
	})
	for _, i := range e.caused {
		if v := &o.Violations[i]; !r.followsCrash(*v) || r.isSought(*v, blameRace(e.race)) {
			names.SetRace(v, e.race)
		}
	}
	return err
}

func (r *Run) hasSoughtRace(v Shown) bool {
	return slices.ContainsFunc(r.heldBefore(v), func(held *holds.Goroutine) bool { return r.isSought(v.Violation, blameRace(raceOf(held))) })
}

func blameRace(race checker.Race) blame { return func(v *checker.Violation) { names.SetRace(v, race) } }

// heldBefore returns the first goroutine of each hold before a violation.
func (r *Run) heldBefore(v Shown) (all []*holds.Goroutine) {
	for _, held := range r.Held {
		isFirst := !slices.ContainsFunc(all, func(other *holds.Goroutine) bool { return other.Hold.Line.Key == held.Hold.Line.Key })
		if isFirst && (held.Since <= v.at || v.until == sim.Never) {
			all = append(all, held)
		}
	}
	return all
}

// find returns the race, and the positions of the violations that go away without it.
func (s *holdSearch) find(all []Shown) (race checker.Race, caused []int) {
	held := s.run.heldBefore(s.target)
	var without tried
	var suspects []*holds.Goroutine
	for len(held) > 0 && (suspects == nil || s.fails(without)) {
		round := nemesis.RoundOf(held[len(held)-1].Hold.Line.Key)
		from := slices.IndexFunc(held, func(h *holds.Goroutine) bool { return nemesis.RoundOf(h.Hold.Line.Key) == round })
		held, suspects = held[:from], held[from:]
		without = s.try(suspects[0], nil, 0)
	}
	if !without.hasVerdict || s.fails(without) {
		return race, nil
	}
	if !s.isSought && !s.run.isComparable(without, s.target) {
		return race, nil
	}
	needed := s.fewest(suspects)
	if !s.isNoChance(needed) {
		return race, nil
	}
	if slices.ContainsFunc(all, func(v Shown) bool { return v.at > s.target.until }) {
		s.target.until = sim.Never
		without = s.try(needed[0], nil, 0)
	}
	for i, v := range all {
		mayFollow := v.at >= needed[0].Since && v.Rule != exits.RuleNoExit
		goesAway := mayFollow && without.hasVerdict && !without.has(v) && v.MissingSync == checker.MissingSync{}
		if goesAway || v.Violation == s.target.Violation {
			caused = append(caused, i)
		}
	}
	return raceOf(needed...), caused
}

// fewest returns holds with which the run fails. It tries each alone, and then drops one after the other.
func (s *holdSearch) fewest(suspects []*holds.Goroutine) []*holds.Goroutine {
	if len(suspects) == 1 {
		return suspects
	}
	for i, held := range suspects {
		if s.fails(s.try(held, suspects[i:i+1], 0)) {
			return suspects[i : i+1]
		}
	}
	for i := len(suspects) - 1; i >= 0 && len(suspects) > 2; i-- {
		rest := slices.Delete(slices.Clone(suspects), i, i+1)
		if s.fails(s.try(rest[0], rest, 0)) {
			suspects = rest
		}
	}
	return suspects
}

func (s *holdSearch) isNoChance(needed []*holds.Goroutine) bool {
	passesWithout := func(placebo int) bool {
		t := s.try(needed[0], nil, placebo)
		return t.hasVerdict && !s.fails(t)
	}
	return outlastsPlacebos(passesWithout, func(placebo int) bool { return s.fails(s.try(needed[0], needed, placebo)) })
}

// fails reports whether a trial has the violation. A further run does not look for hangs, but it sees the kill that each begins with.
func (s *holdSearch) fails(t tried) bool {
	if s.target.Rule == exits.RuleNoExit {
		return t.outlasted.Has(sim.ProcID(s.target.Node))
	}
	return t.has(s.target)
}

// try makes a trial that keeps only some holds of the round of a goroutine.
func (s *holdSearch) try(ofRound *holds.Goroutine, kept []*holds.Goroutine, placebo int) tried {
	t := &HoldTrial{round: nemesis.RoundOf(ofRound.Hold.Line.Key), placebo: placebo, until: s.target.until}
	if s.target.Rule == exits.RuleNoExit {
		t.until = sim.Time(s.target.At).Add(s.run.Timeout)
	}
	for _, held := range kept {
		t.kept = append(t.kept, held.Hold.Line.Key)
	}
	return s.repeat(Change{Holds: t})
}

// raceOf names a race after the last of its goroutines to go on. The others have only prepared its act.
func raceOf(needed ...*holds.Goroutine) checker.Race {
	main := needed[0]
	for _, held := range needed {
		if held.Until > main.Until {
			main = held
		}
	}
	race := checker.Race{
		Node: uint64(main.Server), Function: main.Gap.Function(), Position: main.Gap.Position, Gap: main.Where(),
		Meanwhile: sim.Printable(main.Meanwhile()),
	}
	for _, held := range needed {
		if held != main {
			race.Gap += ", and another one " + held.Where()
		}
	}
	return race
}
