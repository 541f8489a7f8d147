package shrink

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/run/fieldtags"
	"raftsim/scenarios"
)

// Bounds of trySeeds: so many cases of the scenario are tried, or fewer before single lines are
// deleted from a case that is not hard. Their runs have at most about twice otherSteps, and their
// faults strike in at most otherWindow: short runs are shrunk sooner.
const (
	otherCases  = 800
	fewCases    = 200
	hard        = 100 // parts of a case. To delete them one by one takes longer than to try other cases.
	otherSteps  = 6000
	otherWindow = 4 * time.Second
)

// otherSeeds tries cases of the scenario when nothing else helps.
func (s *search) otherSeeds() { s.trySeeds(otherCases) }

// trySeeds looks for a case of the scenario that becomes smaller than the best case, if that has
// more than three servers or is hard to follow. Deleting cannot lead there: with fewer servers,
// elections and faults must strike at other times. Half of the cases have at most three servers,
// and the others at most as many as the best case. Every second one has the options that the best
// case needs.
func (s *search) trySeeds(n int) {
	if size := s.size(s.best); size.Servers <= 3 && size.parts() <= fewDisturbances {
		return
	}
	needed, steps := s.unusual(), s.steps
	s.steps = otherSteps
	servers := [...]int{3, max(3, s.size(s.best).Servers)} // some bugs need more than three
	s.smallest(n, func(i int) *scenarios.Case {
		return s.withServers(servers[i/2%2], uint64(1+i/2), needed[:len(needed)*(i%2)])
	})
	s.steps = steps
}

// withServers returns the case of a seed with some options of the best case, and with at most so many servers. It
// returns nil if the scenario has no such case. One or two of the servers may join later.
func (s *search) withServers(most int, seed uint64, options []scenarios.Difference) *scenarios.Case {
	c, err := s.config.Catalogue.Case(s.best.Scenario, seed)
	if err != nil {
		return nil
	}
	o := &c.Options.Cluster
	c.Options.Run.Window = min(c.Options.Run.Window, otherWindow)
	for _, d := range options {
		fieldtags.Copy(&c.Options, &s.best.Options, d.Key) // the check of the case has the last word
	}
	if o.Nodes+o.Spares <= most {
		return c
	}
	joining := min(o.Spares, int(seed%3))
	members := min(o.Nodes, most-joining)
	keep := upTo(members)
	for n := o.Nodes + 1; n <= o.Nodes+o.Spares && len(keep) < most; n++ {
		keep = append(keep, n)
	}
	if f := &c.Options.Faults; f.Damageable != 0 { // it must stay a minority
		if f.Damageable = faults.SideOf(1); members < 3 {
			f.Damageable, f.Damage, f.Wipe = 0, faults.Slots{}, faults.Slots{}
		}
	}
	return s.renumber(c, "n", keep)
}
