package shrink

import (
	"raftsim/scenarios"
	"raftsim/sim"
)

// electionDraws bounds the draws of otherElections.
const electionDraws = 600

// otherElections takes away servers if there are more than three, and draws election timeouts for
// the others. With fewer servers, another one wins, and clients ask another server first. So two of
// three draws also change the operations: either other clients do them, or all of them are drawn.
func (s *search) otherElections() {
	o := &s.best.Options
	servers := o.Cluster.Nodes + o.Cluster.Spares
	if servers <= 3 {
		return
	}
	sets := fewer(servers)
	s.smallest(int(s.affordable(electionDraws)), func(i int) *scenarios.Case {
		c := s.renumbered("n", sets[i%len(sets)])
		seed := uint64(1 + i/len(sets))
		switch seed % 3 {
		case 1:
			return s.redrawn(s.renumber(c, "c", rotated(o.Workload.Clients, int(seed/3))), seed, sim.ClassTiming)
		case 2:
			return s.redrawn(c, seed, sim.ClassTiming, sim.ClassOperation)
		}
		return s.redrawn(c, seed, sim.ClassTiming)
	})
}

// rotated returns the numbers from 1 to n, beginning with another one.
func rotated(n, by int) []int {
	all := upTo(n)
	by %= n
	return append(all[by:], all[:by]...)
}
