package shrink

import (
	"slices"
	"time"

	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Bounds of drawRuns: so many runs are drawn, and so many of those that show the bug are made
// smaller.
const (
	draws     = 4000
	drawsKept = 40
)

// drawRuns looks for a quite different run that shows the bug with fewer deliveries. Deleting lines
// leads to a case of which no part can go alone, and that may be a long one. So short runs are
// drawn, with the servers and options of the best case and many disturbances.
func (s *search) drawRuns() {
	best, deliveries := s.best, s.deliveries
	templates := s.templates(10*deliveries + 200)
	seed := uint64(1)
	for kept := 0; kept < drawsKept && seed <= draws && !s.over(); kept++ {
		ok := false
		s.unheard(func() {
			s.best, s.deliveries = best, 3*deliveries+20 // many of the messages can be lost
			var at int
			if at, ok = s.first(int(draws+1-seed), func(i int) *scenarios.Case { return s.drawn(templates, seed+uint64(i)) }); !ok {
				return
			}
			seed += uint64(at) + 1
			if s.writeDown(&best.Options) {
				s.hurry()
				s.loseMessages()
			} else {
				s.deliveries = deliveries
			}
		})
		if !ok {
			break
		}
		if s.deliveries < deliveries {
			best, deliveries = s.best, s.deliveries
			templates = s.templates(10*deliveries + 200)
			s.tell()
		}
	}
	s.best, s.deliveries = best, deliveries
}

// Bounds of drawSmaller: cases with more disturbances than a reader can follow get so many steps
// and tries.
const (
	fewDisturbances = 12
	stepsDrawn      = 3000
	smallerKept     = 5
	smallerRuns     = 500 // of candidates, for each that is kept
)

// drawSmaller looks for a quite different run that needs fewer disturbances, if the best case needs
// many.
func (s *search) drawSmaller() {
	if s.size(s.best).disturbances() <= fewDisturbances {
		return
	}
	templates := s.templates(stepsDrawn)
	s.smallest(draws, func(i int) *scenarios.Case { return s.drawn(templates, uint64(i)+1) })
}

// smallest tries up to n other cases, and deletes lines of the first few that show the bug. The
// smallest one becomes the best case if it is smaller than that. The search ends at a case with at
// most three servers and no more disturbances than the best case.
func (s *search) smallest(n int, other func(i int) *scenarios.Case) {
	start, best := s.best, s.best
	size := s.size(start)
	enough := size.parts()
	s.unheard(func() {
		next := 0
		for kept := 0; kept < smallerKept && next < n && !s.over(); kept++ {
			s.best = start
			at, ok := s.first(n-next, func(i int) *scenarios.Case { return other(next + i) })
			if !ok {
				break
			}
			next += at + 1
			if !s.writeDown(&start.Options) {
				continue
			}
			s.atMost(s.affordable(smallerRuns), func() {
				s.cutTail()
				s.deleteKinds()
				s.dilute()
				s.deleteRoughly()
				s.deleteLines()
			})
			small := s.size(s.best)
			if small.compare(size) >= 0 {
				continue
			}
			if best, size = s.best, small; size.Servers <= 3 && size.parts() <= enough {
				break
			}
		}
	})
	if s.best = best; best != start {
		s.tell()
	}
}

// writeDown makes everything that happened in the run of the best case a line of it. The options
// that shape noise become those of another case.
func (s *search) writeDown(calm *scenarios.Options) bool {
	res, err := s.runners[0].Run(s.best, scenarios.RunOptions{Record: true, RecordCalm: true, Until: s.until, Similar: true, Stop: stopper{s.ctx}})
	if err != nil {
		return false
	}
	c := s.config.Catalogue.ExplicitOperations(s.best, res.Recorded)
	c.Options.Run.MaxSteps = calm.Run.MaxSteps
	n := &c.Options.Network
	n.Lost, n.Doubled, n.DoubledDelay = calm.Network.Lost, calm.Network.Doubled, calm.Network.DoubledDelay
	n.Late, n.LateMean, n.LateShape = calm.Network.Late, calm.Network.LateMean, calm.Network.LateShape
	s.ties = true
	_, ok := s.first(1, func(int) *scenarios.Case { return c })
	s.ties = false
	return ok
}

// template is a case from which runs are drawn.
type template struct {
	scenarios.Case
	unusual []string // options that do not have their defaults
}

// templates returns the best case without lines about messages, and the same with three servers if
// it has more. Runs have at most so many steps.
func (s *search) templates(steps uint64) (all []template) {
	cases := []*scenarios.Case{s.best}
	if s.best.Options.Cluster.Nodes > 3 {
		cases = append(cases, s.renumbered("n", upTo(3)))
	}
	for _, c := range cases {
		t := template{Case: *c}
		t.Overrides = slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return !s.timed(&d) })
		t.ListedOperations = false
		drawn := s.vocabulary.Purposes(sim.ClassOperation, sim.ClassTiming)
		t.Masks = []sim.Mask{s.quietBut(append(drawn, network.PurposeLost, network.PurposeDoubled, network.PurposeLate, network.PurposeCorrupt)...)}
		t.Options.Run.MaxSteps = steps
		for _, d := range s.unusual() {
			t.unusual = append(t.unusual, d.Key)
		}
		all = append(all, t)
	}
	return all
}

// drawn returns a short noisy case made of one of the templates. Faults at a time of their own
// strike at another one.
func (s *search) drawn(templates []template, seed uint64) *scenarios.Case {
	w := sim.KnobWords(seed, "shrink.draw")
	from := &templates[w.Below(uint64(len(templates)))]
	c := from.Case
	c.Base = scenarios.Base{Noisy: true, Seed: seed}
	o := &c.Options
	for _, key := range from.unusual {
		if w.Below(4) == 0 {
			o.Reset(key)
		}
	}
	one := func(of ...uint64) sim.Ratio {
		if den := of[w.Below(uint64(len(of)))]; den > 0 {
			return sim.Ratio{Num: 1, Den: den}
		}
		return sim.Ratio{}
	}
	t := o.Cluster.ElectionTimeout
	o.Run.Window = t * time.Duration(1+w.Below(8)) / 2
	o.Network.Lost, o.Network.Doubled, o.Network.Late = one(0, 8, 4, 2), one(0, 0, 8, 3), one(0, 0, 8, 3)
	o.Network.DoubledDelay, o.Network.LateMean = t/time.Duration(1+w.Below(20)), t/time.Duration(1+w.Below(20))
	o.Cluster.InitialLeader = int(w.Below(2))
	o.Workload.Clients = 1 + int(w.Below(uint64(min(5, o.Workload.Clients))))
	if w.Below(2) == 0 {
		o.Workload.AttemptTimeout = t / time.Duration(1+w.Below(10))
	}
	if w.Below(2) == 0 {
		o.Workload.Pause = t / time.Duration(1+w.Below(50))
	}
	c.Overrides = slices.Clone(c.Overrides)
	for i := range c.Overrides {
		c.Overrides[i].Value.At = int64(w.Below(uint64(o.Run.Window)))
	}
	return &c
}

// quietBut returns a mask that leaves nothing of the noise but some purposes.
func (s *search) quietBut(loud ...sim.Purpose) (m sim.Mask) {
	for _, spec := range s.vocabulary.Specs() {
		if p := spec.Purpose; !slices.Contains(loud, p) {
			m.Purposes[p>>6] |= 1 << (p & 63)
		}
	}
	return m
}
