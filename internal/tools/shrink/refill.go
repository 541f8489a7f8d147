package shrink

import (
	"regexp"
	"slices"

	"raftsim/scenarios"
	"raftsim/sim"
)

// Bounds of refill: cases with more operations than a reader can follow at a glance get so many
// other histories.
const (
	fewOperations = 4
	refills       = 24
)

// refill looks for a shorter history of operations. Deleting lines leads to a history of which no
// part can go alone, and a quite different one may be much shorter. So clients get operations drawn
// from other seeds.
func (s *search) refill() {
	best := s.best
	if s.size(best).Operations <= fewOperations {
		return
	}
	s.smallest(int(s.affordable(refills)), func(i int) *scenarios.Case {
		return s.redrawn(best, uint64(i)+1, sim.ClassOperation)
	})
}

// redrawn returns a case in which some classes of lines are drawn from a seed. If operations are, the
// kinds of reads in the old ones are among the new ones.
func (s *search) redrawn(from *scenarios.Case, seed uint64, classes ...sim.Class) *scenarios.Case {
	// It finds the kind of a read in the text of an operation: "get-leader k1". As a variable of the package, it
	// would add package regexp to each page of view.
	outsideLog := regexp.MustCompile(`-(leader|lease|follower|stale|sequential) `)
	c := *from
	c.Base, c.Masks = scenarios.Base{Noisy: true, Seed: seed}, []sim.Mask{s.quietBut(s.vocabulary.Purposes(classes...)...)}
	c.Overrides = make([]sim.Disturbance, 0, len(from.Overrides))
	for _, d := range from.Overrides {
		switch {
		case !slices.Contains(classes, s.vocabulary.Class(d)):
			c.Overrides = append(c.Overrides, d)
		case s.is(d, sim.ClassOperation):
			if kind := outsideLog.FindStringSubmatch(s.vocabulary.Line(d)); kind != nil {
				_ = c.Options.Set("workload.read_" + kind[1] + "=3") // the check of the case has the last word
			}
		}
	}
	if slices.Contains(classes, sim.ClassOperation) {
		c.ListedOperations = false
	}
	return &c
}
