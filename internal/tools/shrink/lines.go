package shrink

import (
	"cmp"
	"slices"

	"raftsim/scenarios"
	"raftsim/sim"
)

// without returns the best case without some of its overrides.
func (s *search) without(gone func(i int, d *sim.Disturbance) bool) *scenarios.Case {
	c := *s.best
	c.Overrides = make([]sim.Disturbance, 0, len(s.best.Overrides))
	for i := range s.best.Overrides {
		if d := &s.best.Overrides[i]; !gone(i, d) {
			c.Overrides = append(c.Overrides, *d)
		}
	}
	if len(c.Overrides) == len(s.best.Overrides) {
		return nil
	}
	return &c
}

// deleteKinds deletes whole kinds of disturbances, the most frequent ones first.
func (s *search) deleteKinds() {
	var counts [256]int
	for _, d := range s.best.Overrides {
		counts[d.Key.Purpose()]++
	}
	var kinds []sim.Purpose
	for p, n := range counts {
		if n > 0 && s.vocabulary.Spec(sim.Purpose(p)).Class != sim.ClassOperation {
			kinds = append(kinds, sim.Purpose(p))
		}
	}
	slices.SortStableFunc(kinds, func(a, b sim.Purpose) int { return cmp.Compare(counts[b], counts[a]) })
	// All at once first: many bugs need no fault.
	s.first(1, func(int) *scenarios.Case {
		return s.without(func(_ int, d *sim.Disturbance) bool { return !s.is(*d, sim.ClassOperation) })
	})
	for len(kinds) > 0 && !s.over() {
		at, ok := s.first(len(kinds), func(i int) *scenarios.Case {
			return s.without(func(_ int, d *sim.Disturbance) bool { return d.Key.Purpose() == kinds[i] })
		})
		if !ok {
			break
		}
		kinds = kinds[at+1:]
	}
}

// deleteLines deletes single lines: faults first, then operations, then what is left.
func (s *search) deleteLines() {
	class := func(c sim.Class) func() {
		return func() { s.thin(func(d *sim.Disturbance) bool { return s.is(*d, c) }) }
	}
	s.inTurn(class(sim.ClassFault), s.thinOperations, class(sim.ClassTiming))
	if len(s.best.Overrides) <= 64 {
		s.thin(func(*sim.Disturbance) bool { return true })
	}
}

// thin deletes as many as it can of the overrides that about picks. It begins with later terms,
// which matter less.
func (s *search) thin(about func(*sim.Disturbance) bool) {
	lines := s.keysOf(about)
	slices.SortStableFunc(lines, func(a, b sim.Key) int {
		return cmp.Or(cmp.Compare(b.Subject().Epoch, a.Subject().Epoch), cmp.Compare(b.Subject().Ordinal, a.Subject().Ordinal))
	})
	reduce(s, lines, func(gone []sim.Key) *scenarios.Case {
		set := make(map[sim.Key]bool, len(gone))
		for _, k := range gone {
			set[k] = true
		}
		return s.without(func(_ int, d *sim.Disturbance) bool { return set[d.Key] })
	})
}

// reduce takes away as many items as it can: all of them, then pieces of half of them, of a
// quarter, and so on down to one, until none can go alone (delta debugging). While the search is
// rough, it ends at pieces of a sixteenth. without makes the best case without some items.
func reduce[T any](s *search, items []T, without func(gone []T) *scenarios.Case) {
	least := 1
	if s.rough {
		least = (len(items) + 15) / 16
	}
	for size := len(items); size >= least && size > 0 && !s.over(); size = min(size, len(items)) {
		taken := false
		for begin := 0; begin < len(items) && !s.over(); {
			piece := func(i int) []T { return items[begin+i*size : min(len(items), begin+(i+1)*size)] }
			at, ok := s.first((len(items)-begin+size-1)/size, func(i int) *scenarios.Case { return without(piece(i)) })
			if !ok {
				break
			}
			taken = true
			begin += at * size
			items = slices.Delete(items, begin, min(len(items), begin+size))
		}
		if size > 1 {
			size = (size + 1) / 2
		} else if !taken {
			return
		}
	}
}
