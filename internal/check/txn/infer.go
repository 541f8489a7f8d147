package txn

import "slices"

// The values do not show the order of two chains of a key. But version a is older than version b
//
//   - if the writer of a begins before the writer of b commits, since writers of a key do not overlap;
//   - if the writer of a commits before a reader of b begins.
//
// Each such order adds edges, from which more can follow. These bounds keep the time linear.
const (
	inferRounds  = 5
	nearVersions = 8   // a step is compared with so many versions before it
	nearStates   = 256 // paths are known between states that are so close in the sorted order
	nearEdges    = 16  // of the node of a version
)

// The second rule starts late, and at first follows the sorted order. A cycle then shows the read that is to blame,
// and not only two orders of writes.
const readsRound, reorderRound = 1, 2

type inference struct {
	*check
	*components
	reach   []reach // by state of a transaction
	latest  []int32 // by key: the last version so far in the sorted order
	earlier []int32 // by version: the one before it in that order

	round     int
	postponed bool // this round has left work for the next one
}

// reach says to which states a state leads.
type reach struct {
	near     [nearStates / 64]uint64 // bit i stands for the state at position-i
	deadline int64                   // the first end among them
	position int32                   // in sorted
}

// infer adds edges until the components have a cycle, or nothing more follows.
func (c *check) infer(s *components) {
	n := inference{check: c, components: s, reach: make([]reach, len(c.txns)<<s.split), earlier: nones(len(c.versions))}
	for ; n.round < inferRounds && len(s.cyclic) == 0; n.round++ {
		edges := c.edges.len
		n.postponed = n.round < readsRound
		n.findReach()
		n.orderNear(n.round >= readsRound)
		if n.round == readsRound {
			n.orderSessions()
		}
		if c.edges.len > edges {
			s.find(c, s.view)
		} else if !n.postponed {
			return
		}
	}
}

func (n *inference) findReach() {
	for position, state := range n.sorted {
		r := &n.reach[state]
		*r = reach{position: int32(position), deadline: n.txns[n.node(state)].end}
		r.near[0] = 1
		for i := n.first[n.node(state)]; i != none; i = n.edges.at(i).next {
			if e := n.edges.at(i); e.kind != RealTime {
				n.extend(r, n.follow(state, e))
			}
		}
	}
}

// extend adds what a state reaches.
func (n *inference) extend(r *reach, state int32) {
	if state == none {
		return
	}
	if n.isTransaction(n.node(state)) {
		r.add(&n.reach[state])
		return
	}
	for i, count := n.first[n.node(state)], 0; i != none && count < nearEdges; i, count = n.edges.at(i).next, count+1 {
		if e := n.edges.at(i); n.isTransaction(e.to) {
			r.add(&n.reach[n.follow(state, e)])
		}
	}
}

func (r *reach) add(other *reach) {
	r.deadline = min(r.deadline, other.deadline)
	distance := uint(r.position - other.position)
	var carry uint64
	for i := distance / 64; i < uint(len(r.near)); i++ {
		word := other.near[i-distance/64]
		r.near[i] |= word<<(distance%64) | carry
		carry = word >> (64 - distance%64)
	}
}

// leads reports whether a path between two states is known.
func (n *inference) leads(from, to int32) bool {
	r := &n.reach[from]
	distance := uint(r.position - n.reach[to].position)
	if distance < nearStates && r.near[distance/64]>>(distance%64)&1 != 0 {
		return true
	}
	if n.level.RealTime() {
		return r.deadline < n.txns[n.node(to)].start
	}
	return n.precedes(n.node(from), n.node(to))
}

func (n *inference) writtenBefore(a, b int32) bool {
	return n.leads(n.begin(n.writer(a)), n.commit(n.writer(b)))
}

func (n *inference) position(v int32) int32 { return n.reach[n.commit(n.writer(v))].position }

// orderNear applies the rules to each step and the versions shortly before it.
func (n *inference) orderNear(reads bool) {
	n.latest = nones(len(n.keys))
	for _, state := range slices.Backward(n.sorted) {
		t := n.node(state)
		for i, s := range n.stepsOf(t) {
			switch v := n.ofStep[i]; {
			case v < 0 || !n.isFinal(v) || n.versions[v].head == s.key: // the chain of the initial state is the first
			case s.kind.writes() && state == n.commit(t):
				n.orderWrite(v)
				n.earlier[v], n.latest[s.key] = n.latest[s.key], v
			case reads && !s.kind.writes() && state == n.begin(t):
				n.orderRead(state, v)
			}
		}
	}
}

func (n *inference) orderWrite(b int32) {
	var buffer [nearVersions]int32
	older := buffer[:0]
	for a, count := n.latest[n.versions[b].key], 0; a != none && count < nearVersions; a, count = n.earlier[a], count+1 {
		implied := slices.ContainsFunc(older, func(between int32) bool { return n.writtenBefore(a, between) })
		switch {
		case implied:
		case n.writtenBefore(a, b):
			n.order(a, b)
			older = append(older, a)
		case n.split == 1 && n.writtenBefore(b, a):
			n.order(b, a)
		}
	}
}

func (n *inference) orderRead(reader, b int32) {
	for a, count := n.latest[n.versions[b].key], 0; a != none && count < nearVersions; a, count = n.earlier[a], count+1 {
		switch {
		case n.writtenBefore(a, b) || !n.leads(n.commit(n.writer(a)), reader):
		case n.writtenBefore(b, a): // the read is stale
			n.order(b, a)
		case n.round < reorderRound && n.position(a) < n.position(b):
			n.postponed = true
		default:
			n.order(a, b)
		}
	}
}

// orderSessions orders the versions that one client wrote or saw, however far apart they are.
func (n *inference) orderSessions() {
	lastTxn, lastVersion := nones(len(n.keys)), nones(len(n.keys))
	for _, t := range n.byClient {
		for i, s := range n.stepsOf(t) {
			v := n.ofStep[i]
			if v < 0 || !n.isFinal(v) || n.versions[v].head == s.key {
				continue
			}
			if lastTxn[s.key] != none && n.precedes(lastTxn[s.key], t) {
				n.order(lastVersion[s.key], v)
			}
			lastTxn[s.key], lastVersion[s.key] = t, v
		}
	}
}

// order records that a is older than b. Then its whole chain is older than that of b.
func (n *inference) order(a, b int32) {
	older, newer := &n.versions[a], &n.versions[b]
	if older.head == newer.head {
		return
	}
	n.connectOnce(older.tail, newer.head)
	if older.next == none || !n.writtenBefore(b, older.next) {
		return
	}
	// The update of a has missed b, so there is a cycle. This second node of a lets the report show the read.
	node := int32(len(n.first))
	n.first = append(n.first, none)
	n.connect(n.writer(older.next), node, ReadWrite, a)
	n.connect(node, newer.txn, onwardInferred, b)
}

func (n *inference) connectOnce(a, b int32) {
	node := n.versionNode(a)
	for i, count := n.first[node], 0; i != none && count < nearEdges; i, count = n.edges.at(i).next, count+1 {
		if n.edges.at(i).version == b {
			return
		}
	}
	n.connect(node, n.writer(b), onwardInferred, b)
}
