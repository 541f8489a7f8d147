package txn

import (
	"math"
	"slices"
)

// findCycle reports a shortest cycle of the worst view that has one.
func (c *check) findCycle() {
	views := c.level.views()
	s := &components{}
	s.find(c, views[len(views)-1])
	if len(s.cyclic) == 0 && c.level != ReadCommitted {
		c.infer(s)
	}
	if len(s.cyclic) == 0 {
		return
	}
	found := Anomaly{Type: CyclicVersions}
	for _, v := range views {
		s.find(c, v)
		if len(s.cyclic) == 0 {
			continue
		}
		a := anomalyOf(c.shortestCycle(s))
		if found.Type == CyclicVersions || len(a.Cycle) < len(found.Cycle) {
			found = a
		}
		// An inferred edge may stand for a dependency that a later view shows directly.
		indirect := v.kinds == dataEdges && slices.ContainsFunc(a.Cycle, func(e Edge) bool { return e.Inferred })
		if !indirect && found.Type != CyclicVersions {
			break
		}
	}
	c.report(found)
}

// cycleSearch looks for cycles breadth first.
type cycleSearch struct {
	*check
	*components
	visited []int32 // by state: the last search that came there
	number  int32   // of this search
	source  int32
	queue   []hop
	passing []int32
	work    int  // edges that this search may still follow
	byRead  bool // the cycle must begin with a ReadWrite edge
	best    []Edge
}

// hop is a step from one transaction to another one, through any other nodes.
type hop struct {
	state       int32
	parent      int32 // in the queue
	first, last int32 // edges
	length      int32 // of the path
}

// shortestCycle searches from each transaction on a cycle. Only the first search is unbounded, which keeps the time
// linear. A cycle with a missed write is preferred, since it shows the read that is to blame.
func (c *check) shortestCycle(s *components) []Edge {
	const sharedWork, leastWork, shortest = 5_000_000, 100, 2
	f := cycleSearch{check: c, components: s, visited: make([]int32, len(s.label))}
	slices.Sort(s.cyclic)
	f.byRead = s.kinds&(1<<ReadWrite) != 0
	for ; f.best == nil; f.byRead = false {
		for _, source := range s.cyclic {
			f.work = max(leastWork, sharedWork/len(s.cyclic))
			if f.best == nil {
				f.work = math.MaxInt // it finds a cycle, or ends after the edges of the source
			}
			f.from(source)
			if len(f.best) == shortest {
				break
			}
		}
	}
	return f.best
}

func (f *cycleSearch) from(source int32) {
	f.number++
	f.source = source
	f.queue = append(f.queue[:0], hop{state: source, parent: none})
	for at := int32(0); int(at) < len(f.queue) && f.improves(f.queue[at].length+1); at++ {
		from := f.queue[at]
		for i := f.first[f.node(from.state)]; i != none && f.work > 0; i = f.edges.at(i).next {
			kind := f.edges.at(i).kind
			wrongBeginning := at == 0 && f.byRead && kind != ReadWrite
			if kind != commits && !wrongBeginning {
				f.spread(from.state, hop{parent: at, first: i, last: i, length: from.length + 1})
			}
		}
	}
}

func (f *cycleSearch) improves(length int32) bool { return f.best == nil || int(length) < len(f.best) }

// spread follows the first edge of a hop to all transactions behind it.
func (f *cycleSearch) spread(state int32, h hop) {
	f.passing = f.passing[:0]
	f.take(state, h)
	for at := 0; at < len(f.passing); at++ {
		state = f.passing[at]
		for h.last = f.first[f.node(state)]; h.last != none && f.work > 0; h.last = f.edges.at(h.last).next {
			f.take(state, h)
		}
	}
}

// take follows the last edge of a hop.
func (f *cycleSearch) take(state int32, h hop) {
	f.work--
	h.state = f.follow(state, f.edges.at(h.last))
	if h.state == none || f.visited[h.state] == f.number || f.label[h.state] != f.label[f.source] {
		return
	}
	f.visited[h.state] = f.number
	node, source := f.node(h.state), f.node(f.source)
	switch {
	case !f.isTransaction(node):
		f.passing = append(f.passing, h.state)
	case h.state == f.source:
		f.best, f.work = f.pathTo(h), 0
	case f.kinds == allEdges && f.precedes(node, source) && f.improves(h.length+1): // saves the walk along the times
		kind := RealTime
		if f.level.Sessions() {
			kind = Session
		}
		f.best = append(f.pathTo(h), f.dependency(kind, node, source, none, none))
	default:
		f.queue = append(f.queue, h)
	}
}

func (f *cycleSearch) pathTo(h hop) []Edge {
	path := make([]Edge, h.length, h.length+1)
	for ; h.parent != none; h = f.queue[h.parent] {
		first, last := f.edges.at(h.first), f.edges.at(h.last)
		e := f.dependency(first.kind, f.node(f.queue[h.parent].state), f.node(h.state), first.version, last.version)
		e.Inferred = last.kind == onwardInferred
		path[h.length-1] = e
	}
	return path
}
