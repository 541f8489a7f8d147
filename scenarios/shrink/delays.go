package shrink

// The searches of this file are for a system with scenarios.Description.Delays. Each deletion of a delay gives such a run
// another course, so a needless delay often seems needed. The searches therefore try random parts of a case, also with
// other seeds, and give up only after many tries in a row.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// These bound the tries in a row without success.
const (
	triesForEach = 16 // place or delay
	mostTries    = 120
	narrowTries  = 12
)

// fewestDelays is fewestDisturbances for such a system. Whole places go first, because many delays at the right one
// keep the failure frequent.
func (s *search) fewestDelays() {
	s.narrow()
	s.first(1, func(int) *scenarios.Case { return withoutKeys(s.best, s.faults()) })
	for before := -1; before != len(s.best.Overrides) && !s.over(); {
		before = len(s.best.Overrides)
		s.keepFewer(func(k sim.Key) sim.Key { return k.WithOrdinal(0) })
		s.dropUnused()
		s.keepFewer(func(k sim.Key) sim.Key { return k })
		s.dropUnused()
	}
	s.shortenDelays(s.faults())
	if keys := s.faults(); len(keys) > 1 && len(keys) <= fewDisturbances {
		for _, key := range keys {
			s.shortenDelays([]sim.Key{key})
		}
	}
}

// narrow leaves out the parts of the system that do not have the violation.
func (s *search) narrow() {
	line, ok := s.delays.Narrow(s.violation)
	if !ok || slices.ContainsFunc(s.best.Overrides, func(d sim.Disturbance) bool { return d.Key == line.Key }) {
		return
	}
	from := s.best
	if _, ok := s.first(narrowTries, func(i int) *scenarios.Case { return s.withSeed(with(from, line), uint64(i)) }); !ok {
		return
	}
	// The delays of the other tests go. Those of this one stay, because other seeds may need them.
	used := make(map[sim.Key]bool)
	for i, d := range s.best.Overrides {
		used[d.Key.WithOrdinal(0)] = used[d.Key.WithOrdinal(0)] || s.hits[i] > 0
	}
	s.keep(func(_ int, d sim.Disturbance) bool { return used[d.Key.WithOrdinal(0)] })
}

// dropUnused deletes the lines that the run has not come to.
func (s *search) dropUnused() { s.keep(func(i int, _ sim.Disturbance) bool { return s.hits[i] > 0 }) }

// keep deletes lines without an effect from the best case, so it needs no run.
func (s *search) keep(wanted func(int, sim.Disturbance) bool) {
	c, t := *s.best, trial{steps: s.reach}
	c.Overrides = nil
	for i, d := range s.best.Overrides {
		if wanted(i, d) {
			c.Overrides, t.hits = append(c.Overrides, d), append(t.hits, s.hits[i])
		}
	}
	if len(c.Overrides) < len(s.best.Overrides) {
		s.take(&c, t)
	}
}

// keepFewer tries random parts of the groups of delays, until none shows the bug any more.
func (s *search) keepFewer(groupOf func(sim.Key) sim.Key) {
	for found := true; found && !s.over(); {
		from, groups := s.best, make(map[sim.Key]bool)
		for _, key := range s.faults() {
			groups[groupOf(key)] = true
		}
		if len(groups) < 2 {
			return
		}
		sorted, words := slices.SortedFunc(maps.Keys(groups), sim.Key.Compare), sim.KnobWords(s.runs, "shrink.delays")
		tried := make(map[string]bool)
		_, found = s.first(min(triesForEach*len(groups), mostTries), func(try int) *scenarios.Case {
			stay := somePart(sorted, &words)
			c := *from
			c.Overrides = slices.DeleteFunc(slices.Clone(from.Overrides), func(d sim.Disturbance) bool {
				return s.is(d, sim.ClassFault) && !stay[groupOf(d.Key)]
			})
			if part := fmt.Sprint(stay); !tried[part] && try%3 != 2 {
				tried[part] = true
				return &c
			}
			s.lengthen(&c, int64(1)<<words.Below(4))
			return s.withSeed(&c, words.Next())
		})
	}
}

// somePart draws which groups stay: at least one, and not all. Most parts are halves, and some are much smaller or larger.
func somePart(groups []sim.Key, words *sim.Words) map[sim.Key]bool {
	n := uint64(len(groups))
	size := [...]uint64{n / 2, n / 2, n / 2, n / 8, 1, n * 3 / 4}[words.Below(6)]
	size = min(max(size, 1), n-1)
	stay := make(map[sim.Key]bool, size)
	if words.Below(2) == 0 { // neighbours, such as the passages of a place in a row
		for first, i := words.Below(n), uint64(0); i < size; i++ {
			stay[groups[(first+i)%n]] = true
		}
	}
	for uint64(len(stay)) < size {
		stay[groups[words.Below(n)]] = true
	}
	return stay
}

// lengthen multiplies the delays of a case, as far as the longest one allows.
func (s *search) lengthen(c *scenarios.Case, factor int64) {
	for _, d := range c.Overrides {
		factor = min(factor, int64(s.delays.Longest)/max(d.Value.For, 1))
	}
	for i := range c.Overrides {
		c.Overrides[i].Value.For *= max(factor, 1)
	}
}

// shortenDelays gives some delays the lowest round limit with which the bug shows.
func (s *search) shortenDelays(keys []sim.Key) {
	const micro, milli = time.Microsecond, time.Millisecond
	var cases []*scenarios.Case
	for _, limit := range [...]time.Duration{10 * micro, 100 * micro, 300 * micro, milli, 3 * milli, 10 * milli, 30 * milli, 100 * milli} {
		c := *s.best
		c.Overrides = slices.Clone(c.Overrides)
		for i, d := range c.Overrides {
			if _, there := slices.BinarySearchFunc(keys, d.Key, sim.Key.Compare); there {
				c.Overrides[i].Value.For = min(d.Value.For, int64(limit))
			}
		}
		if !slices.Equal(c.Overrides, s.best.Overrides) {
			cases = append(cases, &c)
		}
	}
	s.first(len(cases), func(i int) *scenarios.Case { return cases[i] })
}

// withSeed returns a case with other random numbers, unless seed is 0.
func (s *search) withSeed(c *scenarios.Case, seed uint64) *scenarios.Case {
	const seeds = 1_000_000
	if seed == 0 {
		return c
	}
	return with(c, sim.Disturbance{Key: s.delays.Seed, Value: sim.Value{N: int64(1 + seed%seeds)}})
}

// with returns a case with more lines, which replace those with their keys.
func with(from *scenarios.Case, lines ...sim.Disturbance) *scenarios.Case {
	c := *from
	c.Overrides = slices.Concat(lines, from.Overrides)
	slices.SortStableFunc(c.Overrides, func(a, b sim.Disturbance) int { return a.Key.Compare(b.Key) })
	c.Overrides = slices.CompactFunc(c.Overrides, func(a, b sim.Disturbance) bool { return a.Key == b.Key })
	return &c
}

// nearbyDelays is Nearby for such a system. A change of a function gives its places other keys, but they keep their alias.
// So a similar run has another seed, and delays at all places with the aliases of the case.
func (s *search) nearbyDelays(seen subjects) bool {
	const leastPassages, mostPassages = 32, 1000
	from, places := s.best, slices.SortedFunc(maps.Keys(seen), sim.Key.Compare)
	_, found := s.first(int(cmp.Or(s.config.Runs, mostTries)), func(try int) *scenarios.Case {
		if from.Base.Noisy {
			c := *from
			c.Base.Seed += uint64(try + 1)
			return &c
		}
		words := sim.KnobWords(uint64(try), "nearby.delays")
		var lines []sim.Disturbance
		for _, d := range from.Overrides[:min(len(from.Overrides), fewDisturbances)] {
			passages := min(2*d.Key.Subject().Ordinal+leastPassages, mostPassages)
			for _, place := range places {
				if d.Alias == 0 || seen[place] != d.Alias || place.Subject().Ordinal > 0 {
					continue
				}
				for passage := range passages {
					if words.Below(2) == 0 {
						length := min(words.Between(d.Value.For, 4*d.Value.For), max(d.Value.For, int64(s.delays.Longest)))
						lines = append(lines, sim.Disturbance{Key: place.WithOrdinal(passage), Value: sim.Value{For: length}, Alias: d.Alias})
					}
				}
			}
		}
		return s.withSeed(with(from, lines...), uint64(try))
	})
	if found {
		s.dropUnused()
	}
	return found
}
