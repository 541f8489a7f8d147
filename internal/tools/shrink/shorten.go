package shrink

// In a long noisy run, a deletion changes the numbers of all later messages, so their lines strike
// others. Few candidates then show the bug, and each costs a long run. The pass of this file looks
// for a short run first. It keeps the order of the timed faults, and draws the noise anew.

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// Bounds of shorten. A run of shortRun steps is short enough. The pass gives up after shortenDraws
// in a row, or when these have taken as many steps as shortenCost runs of the best case.
const (
	shortRun     = 1500
	shortenDraws = 300
	shortenCost  = 48
)

// shortenAndDelete takes large pieces from a shorter run. That run may show the bug only by luck, and
// need most of its noise. Then the long run gets its turn, and the smaller result counts.
func (s *search) shortenAndDelete() {
	long, reach := s.best, s.reach
	s.shorten()
	s.dilute()
	shortened := s.best != long
	s.deleteRoughly()
	if shortened && s.size(s.best).parts() > hard/2 {
		s.instead(long, func() {
			s.reach = reach
			s.within(8*passSteps, s.deleteRoughly)
		})
	}
}

// shorten replaces a case that is hard to follow by smaller ones whose violation comes earlier.
func (s *search) shorten() {
	for next, found := uint64(1), true; found && s.reach > shortRun && s.size(s.best).parts() > hard/2 && !s.over(); {
		o := s.outline()
		next, found = s.drawSmallerThanBest(next, shortenDraws, shortenCost*s.reach, func(seed uint64) *scenarios.Case { return s.shortened(o, seed) })
	}
}

// drawSmallerThanBest tries the noisy cases of some seeds until one shows the bug and is smaller than the best
// case. It gives up after so many draws or steps. It returns the next seed.
func (s *search) drawSmallerThanBest(seed, draws, steps uint64, draw func(seed uint64) *scenarios.Case) (next uint64, found bool) {
	best, reach := s.best, s.reach
	end, giveUp := seed+draws, s.spent+steps
	s.unheard(func() {
		for seed < end && s.spent < giveUp {
			at, shows := 0, false
			s.within(giveUp-s.spent, func() {
				at, shows = s.first(int(end-seed), func(i int) *scenarios.Case { return draw(seed + uint64(i)) })
			})
			if !shows {
				return
			}
			seed += uint64(at) + 1
			if s.writeDown(&best.Options) {
				s.cutTail()
				if found = s.size(s.best).compare(s.size(best)) < 0; found {
					return
				}
			}
			s.best, s.reach = best, reach
		}
	})
	if found {
		s.tell()
		s.deleteKinds()
	}
	return seed, found
}

// outline is what shorten keeps of the best case.
type outline struct {
	scenarios.Case                   // with the timed faults only, in the order of their times
	timings        []sim.Disturbance // and settings
	noise          []sim.Purpose     // of the other faults
	thresholds     []string          // lower ones, as settings
}

// outline returns the outline of the best case. Its runs end well before that case breaks the rule.
func (s *search) outline() *outline {
	o := &outline{Case: *s.best}
	o.Overrides, o.ListedOperations, o.Options.Run.MaxSteps = nil, false, s.reach*3/4
	for _, d := range s.best.Overrides {
		switch p := d.Key.Purpose(); {
		case s.timed(&d):
			o.Overrides = append(o.Overrides, d)
		case s.is(d, sim.ClassFault):
			if !slices.Contains(o.noise, p) {
				o.noise = append(o.noise, p)
			}
		case !s.is(d, sim.ClassOperation):
			o.timings = append(o.timings, d)
		}
	}
	slices.SortStableFunc(o.Overrides, func(a, b sim.Disturbance) int { return cmp.Compare(a.Value.At, b.Value.At) })
	o.thresholds = slices.DeleteFunc(s.lowerNumbers(), func(setting string) bool {
		key, _, _ := strings.Cut(setting, "=")
		return key != "cluster.snapshot_entries" && key != "cluster.retain_entries"
	})
	return o
}

// shortened draws a short noisy case from an outline. Some cases also have fewer kinds of noise,
// fewer clients, fewer servers, or a lower threshold for snapshots.
func (s *search) shortened(o *outline, seed uint64) *scenarios.Case {
	w := sim.KnobWords(seed, "shrink.shorten")
	c := o.Case
	c.Base, c.Overrides = scenarios.Base{Noisy: true, Seed: seed}, slices.Clone(o.Overrides)
	loud := s.vocabulary.Purposes(sim.ClassOperation, sim.ClassTiming)
	for _, p := range o.noise {
		if w.Below(4) > 0 {
			loud = append(loud, p)
		}
	}
	c.Masks = []sim.Mask{s.quietBut(loud...)}
	if w.Below(4) == 0 { // the same options, and all faults of another seed
		c.Masks, c.Overrides = nil, nil
		c.Options.Run.Window /= time.Duration(2 + w.Below(7))
	} else {
		c.Overrides = someFaults(c.Overrides, &w)
		closeGaps(&c, min(c.Options.Run.Window/2, 8*c.Options.Cluster.ElectionTimeout)>>w.Below(6))
		if slices.ContainsFunc(c.Overrides, func(d sim.Disturbance) bool { return s.vocabulary.CheckValue(d) != nil }) {
			return nil
		}
		if w.Below(2) == 0 {
			c.Overrides = append(c.Overrides, o.timings...)
		}
		sim.SortDisturbances(c.Overrides)
	}
	const unit = 100 * time.Millisecond
	c.Options.Run.Window = min(o.Options.Run.Window, c.Options.Run.Window.Truncate(unit)+unit)
	if clients := &c.Options.Workload.Clients; *clients > 1 && w.Below(3) > 0 {
		c = *s.renumber(&c, "c", upTo(1+int(w.Below(uint64(*clients+1)/2))))
	}
	if len(o.thresholds) > 0 && w.Below(2) == 0 {
		_ = c.Options.Set(o.thresholds[w.Below(uint64(len(o.thresholds)))]) // the check of the case has the last word
	}
	if servers := c.Options.Cluster.Nodes + c.Options.Cluster.Spares; servers > 3 && w.Below(3) == 0 {
		sets := fewer(servers)
		return s.renumber(&c, "n", sets[w.Below(uint64(len(sets)))])
	}
	return &c
}

// someFaults returns all faults, the last ones, or about two of three. It changes the slice.
func someFaults(faults []sim.Disturbance, w *sim.Words) []sim.Disturbance {
	switch w.Below(3) {
	case 0:
		return faults[w.Below(uint64(len(faults))+1):]
	case 1:
		return slices.DeleteFunc(faults, func(sim.Disturbance) bool { return w.Below(3) == 0 })
	}
	return faults
}

// closeGaps cuts each time in which no fault begins or ends down to longest. So the faults keep
// their order, and those that are close together keep their distance. All lines of c must be timed.
func closeGaps(c *scenarios.Case, longest time.Duration) {
	moments := []int64{0, int64(c.Options.Run.Window)}
	for _, d := range c.Overrides {
		moments = append(moments, d.Value.At, d.Value.At+d.Value.For)
	}
	slices.Sort(moments)
	moved := make([]int64, len(moments))
	for i := 1; i < len(moments); i++ {
		moved[i] = moved[i-1] + min(moments[i]-moments[i-1], max(1, int64(longest)))
	}
	move := func(at int64) int64 {
		i, _ := slices.BinarySearch(moments, at)
		return moved[i]
	}
	for i := range c.Overrides {
		v := &c.Overrides[i].Value
		v.At, v.For = move(v.At), move(v.At+v.For)-move(v.At)
	}
	c.Options.Run.Window = time.Duration(move(int64(c.Options.Run.Window)))
}
