package txn

import (
	"cmp"
	"slices"
	"sort"
)

// graph has a node for each transaction. Two more kinds of nodes keep the number of edges linear:
//
//   - the node of a version leads from its writer and its readers to the writers of newer versions;
//   - the node of a time leads from the transactions that have ended to those that start later.
type graph struct {
	first []int32 // by node: its newest edge
	edges pages[edge]
}

type edge struct {
	to, next int32 // next is another edge of the same node
	version  int32
	kind     EdgeKind
}

func (g *graph) connect(from, to int32, kind EdgeKind, version int32) {
	g.first[from] = g.edges.add(edge{to: to, next: g.first[from], version: version, kind: kind})
}

func (c *check) versionNode(v int32) int32     { return int32(len(c.txns)) + v }
func (c *check) isTransaction(node int32) bool { return int(node) < len(c.txns) }

func (c *check) buildGraph() {
	c.byEnd = make([]int32, 0, len(c.txns))
	for t, effective := range c.effective {
		if effective {
			c.byEnd = append(c.byEnd, int32(t))
		}
	}
	slices.SortFunc(c.byEnd, func(a, b int32) int { return cmp.Or(cmp.Compare(c.lastTime(a), c.lastTime(b)), int(a-b)) })
	if c.level != ReadCommitted {
		c.chainUpdates()
	}
	c.markChains()
	c.first = nones(2*len(c.txns) + len(c.versions))
	if c.level.RealTime() {
		c.connectTimes(c.byEnd, RealTime)
	} else if c.level.Sessions() {
		c.connectSessions()
	}
	for _, t := range c.byEnd {
		c.connectSteps(t)
	}
}

// lastTime returns the end of a transaction, or its start if its outcome is unknown.
func (c *check) lastTime(t int32) int64 {
	if c.txns[t].outcome == Committed {
		return c.txns[t].end
	}
	return c.txns[t].start
}

// chainUpdates puts what a transaction wrote to a key directly after what it read there.
func (c *check) chainUpdates() {
	readStep, update := nones(len(c.keys)), nones(len(c.versions))
	for _, t := range c.byEnd {
		for i, s := range c.stepsOf(t) {
			v, read := c.ofStep[i], readStep[s.key]
			switch {
			case v < 0:
			case !s.kind.writes():
				readStep[s.key] = i
			case c.isFinal(v) && read >= c.txns[t].from && read < i:
				old := c.ofStep[read]
				if update[old] != none {
					c.reportLostUpdate(old, update[old], v)
					return
				}
				update[old] = v
				if c.versions[old].next == none && c.versions[v].before == none { // else a list shows the order
					c.link(old, v)
				}
			}
		}
	}
}

func (c *check) reportLostUpdate(old, a, b int32) {
	anomaly := anomalyOf([]Edge{
		c.dependency(ReadWrite, c.writer(a), c.writer(b), old, b),
		c.dependency(ReadWrite, c.writer(b), c.writer(a), old, a),
	})
	anomaly.Type = LostUpdate
	c.report(anomaly)
}

func (c *check) markChains() {
	for head := range int32(len(c.versions)) {
		if c.versions[head].before != none {
			continue
		}
		tail := head
		for c.versions[tail].next != none {
			tail = c.versions[tail].next
		}
		for v := head; v != none; v = c.versions[v].next {
			c.versions[v].head, c.versions[v].tail = head, tail
		}
	}
}

func (c *check) connectSteps(t int32) {
	if c.level.snapshots() {
		c.connect(t, t, commits, none)
	}
	for i, s := range c.stepsOf(t) {
		v := c.ofStep[i]
		if v < 0 || !c.isFinal(v) {
			continue
		}
		if s.kind.writes() {
			c.connect(t, c.versionNode(v), WriteWrite, v)
			c.connect(c.versionNode(c.older(v)), t, onward, v)
			continue
		}
		if c.writer(v) != none {
			c.connect(c.writer(v), t, WriteRead, v)
		}
		if next := c.versions[v].next; next == none || c.writer(next) != t {
			c.connect(t, c.versionNode(v), ReadWrite, v)
		}
	}
}

// older returns the version before v in its chain, or else the last one in the chain of the initial state.
func (c *check) older(v int32) int32 {
	if before := c.versions[v].before; before != none {
		return before
	}
	return c.versions[c.versions[v].key].tail
}

// connectTimes leads from each transaction to all that start after its end. They are sorted by lastTime.
func (c *check) connectTimes(txns []int32, kind EdgeKind) {
	times := int32(len(c.txns) + len(c.versions))
	for i, t := range txns {
		if c.txns[t].outcome == Committed {
			c.connect(t, times+t, kind, none)
		}
		if i > 0 {
			c.connect(times+txns[i-1], times+t, onward, none)
		}
		ended := sort.Search(i, func(j int) bool { return c.lastTime(txns[j]) >= c.txns[t].start })
		if ended > 0 {
			c.connect(times+txns[ended-1], t, onward, none)
		}
	}
}

func (c *check) connectSessions() {
	c.byClient = slices.Clone(c.byEnd)
	slices.SortStableFunc(c.byClient, func(a, b int32) int { return cmp.Compare(c.txns[a].client, c.txns[b].client) })
	for rest := c.byClient; len(rest) > 0; {
		n := sort.Search(len(rest), func(i int) bool { return c.txns[rest[i]].client > c.txns[rest[0]].client })
		c.connectTimes(rest[:n], Session)
		rest = rest[n:]
	}
}

// dependency returns an edge for a report. Its versions may be none.
func (c *check) dependency(kind EdgeKind, from, to, v, newer int32) Edge {
	e := Edge{From: c.txns[from].id, To: c.txns[to].id, Kind: kind}
	if kind.isOrder() {
		return e
	}
	key := c.versions[v].key
	e.Key, e.Value = string(c.keyNames.bytes(key)), c.value(key, c.versions[v].value)
	if kind != WriteRead {
		e.Newer = c.value(key, c.versions[newer].value)
	}
	return e
}

func (c *check) overwrite(v, newer int32) Edge {
	return c.dependency(WriteWrite, c.writer(v), c.writer(newer), v, newer)
}
