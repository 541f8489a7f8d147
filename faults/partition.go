package faults

import (
	"time"

	"raftsim/sim"
)

// Partitions in which reachability is not transitive: a reaches b, and b reaches c, but a does not
// reach c. Field studies found such partitions in 29 % of the failures that a partition caused
// (Alquraan et al., OSDI 2018). A partition becomes one cut per link, so that each can be edited or
// removed alone.

// shapes are the ways in which the members of a cluster are partitioned. A pick determines which
// server has which place.
var shapes = [...]string{"bridge", "ring", "gradual"}

const (
	shapeBridge  = 0 // two halves, and one server that reaches both
	shapeRing    = 1 // every server reaches its two neighbours; with three members, two reach only the third
	shapeGradual = 2 // two halves, whose links fail one after the other and return one after the other
)

func shapeWords() []string {
	words := shapes
	return words[:]
}

// partition lays the cuts of a partition.
func (e *Engine) partition(a *aim) time.Duration {
	shape, pick, _ := decodePick(a.what.Value.N)
	m := e.membership()
	order := inOrder(m.voters|m.learners, pick)
	for i, x := range order {
		for j := i + 1; j < len(order); j++ {
			switch {
			case shape == shapeGradual && i < len(order)/2 && j >= len(order)/2:
				e.cutGradually(a, x, order[j], pick)
				e.cutGradually(a, order[j], x, pick)
			case shape == shapeBridge && i > 0 && i <= len(order)/2 && j > len(order)/2,
				shape == shapeRing && j > i+1 && (i > 0 || j < len(order)-1 || len(order) == 3):
				e.aimed(a, 0, PurposeCut, sim.Subject{A: x, B: order[j]}, sim.Value{At: e.nextInstant(), For: a.what.Value.For, N: cutBothWays})
			}
		}
	}
	return 0
}

// cutGradually cuts the link from one server to another. The cut begins in the first third of the
// partition and ends in the last third.
func (e *Engine) cutGradually(a *aim, from, to sim.ProcID, pick uint64) {
	third := a.what.Value.For / 3
	begin := int64(hash(pick<<48|uint64(from)<<16|uint64(to))%1000) * third / 1000
	end := 2*third + int64(hash(pick<<48|uint64(from)<<32|uint64(to))%1000)*third/1000
	e.aimed(a, 0, PurposeCut, sim.Subject{A: from, B: to}, sim.Value{At: e.nextInstant() + begin, For: max(end-begin, 1), N: cutOneWay})
}

// rotate lays the next split of a rotation. So work that one majority has begun is continued by others. Clients
// reach all servers.
func (e *Engine) rotate(a *aim) time.Duration {
	_, pick, _ := decodePick(a.what.Value.N)
	voters, lot := e.membership().voters, hash(pick<<8|uint64(a.step))
	length := max(1, a.what.Value.For/4+int64(lot%1000)*(a.what.Value.For*3/4)/1000)
	if minority := chooseMany(voters, lot%picksMax, (voters.Len()-1)/2); minority != 0 {
		e.aimed(a, a.step, PurposeSplit, sim.Subject{}, sim.Value{At: e.nextInstant(), For: length, N: int64(minority | ClientsBoth)})
	}
	if a.step++; a.step == seriesMax {
		return 0
	}
	return time.Duration(length)
}

// inOrder returns the servers of s in a pseudo-random order.
func inOrder(s Side, pick uint64) (order []sim.ProcID) {
	for s != 0 {
		next := choose(s, pick)
		order = append(order, next.First())
		s &^= next
	}
	return order
}
