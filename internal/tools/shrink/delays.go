package shrink

// The searches of this file are for a system with scenarios.Description.Delays. Each deletion of a delay gives the rest of
// such a run another course, so a needless delay often seems needed. But a deletion at the end changes nothing before it. That
// finds the last delay that the failure needs, and new runs with delays only at its place mostly fail again.

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/sim"
)

// These bound the tries in a row without success.
const (
	triesForEach = 30 // delay
	mostTries    = 200
)

// asked has the keys that a run has asked about, in its order.
type asked []sim.Key

// Asked implements sim.SubjectListener.
func (a *asked) Asked(k sim.Key, _ sim.Time, _ uint64) { *a = append(*a, k) }

// fewestDelays is fewestDisturbances for such a system.
func (s *search) fewestDelays() {
	s.first(1, func(int) *scenarios.Case { return s.narrowed(s.best) })
	s.keepLaterStart()
	s.keepOneKind()
	for found := true; found && !s.over(); {
		s.cutAfterCause()
		delays, words := s.struckDelays(), sim.KnobWords(s.runs, "shrink.delays")
		if len(delays) < 2 {
			break
		}
		from := s.best
		_, found = s.first(min(triesForEach*len(delays), mostTries), func(try int) *scenarios.Case {
			if try%3 == 2 || len(delays) <= fewDisturbances && try < len(delays) {
				return s.withDelays(from, somePart(delays, try, &words))
			}
			return s.withSeed(s.narrowed(s.withDelays(from, s.fewerAnew(delays, &words))), words.Next())
		})
	}
	s.first(1, func(int) *scenarios.Case { return s.narrowed(s.best) })
	s.shortenDelays(s.faults())
	if keys := s.faults(); len(keys) > 1 && len(keys) <= fewDisturbances {
		for _, key := range keys {
			s.shortenDelays([]sim.Key{key})
		}
	}
}

// keepLaterStart tries the best case with only the delays of a further start, if its run has come to one.
func (s *search) keepLaterStart() {
	all := s.struckDelays()
	later := slices.DeleteFunc(slices.Clone(all), func(d sim.Disturbance) bool { return s.delays.IsLater == nil || !s.delays.IsLater(d.Key) })
	if len(later) > 0 && len(later) < len(all) {
		s.first(1, func(int) *scenarios.Case { return s.withDelays(s.best, later) })
	}
}

// keepOneKind tries the best case without its yields, which take no time, and then with only these.
func (s *search) keepOneKind() {
	var delays, yields []sim.Disturbance
	for _, d := range s.struckDelays() {
		if d.Value.For > 0 {
			delays = append(delays, d)
		} else {
			yields = append(yields, d)
		}
	}
	if from, kinds := s.best, [][]sim.Disturbance{delays, yields}; delays != nil && yields != nil {
		s.first(len(kinds), func(i int) *scenarios.Case { return s.withDelays(from, kinds[i]) })
	}
}

// narrowed returns a case without the parts of the system that have no part in the violation of the best one.
func (s *search) narrowed(c *scenarios.Case) *scenarios.Case {
	if line, ok := s.delays.Narrow(s.taken.violation); ok {
		return with(c, line)
	}
	return c
}

// Narrowed returns some cases with only the test of a violation, or nil if the case cannot be narrower. The first one differs in
// nothing else. But that test then begins at another time, and may lose the violation. So the others have other random numbers.
func Narrowed(delays *scenarios.Delays, c *scenarios.Case, v checker.Violation, count int) []*scenarios.Case {
	only, ok := delays.Narrow(v)
	if !ok || slices.ContainsFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key == only.Key }) {
		return nil
	}
	all := []*scenarios.Case{with(c, only)}
	for seed := 1; seed < count; seed++ {
		all = append(all, with(c, only, sim.Disturbance{Key: delays.Seed, Value: sim.Value{N: int64(seed)}}))
	}
	return all
}

// struckDelays returns the delays that the run of the best case has come to, in its order.
func (s *search) struckDelays() (all []sim.Disturbance) {
	lines := make(map[sim.Key]sim.Disturbance, len(s.best.Overrides))
	for _, d := range s.best.Overrides {
		lines[d.Key] = d
	}
	for _, key := range s.taken.asked {
		if d, there := lines[key]; there && s.is(d, sim.ClassFault) {
			all = append(all, d)
		}
	}
	return all
}

// withDelays returns a case with these delays in place of its own.
func (s *search) withDelays(from *scenarios.Case, delays []sim.Disturbance) *scenarios.Case {
	c := *from
	c.Overrides = slices.DeleteFunc(slices.Clone(from.Overrides), func(d sim.Disturbance) bool { return s.is(d, sim.ClassFault) })
	return with(&c, delays...)
}

// dropUnused deletes the delays that the run has not come to. That needs no run.
func (s *search) dropUnused() {
	if c := s.withDelays(s.best, s.struckDelays()); len(c.Overrides) < len(s.best.Overrides) {
		s.take(c, s.taken)
	}
}

// cutAfterCause bisects for the fewest first delays with which the bug shows. The last ones are tried first.
func (s *search) cutAfterCause() {
	s.rough = true // a run ends soon after the step of the violation
	defer func() { s.rough = false }()
	s.dropUnused()
	delays := s.struckDelays()
	shows := func(n int) bool {
		_, ok := s.first(1, func(int) *scenarios.Case { return s.withDelays(s.best, delays[:n]) })
		return ok
	}
	if len(delays) == 0 || shows(0) {
		return
	}
	tooFew, enough := 0, len(delays)
	for step := 1; enough-tooFew > 1 && !s.over(); step *= 4 {
		if n := max(enough-step, (tooFew+enough)/2); shows(n) {
			enough = n
		} else {
			tooFew = n
		}
	}
	s.dropUnused()
}

// somePart returns fewer delays, with the last one. The first tries of a small case each leave out one.
func somePart(delays []sim.Disturbance, try int, words *sim.Words) []sim.Disturbance {
	n := len(delays)
	switch {
	case n <= fewDisturbances && try == 0:
		return delays[n-1:]
	case n <= fewDisturbances && try < n:
		return slices.Delete(slices.Clone(delays), try-1, try)
	}
	if part := somePlaces(delays, words); len(part) < n && words.Below(2) == 0 {
		return part
	}
	gone := max(1, (n-1)>>words.Below(5))
	first := int(words.Below(uint64(n - gone)))
	return slices.Delete(slices.Clone(delays), first, first+gone)
}

// somePlaces returns the last delay, and the others at a half, three quarters or seven eighths of the places.
func somePlaces(delays []sim.Disturbance, words *sim.Words) []sim.Disturbance {
	seed, odds, last := words.Next(), uint64(2)<<words.Below(3), delays[len(delays)-1]
	return slices.DeleteFunc(slices.Clone(delays), func(d sim.Disturbance) bool {
		place := sim.KeyedWords(seed, d.Key.WithOrdinal(0))
		return place.Below(odds) == 0 && d.Key != last.Key
	})
}

// fewerAnew draws fewer delays at the places of the last ones, or at some of all places.
func (s *search) fewerAnew(delays []sim.Disturbance, words *sim.Words) (all []sim.Disturbance) {
	const mostOfAModel, lastPowers = 64, 7
	n := len(delays)
	models := delays[n-min(n, 1<<words.Below(lastPowers)):]
	if words.Below(2) == 0 {
		models = somePlaces(delays, words)
	}
	for range max(1, min(n-1, mostOfAModel*len(models))>>words.Below(3)) {
		all = append(all, s.like(models[words.Below(uint64(len(models)))], words))
	}
	return all
}

// like draws a delay at the same place, with another passage and length.
func (s *search) like(d sim.Disturbance, words *sim.Words) sim.Disturbance {
	const morePassages, longer = 8, 4
	d.Key = d.Key.WithOrdinal(uint32(words.Below(uint64(d.Key.Subject().Ordinal)*3/2 + morePassages)))
	d.Value.For = min(words.Between(d.Value.For, longer*d.Value.For), max(d.Value.For, int64(s.delays.Longest)))
	return d
}

// shortenDelays gives some delays the lowest round limit with which the bug shows.
func (s *search) shortenDelays(keys []sim.Key) {
	const micro, milli = time.Microsecond, time.Millisecond
	var cases []*scenarios.Case
	for _, limit := range [...]time.Duration{10 * micro, 100 * micro, 300 * micro, milli, 3 * milli, 10 * milli, 30 * milli, 100 * milli, 300 * milli, time.Second} {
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
