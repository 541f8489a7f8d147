package txn

import (
	"math"
	"slices"
)

// view is a part of the graph, in which each cycle is an anomaly.
//
// Snapshot isolation allows a cycle with two ReadWrite edges in a row (Cerone and Gotsman, PODC 2016). So its view
// splits each node into two states: the beginning and the commit. ReadWrite leads from a beginning to a commit,
// and other dependencies lead to a beginning. Without the split, a state is a node.
type view struct {
	kinds uint8 // a bit for each EdgeKind
	split int32 // 0 or 1
}

const (
	writeEdges = 1<<WriteWrite | 1<<onward
	flowEdges  = writeEdges | 1<<WriteRead
	dataEdges  = flowEdges | 1<<ReadWrite | 1<<onwardInferred | 1<<commits
	allEdges   = dataEdges | 1<<Session | 1<<RealTime
)

// views returns the views of a level, those with the worst anomalies first. The last one has the cycles of all.
func (l Level) views() []view {
	views := []view{{kinds: writeEdges}, {kinds: flowEdges}}
	if l != ReadCommitted {
		views = append(views, view{kinds: dataEdges, split: 1}, view{kinds: allEdges, split: 1})
	}
	if l <= Serializable {
		views = append(views, view{kinds: dataEdges}, view{kinds: allEdges})
	}
	return views
}

func (v view) begin(node int32) int32  { return node << (v.split & 1) }
func (v view) commit(node int32) int32 { return v.begin(node) | v.split }
func (v view) node(state int32) int32  { return state >> (v.split & 1) }

// follow returns the state to which an edge leads, or none.
func (v view) follow(state int32, e *edge) int32 {
	switch {
	case v.kinds&(1<<e.kind) == 0:
		return none
	case e.kind == onward || e.kind == onwardInferred:
		return v.begin(e.to) | state&v.split
	case e.kind != ReadWrite && e.kind != commits:
		return v.begin(e.to)
	case state&v.split != 0:
		return none
	}
	return v.commit(e.to)
}

// components has the strongly connected components of a view.
type components struct {
	view
	// label is, by state, 0 before its visit, then the lowest position on the stack that it reaches, and at last
	// its component. Components count down from the top, so that they are above all positions.
	label  []int32
	sorted []int32 // states of transactions; without a cycle, each comes after all that it leads to
	cyclic []int32 // beginnings of transactions that lie on a cycle

	stack []int32
	path  []visit
	next  int32 // component
}

type visit struct{ state, edge, position int32 }

// find runs Tarjan's algorithm. It begins with the last transaction, so that sorted stays close to real time.
func (s *components) find(c *check, v view) {
	states := len(c.first) << v.split
	s.label = slices.Grow(s.label[:0], states)[:states]
	clear(s.label)
	s.sorted = slices.Grow(s.sorted[:0], len(c.byEnd)<<v.split)
	s.view, s.cyclic, s.next = v, s.cyclic[:0], math.MaxInt32
	for _, t := range slices.Backward(c.byEnd) {
		if s.label[v.begin(t)] == 0 {
			s.enter(c, v.begin(t))
		}
		for len(s.path) > 0 {
			top := &s.path[len(s.path)-1]
			if top.edge == none {
				s.leave(c, *top)
				continue
			}
			e := c.edges.at(top.edge)
			switch to := v.follow(top.state, e); {
			case to == none:
				top.edge = e.next
			case s.label[to] == 0:
				s.enter(c, to)
			default:
				s.label[top.state] = min(s.label[top.state], s.label[to])
				top.edge = e.next
			}
		}
	}
}

func (s *components) enter(c *check, state int32) {
	s.stack = append(s.stack, state)
	s.label[state] = int32(len(s.stack))
	s.path = append(s.path, visit{state: state, edge: c.first[s.node(state)], position: s.label[state]})
}

func (s *components) leave(c *check, top visit) {
	s.path = s.path[:len(s.path)-1]
	if s.label[top.state] < top.position {
		return
	}
	members := s.stack[top.position-1:]
	for _, state := range members {
		s.label[state] = s.next
		if c.isTransaction(s.node(state)) {
			s.sorted = append(s.sorted, state)
			if len(members) > 1 && state&s.split == 0 {
				s.cyclic = append(s.cyclic, state)
			}
		}
	}
	s.stack = s.stack[:top.position-1]
	s.next--
}
