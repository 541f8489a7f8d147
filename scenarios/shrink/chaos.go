package shrink

// In a chaotic system each deletion changes all that follows it. A candidate that has all that the bug needs may
// show it only one time in ten, so one failed try says little. Delta debugging would go on to smaller pieces, which
// gain less and pass no more often. The search of this file stays with large pieces, and draws others.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// A search at random ends after so many candidates in a row that do not show the bug. It has more patience while
// the case has more than fewFaults.
const (
	patience     = 16
	longPatience = 96
	fewFaults    = 5
	// fewLines is the most operations that the search tries one by one. Other lines may be four times as many.
	fewLines = 32
)

// fewestInChaos is fewestDisturbances for a system with scenarios.Description.Chaotic. Faults go first, because
// the load of the clients makes a bug more likely. The search looks for no other runs: a rare bug is not in them.
func (s *search) fewestInChaos() {
	for round := 0; round < maxRounds && !s.over(); round++ {
		before := s.best
		s.cutAtViolation()
		if round == 0 {
			s.dropLateFaults()
			s.shorterWindow()
			s.dropEarlyFaults()
			s.scatterFaults(patience)
			s.deleteKinds()
		}
		s.scatterFaults(longPatience)
		s.scatterOperations()
		s.cutAtViolation()
		s.calmOptions()
		s.fewerProcesses()
		s.thinFew(sim.ClassFault)
		s.thinFew(sim.ClassSetting, sim.ClassTiming)
		if s.size(s.best).Operations <= fewLines {
			s.thinOperations()
		}
		if !s.simpler(s.best, before) && s.size(s.best).parts() <= fewDisturbances {
			s.cutTail()
			s.advance()
			s.simplifyValues()
		}
		if !s.simpler(s.best, before) {
			s.best = before
			return
		}
	}
}

// opens reports whether the seed file of a case would open. Real clients differ, so one may not be able to take the
// operations of another. Beside a run of real servers, this check costs nothing.
func (s *search) opens(c *scenarios.Case) bool {
	text, err := s.config.Catalogue.FormatSeedFile(&scenarios.SeedFile{Case: c, Expect: scenarios.Expect{Verdict: scenarios.Unstated}})
	if err == nil {
		_, err = s.config.Catalogue.ParseSeedFile("", text)
	}
	return err == nil
}

// thinFew deletes lines of some classes: down to single ones if there are few, and otherwise large pieces.
func (s *search) thinFew(classes ...sim.Class) {
	about := func(d *sim.Disturbance) bool { return slices.Contains(classes, s.vocabulary.Class(*d)) }
	s.rough = len(s.keysOf(about)) > 4*fewLines
	s.thin(about)
	s.rough = false
}

func (s *search) keysOf(about func(*sim.Disturbance) bool) (keys []sim.Key) {
	for i := range s.best.Overrides {
		if d := &s.best.Overrides[i]; about(d) {
			keys = append(keys, d.Key)
		}
	}
	return keys
}

// course is when things happened in a run.
type course struct {
	vocabulary *sim.Vocabulary
	asked      times
	struck     times      // the faults
	steps      []sim.Time // of each step
}

// Step implements sim.Tracer.
func (c *course) Step(_ uint64, ev sim.Event, _ []byte, _ uint64) { c.steps = append(c.steps, ev.At) }

// Disturbed implements sim.DisturbanceTracer.
func (c *course) Disturbed(at sim.Time, line []byte) {
	if d, err := c.vocabulary.ParseLine(string(line)); err == nil {
		c.struck[d.Key] = at
	}
}

// trace makes the run of the best case for its course.
func (s *search) trace() (*scenarios.Result, error) {
	s.course = course{vocabulary: s.vocabulary, asked: make(times), struck: make(times)}
	return s.runners[0].Run(s.best, scenarios.RunOptions{Until: s.until, Subjects: s.course.asked, Tracer: &s.course, Stop: stopper{s.ctx}})
}

// cutAtViolation ends the faults just after the step of the violation, and deletes the lines that have had no
// effect until then. The run stays the same up to there.
func (s *search) cutAtViolation() {
	res, err := s.trace()
	if err != nil || s.find(res) < 0 {
		return
	}
	whole := s.best.Options.Run.Window
	if step := res.Violations[s.find(res)].Step; step < uint64(len(s.course.steps)) {
		const unit = 100 * time.Millisecond
		if window := time.Duration(s.course.steps[step]).Truncate(unit) + unit; window < whole && s.tryWindow(window) {
			return
		}
	}
	s.tryWindow(whole)
}

// tryWindow tries the best case with a window, and only with the lines that had an effect in it.
func (s *search) tryWindow(window time.Duration) bool {
	c := s.without(func(_ int, d *sim.Disturbance) bool {
		if s.is(*d, sim.ClassFault) {
			at, struck := s.course.struck[d.Key]
			return !struck || at >= sim.Time(window)
		}
		at, asked := s.course.asked[d.Key]
		return !asked || s.is(*d, sim.ClassOperation) && at.Add(time.Duration(d.Value.For)) >= sim.Time(window)
	})
	if c == nil && window == s.best.Options.Run.Window {
		return false
	}
	shorter := *cmp.Or(c, s.best)
	shorter.Options.Run.Window = window
	_, ok := s.first(1, func(int) *scenarios.Case { return &shorter })
	return ok
}

// shorterWindow bisects the window. The damage is often done long before a judge can see it.
func (s *search) shorterWindow() {
	low := time.Duration(0)
	for range 4 {
		if middle := ((low + s.best.Options.Run.Window) / 2).Round(10 * time.Millisecond); middle <= low {
			return
		} else if !s.tryWindow(middle) {
			low = middle
		}
	}
}

// scatterOperations deletes drawn pieces of the operations.
func (s *search) scatterOperations() {
	all := s.operations()
	for !s.over() {
		byClient := s.keysOf(func(d *sim.Disturbance) bool { return s.is(*d, sim.ClassOperation) })
		byTime := slices.DeleteFunc(slices.Clone(all.keys), func(k sim.Key) bool { return !slices.Contains(byClient, k) })
		if len(byTime) <= fewOperations || !s.scatter(patience, byTime, byClient, func(gone []sim.Key, words *sim.Words, again bool) *scenarios.Case {
			if again {
				return s.nudge(all.without(gone, s.best), words)
			}
			return all.without(gone, s.best)
		}) {
			return
		}
	}
}

// scatter tries to delete one piece of some lines, which it has in two orders. It reports whether it did. For a
// piece that it has tried before, again is true.
func (s *search) scatter(tries int, byTime, byKey []sim.Key, without func(gone []sim.Key, words *sim.Words, again bool) *scenarios.Case) bool {
	if len(byTime) == 0 {
		return false
	}
	tried := make(map[string]bool)
	_, ok := s.first(tries, func(i int) *scenarios.Case {
		words := sim.KnobWords(uint64(len(s.best.Overrides))<<32|uint64(i), "shrink.scatter")
		lines := slices.Clone([...][]sim.Key{byTime, byKey, byTime, byTime}[i%4])
		for k := len(lines) - 1; k > 0 && i%4 == 3; k-- {
			other := words.Below(uint64(k + 1))
			lines[k], lines[other] = lines[other], lines[k]
		}
		size := max(1, len(lines)/[...]int{2, 3, 4, 3, 6, 2, 12}[i%7])
		begin := int(words.Below(uint64(len(lines))))
		gone := slices.Concat(lines[begin:], lines[:begin])[:size]
		slices.SortFunc(gone, sim.Key.Compare)
		name := fmt.Sprint(gone)
		again := tried[name]
		tried[name] = true
		return without(gone, &words, again)
	})
	return ok
}

// nudge moves one timed fault of a candidate by up to a tenth of a second. In half of the tries that is the last
// one, which most often has to meet something.
func (s *search) nudge(c *scenarios.Case, words *sim.Words) *scenarios.Case {
	var timed []*sim.Disturbance
	for i := range c.Overrides {
		if d := &c.Overrides[i]; s.vocabulary.Spec(d.Key.Purpose()).Timed {
			timed = append(timed, d)
		}
	}
	if len(timed) == 0 {
		return c
	}
	d := timed[words.Below(uint64(len(timed)))]
	if words.Below(2) == 0 {
		d = slices.MaxFunc(timed, func(a, b *sim.Disturbance) int { return cmp.Compare(s.course.struck[a.Key], s.course.struck[b.Key]) })
	}
	most := int64(100*time.Millisecond) >> words.Below(12)
	d.Value.At = max(0, d.Value.At+words.Between(0, 2*most)-most)
	return c
}
