package txn

import "math"

// version is a write, or the initial state of a key. Versions that directly follow each other form a chain.
type version struct {
	txn, key, value int32 // txn is none for an initial state
	sameValue       int32 // another version with this value
	sameKey         int32 // the version of this key that was added before it
	final           int32 // the last write of its transaction to the key; other transactions may see only that
	before, next    int32 // its neighbours in the chain
	head, tail      int32 // the ends of the chain
}

// ambiguous stands for the version of a read that fits several.
const ambiguous = -2

// findVersions finds the version that each read saw, and the transactions that took effect.
func (c *check) findVersions() {
	c.addVersions()
	c.effective = make([]bool, len(c.txns))
	for t := int32(len(c.txns)) - 1; t >= 0; t-- {
		switch c.txns[t].outcome {
		case Committed:
			c.result.Committed++
			c.tookEffect(t)
		case Unknown:
			c.result.Unknown++
		case Aborted:
			c.result.Aborted++
		}
	}
	if c.diverged != nil {
		c.report(*c.diverged)
	}
	listed := make([]bool, len(c.versions))
	for key := range c.keys {
		c.chainList(int32(key), listed)
	}
	lastStep := nones(len(c.keys))
	for len(c.unread) > 0 {
		t := c.unread[len(c.unread)-1]
		c.unread = c.unread[:len(c.unread)-1]
		c.resolveReads(t, lastStep)
	}
}

func (c *check) addVersions() {
	count := len(c.keys)
	for i := range c.steps.len {
		if c.steps.at(i).kind.writes() {
			count++
		}
	}
	c.versions = make([]version, 0, count)
	c.ofValue, c.ofKey, c.ofStep = nones(int(c.values.entries.len)), nones(len(c.keys)), nones(int(c.steps.len))
	for key := range c.keys {
		c.addVersion(none, step{key: int32(key), value: c.keys[key].initial})
	}
	for t := range int32(len(c.txns)) {
		first := len(c.versions)
		for i, s := range c.stepsOf(t) {
			if s.kind.writes() {
				c.ofStep[i] = c.addVersion(t, s)
			}
		}
		for v := first; v < len(c.versions); v++ {
			c.versions[v].final = c.ofKey[c.versions[v].key]
		}
	}
}

func (c *check) addVersion(t int32, s step) int32 {
	v := int32(len(c.versions))
	c.versions = append(c.versions, version{
		txn: t, key: s.key, value: s.value, sameValue: c.ofValue[s.value], sameKey: c.ofKey[s.key],
		final: v, before: none, next: none, head: v, tail: v,
	})
	c.ofValue[s.value], c.ofKey[s.key] = v, v
	return v
}

func (c *check) tookEffect(t int32) {
	if t != none && !c.effective[t] {
		c.effective[t] = true
		c.unread = append(c.unread, t)
	}
}

func (c *check) writer(v int32) int32 { return c.versions[v].txn }
func (c *check) isFinal(v int32) bool { return c.versions[v].final == v }
func (c *check) aborted(t int32) bool { return t != none && c.txns[t].outcome == Aborted }
func (c *check) link(v, next int32)   { c.versions[v].next, c.versions[next].before = next, v }

// chainList makes a chain of the longest list of a key.
func (c *check) chainList(key int32, listed []bool) {
	last := key
	for _, item := range c.keys[key].longest {
		v, read := c.ofValue[item.value], step{key: key, value: item.value}
		if v == none {
			c.report(c.badRead(UnwrittenRead, read, none, item.reader))
			return
		}
		t, earlier := c.writer(v), c.versions[v].sameKey
		switch {
		case listed[v]:
			c.report(c.badRead(DuplicateItem, read, none, item.reader))
			return
		case c.aborted(t):
			c.report(c.badRead(G1a, read, none, item.reader, t))
			return
		case c.writer(earlier) == t && !listed[earlier]:
			c.report(c.badRead(MissingAppend, read, c.versions[earlier].value, item.reader, t))
			return
		case c.writer(last) == t:
		case !c.isFinal(last):
			c.report(anomalyOf([]Edge{c.overwrite(last, v), c.overwrite(v, c.versions[last].final)}))
			return
		default:
			c.link(last, c.versions[v].final)
		}
		c.tookEffect(t)
		listed[v], last = true, v
	}
}

// resolveReads compares each read with the step before it on its key, or else finds its version.
func (c *check) resolveReads(t int32, lastStep []int32) {
	txn := &c.txns[t]
	for i, s := range c.stepsOf(t) {
		if !s.kind.writes() && txn.outcome == Committed {
			c.result.Reads++
		}
		last := lastStep[s.key]
		again := last >= txn.from && last < i
		switch {
		case s.kind == Differs:
			c.result.Refusals++
		case s.kind.writes():
			lastStep[s.key] = i
		case again && c.steps.at(last).kind.writes():
			c.compare(Internal, t, s, last)
		case again && c.level != ReadCommitted:
			c.compare(NonRepeatableRead, t, s, last)
		default:
			lastStep[s.key] = i
			c.ofStep[i] = c.source(t, s)
			if txn.outcome == Committed && s.value != c.keys[s.key].initial {
				c.result.Observed++
			}
		}
	}
}

func (c *check) compare(kind Type, t int32, read step, earlier int32) {
	if want := c.steps.at(earlier).value; want != read.value {
		c.report(c.badRead(kind, read, want, t))
	}
}

// maxCandidates bounds the versions that one read is compared with.
const maxCandidates = 256

// source returns the version that a transaction read from another one.
func (c *check) source(t int32, read step) int32 {
	v := c.ofValue[read.value]
	if v == none {
		c.report(c.badRead(UnwrittenRead, read, none, t))
		return none
	}
	if c.versions[v].sameValue != none {
		v = c.choose(t, read)
	}
	switch {
	case v == ambiguous:
		c.result.Ambiguous++
	case c.writer(v) == t:
		c.report(c.badRead(FutureRead, read, none, t))
	case c.aborted(c.writer(v)):
		c.report(c.badRead(G1a, read, none, t, c.writer(v)))
	case !c.isFinal(v):
		c.report(c.badRead(G1b, read, c.versions[c.versions[v].final].value, t, c.writer(v)))
	default:
		c.tookEffect(c.writer(v))
	}
	return v
}

// choose returns the only one of several versions that a read can have seen, or ambiguous.
// If it can have seen none, the history is illegal, and the most plausible version serves to explain that.
func (c *check) choose(t int32, read step) int32 {
	const invisible, future, overwritten, possible = 0, 1, 2, 3
	best, bestRank := c.ofValue[read.value], invisible
	lastWrite := c.lastWriteBefore(t, read.key)
	for v, n := best, 0; v != none; v, n = c.versions[v].sameValue, n+1 {
		w, rank := c.writer(v), possible
		switch {
		case n == maxCandidates:
			return ambiguous
		case w == t || c.aborted(w) || !c.isFinal(v):
			rank = invisible
		case w != none && c.precedes(t, w):
			rank = future
		case lastWrite != none && (w == none || c.precedes(w, lastWrite)):
			rank = overwritten
		case bestRank == possible:
			return ambiguous
		}
		if rank > bestRank {
			best, bestRank = v, rank
		}
	}
	return best
}

// lastWriteBefore returns a late transaction that wrote a key and precedes t, or none.
func (c *check) lastWriteBefore(t, key int32) int32 {
	last, start := int32(none), int64(math.MinInt64)
	for v, n := c.ofKey[key], 0; v != key && n < maxCandidates; v, n = c.versions[v].sameKey, n+1 {
		if w := c.writer(v); c.precedes(w, t) && c.txns[w].start >= start {
			last, start = w, c.txns[w].start
		}
	}
	return last
}

// precedes reports whether the level orders two transactions by their times.
func (c *check) precedes(first, second int32) bool {
	a, b := &c.txns[first], &c.txns[second]
	ordered := c.level.RealTime() || c.level.Sessions() && a.client == b.client
	return ordered && a.end < b.start
}
