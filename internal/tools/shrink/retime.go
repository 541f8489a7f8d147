package shrink

import (
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// fewerServersAtAnotherTime takes away a server of more than three, if the best case has a single
// fault with a length. With fewer servers, there are fewer messages, and changes of the membership
// end sooner. So the fault strikes one of the messages nearby, for any round time below a second.
func (s *search) fewerServersAtAnotherTime() bool {
	c := &s.best.Options.Cluster
	servers := c.Nodes + c.Spares
	if size := s.size(s.best); servers <= 3 || size.Faults != 1 || size.disturbances() > 1 {
		return false
	}
	var lengths []int64
	for unit := 10 * time.Millisecond; unit < time.Second; unit *= 10 {
		for n := time.Duration(1); n < 10; n++ {
			lengths = append(lengths, int64(n*unit))
		}
	}
	shifts := [...]int{0, 1, -1, 2, -2} // of the ordinal
	tries := len(lengths) * len(shifts)
	_, ok := s.first(servers*tries, func(i int) *scenarios.Case {
		c := s.renumbered("n", others(servers, servers-i/tries))
		at := slices.IndexFunc(c.Overrides, func(d sim.Disturbance) bool { return s.is(d, sim.ClassFault) })
		if at < 0 || c.Overrides[at].Value.For == 0 {
			return nil
		}
		d := c.Overrides[at]
		ordinal := int(d.Key.Subject().Ordinal) + shifts[i/len(lengths)%len(shifts)]
		if ordinal < 0 {
			return nil
		}
		d.Key, d.Alias, d.Value.For = d.Key.WithOrdinal(uint32(ordinal)), 0, lengths[i%len(lengths)]
		c.Overrides[at] = d
		sim.SortDisturbances(c.Overrides)
		return c
	})
	return ok
}
