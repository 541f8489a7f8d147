package shrink

// This file deletes the faults of a chaotic case. The run stays the same up to the first fault that goes. After that,
// the search tries to let the other faults meet the same operations as before.

import (
	"cmp"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

func (s *search) faultKeys() []sim.Key {
	return s.keysOf(func(d *sim.Disturbance) bool { return s.is(*d, sim.ClassFault) })
}

func (s *search) faultsByTime() []sim.Key {
	keys := s.faultKeys()
	slices.SortStableFunc(keys, func(a, b sim.Key) int { return cmp.Compare(s.course.struck[a], s.course.struck[b]) })
	return keys
}

func (s *search) withoutKeys(gone []sim.Key) *scenarios.Case {
	return s.without(func(_ int, d *sim.Disturbance) bool { return slices.Contains(gone, d.Key) })
}

// dropLateFaults bisects for the last fault that the bug needs. These tries are not left to chance.
func (s *search) dropLateFaults() {
	byTime := s.faultsByTime()
	for low, high := 0, len(byTime); low < high && !s.over(); {
		middle := (low + high) / 2
		if _, ok := s.first(1, func(int) *scenarios.Case { return s.withoutKeys(byTime[middle:]) }); ok {
			high = middle
		} else {
			low = middle + 1
		}
	}
}

// dropEarlyFaults keeps only the last faults, or those that last until shortly before the last one.
func (s *search) dropEarlyFaults() {
	for len(s.faultKeys()) > fewFaults && !s.over() {
		s.cutAtViolation()
		byTime := s.faultsByTime()
		if len(byTime) <= fewFaults {
			return
		}
		var pieces [][]sim.Key
		for i, count := range [...]int{1, 2, fewFaults} {
			since := s.course.struck[byTime[len(byTime)-1]].Add(-s.best.Options.Faults.Timeout * [...]time.Duration{0, 1, 4}[i])
			pieces = append(pieces, byTime[:len(byTime)-count], s.keysOf(func(d *sim.Disturbance) bool {
				return s.is(*d, sim.ClassFault) && s.course.struck[d.Key].Add(time.Duration(d.Value.For)) < since
			}))
		}
		pieces = slices.DeleteFunc(pieces, func(gone []sim.Key) bool { return len(gone) == 0 })
		if _, ok := s.first(8*len(pieces), func(i int) *scenarios.Case {
			words := sim.KnobWords(uint64(len(byTime))<<32|uint64(i), "shrink.early")
			return s.withoutFaults(pieces[i%len(pieces)], &words, i >= len(pieces))
		}); !ok {
			return
		}
	}
}

// scatterFaults deletes drawn pieces of the faults.
func (s *search) scatterFaults(tries int) {
	for !s.over() {
		if _, err := s.trace(); err != nil {
			return
		}
		byKind := s.faultKeys()
		if len(byKind) <= fewFaults {
			tries = min(tries, patience, 3*len(byKind))
		}
		if !s.scatter(tries, s.faultsByTime(), byKind, s.withoutFaults) {
			return
		}
	}
}

// withoutFaults returns the best case without some faults. It needs the course of that case.
//
// A client that a fault has held up would now begin all later operations earlier. So most candidates also lose the slow
// operations from the first of these faults to the next one that stays, or all of them. With again, the candidate
// differs in further ways: without a fault another server may lead, so the servers may swap their names.
func (s *search) withoutFaults(gone []sim.Key, words *sim.Words, again bool) *scenarios.Case {
	c, struck, margin := s.withoutKeys(gone), s.course.struck, s.best.Options.Faults.Timeout/10
	if c == nil {
		return nil
	}
	from, to := sim.Never, sim.Never
	for _, key := range gone {
		from = min(from, struck[key])
	}
	for _, key := range s.faultKeys() {
		if struck[key] > from && !slices.Contains(gone, key) {
			to = min(to, struck[key].Add(-margin))
		}
	}
	if way := words.Below(4); way > 0 && from < to && to != sim.Never {
		all := s.historyOf(s.course.asked)
		c = all.without(all.between(from, to, [...]time.Duration{margin, margin, 0}[way-1]), c)
		for i := range c.Overrides { // a fault that waits for a cue must not take an earlier one
			if d := &c.Overrides[i]; s.vocabulary.Spec(d.Key.Purpose()).Timed && struck[d.Key] >= to {
				d.Value.At = max(d.Value.At, int64(to))
			}
		}
	}
	if !again {
		return c
	}
	if words.Below(2) == 0 {
		s.nudge(c, words)
	}
	servers := upTo(c.Options.Cluster.Nodes)
	if by := words.Below(uint64(len(servers))); by > 0 && c.Options.Cluster.Spares == 0 {
		return s.renumber(c, "n", slices.Concat(servers[by:], servers[:by]))
	}
	return c
}

// between returns the operations that end after one time, begin before another one, and take at least so long.
func (h *history) between(from, to sim.Time, least time.Duration) (keys []sim.Key) {
	for _, list := range h.clients {
		for i := 1; i < len(list); i++ {
			if o, end := list[i-1], list[i].ready; end > int64(from) && o.start < int64(to) && end-o.start >= int64(least) {
				keys = append(keys, o.line.Key)
			}
		}
	}
	return keys
}
