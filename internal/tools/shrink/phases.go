package shrink

import (
	"cmp"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// A burst of bulk writes costs as much as ten usual runs. It begins a phase, which lasts until the next one. The search first tries
// a case without whole phases, because that makes each later run cheaper.

// manyWrites is the least number in the line that begins a phase.
const manyWrites = 1000

// bulkLines returns the lines of the best case with at least so many bulk writes.
func (s *search) bulkLines(least int64) []sim.Disturbance {
	bulk := s.vocabulary.Lookup("bulk")
	return slices.DeleteFunc(s.pinned().Overrides, func(d sim.Disturbance) bool {
		return bulk == nil || d.Key.Purpose() != bulk.Purpose || d.Value.N < least
	})
}

// fewerPhases tries the case without its earlier phases, without its later ones, and with few writes in the others. The bulk
// clients check their own writes, so it also tries the case without any other operation.
func (s *search) fewerPhases() {
	const lead = sim.Time(time.Millisecond) // a server is cut off just before the burst
	bursts := s.bulkLines(manyWrites)
	if len(s.bulkLines(1)) == 0 {
		return
	}
	slices.SortFunc(bursts, func(a, b sim.Disturbance) int { return cmp.Compare(a.Value.At, b.Value.At) })
	if len(bursts) > 1 {
		first, last := sim.Time(bursts[0].Value.At), sim.Time(bursts[len(bursts)-1].Value.At)
		s.try(s.cut(last-lead-sim.Time(cutUnit)), s.withoutTime(first-lead, last-lead, 0))
	}
	for _, d := range s.bulkLines(manyWrites) {
		s.try(s.withWrites(d.Key, d.Value.N/100), s.withWrites(d.Key, d.Value.N/10))
	}
	s.tryWithout(s.keysOf(func(d *sim.Disturbance) bool { return s.is(*d, sim.ClassOperation) }))
}

func (s *search) withWrites(line sim.Key, writes int64) *scenarios.Case {
	c := s.pinned()
	for i := range c.Overrides {
		if c.Overrides[i].Key == line {
			c.Overrides[i].Value.N = writes
		}
	}
	return c
}
