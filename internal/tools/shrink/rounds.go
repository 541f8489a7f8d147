package shrink

// A case with held goroutines is a series of rounds. Each is one line, which its holds name by its number, and few failures need more
// than one. So the search first keeps few rounds, and then few holds.

import (
	"cmp"
	"slices"

	"raftsim/scenarios"
	"raftsim/sim"
)

const nameOfHolds = "hold-goroutine"

func (s *search) isHold(d sim.Disturbance) bool {
	return s.vocabulary.Spec(d.Key.Purpose()).Name == nameOfHolds
}

func (s *search) holds() []sim.Disturbance {
	return slices.DeleteFunc(s.pinned().Overrides, func(d sim.Disturbance) bool { return !s.isHold(d) })
}

// rounds returns the numbers of the rounds that have begun before the violation, the newest first.
func (s *search) rounds() (numbers []uint32) {
	for _, d := range s.pinned().Overrides {
		if at, _ := s.course.began(d); s.isRound(d) && at <= s.course.brokenAt() {
			numbers = append(numbers, d.Key.Subject().Ordinal)
		}
	}
	slices.SortFunc(numbers, func(a, b uint32) int { return cmp.Compare(b, a) })
	return slices.Compact(numbers)
}

// isRound also holds for the other setups of such a case, which have only a number too.
func (s *search) isRound(d sim.Disturbance) bool {
	return s.is(d, sim.ClassFault) && s.vocabulary.Spec(d.Key.Purpose()).Fields == sim.FieldOrdinal
}

// withRounds returns the best case without its other rounds.
func (s *search) withRounds(kept []uint32) *scenarios.Case {
	c := s.pinned()
	c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool {
		at := d.Key.Subject()
		return s.isRound(d) && !slices.Contains(kept, at.Ordinal) || s.isHold(d) && !slices.Contains(kept, uint32(at.Epoch))
	})
	return c
}

// fewerRounds tries the last rounds alone and together, and then the case without each round that is left.
func (s *search) fewerRounds() {
	const singles = 3
	if len(s.holds()) == 0 {
		return
	}
	if s.isRace { // its symptom depends on whether a later round overwrites the wrong value
		s.identity, s.until = "", ""
		defer func() { s.identity = s.course.violation.Identity() }()
	}
	s.cutAtViolation()
	s.tryWithout(s.keysOf(func(d *sim.Disturbance) bool { return s.is(*d, sim.ClassOperation) }))
	var tries []*scenarios.Case
	rounds := s.rounds()
	for i := range min(singles, len(rounds)) {
		tries = append(tries, s.withRounds(rounds[i:i+1]))
	}
	for count := 2; count < len(rounds); count += (count + 1) / 2 {
		tries = append(tries, s.withRounds(rounds[:count]))
	}
	if s.try(tries...) {
		s.cutAtViolation()
	}
	for _, number := range slices.Backward(s.rounds()) {
		if rest := slices.DeleteFunc(s.rounds(), func(other uint32) bool { return other == number }); len(rest) > 0 {
			s.try(s.withRounds(rest))
		}
	}
	s.fewerHolds()
}

// fewerHolds tries the case without holds, with each one alone, and then without each one.
func (s *search) fewerHolds() {
	const mostSingles = 12
	var keys []sim.Key
	for _, d := range s.holds() {
		keys = append(keys, d.Key)
	}
	slices.SortStableFunc(keys, func(a, b sim.Key) int { return cmp.Compare(b.Subject().Epoch, a.Subject().Epoch) })
	tries := []*scenarios.Case{withoutKeys(s.pinned(), keys)}
	for i := range min(len(keys), mostSingles) {
		tries = append(tries, withoutKeys(s.pinned(), slices.Delete(slices.Clone(keys), i, i+1)))
	}
	if !s.try(tries...) {
		s.deleteSingles(keys)
	}
}
