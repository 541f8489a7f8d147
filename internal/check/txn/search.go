package txn

import (
	"cmp"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// MaxSearched is the number of transactions up to which Check searches an independent part for a legal order.
// The search needs some stack for each one.
const MaxSearched = 100_000

// candidate is a transaction as the search sees it.
type candidate struct {
	txn    int32
	reads  []step // conditions on the state at its beginning
	writes []step // the last one for each key
}

func (t candidate) steps() []step { return slices.Concat(t.reads, t.writes) }

// searchOrder decides the history, unless a part is too long or takes too many steps.
func (c *check) searchOrder(steps uint64) {
	budget := int64(min(steps, math.MaxInt64))
	c.tables = newTables(c.History)
	c.result.Exact = true
	for _, part := range c.independentParts(c.candidates()) {
		switch {
		case c.failed():
			return
		case len(part) > MaxSearched:
			c.result.Skipped += len(part)
			c.result.Exact = false
		case !c.searchPart(part, budget):
			c.result.Exact = false
		}
	}
}

// searchPart reports whether it found a legal order. If the part has none, it reports an anomaly.
func (c *check) searchPart(part []candidate, budget int64) bool {
	s := c.newSearch(part, budget)
	if s.run() {
		return true
	}
	if gaveUp := s.budget < 0; gaveUp {
		// Many systems keep more than they promise, and real time leaves far fewer orders.
		strict := *c
		strict.level = c.level.strict()
		return strict.level != c.level && strict.newSearch(part, budget).run()
	}
	a := Anomaly{Type: NoOrder}
	for _, t := range c.withFewerReads(part, budget) {
		if len(t.reads) > 0 {
			a.Transactions = append(a.Transactions, c.txns[t.txn].id)
		}
	}
	c.report(a)
	return false
}

// withFewerReads drops the reads of transactions as long as the history stays illegal.
func (c *check) withFewerReads(all []candidate, budget int64) []candidate {
	const attempts = 8 // so many can give up
	each := budget / attempts
	for size := (len(all) + 1) / 2; size > 0; size /= 2 {
		for from := 0; from < len(all) && budget > 0; from += size {
			to := min(from+size, len(all))
			if !slices.ContainsFunc(all[from:to], func(t candidate) bool { return len(t.reads) > 0 }) {
				continue
			}
			fewer := slices.Clone(all)
			for i := from; i < to; i++ {
				fewer[i].reads = nil
			}
			s := c.newSearch(fewer, each)
			legal := s.run()
			if !legal && s.budget >= 0 {
				all = fewer
			}
			budget -= each - s.budget + int64(c.steps.len)
		}
	}
	return all
}

// candidates returns the transactions that may have committed, by their start.
func (c *check) candidates() (all []candidate) {
	written := nones(len(c.keys))
	for t := range int32(len(c.txns)) {
		if !c.aborted(t) {
			all = append(all, c.candidate(t, written))
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(c.txns[a.txn].start, c.txns[b.txn].start) })
	return all
}

func (c *check) candidate(t int32, written []int32) candidate {
	result := candidate{txn: t}
	for i, s := range c.stepsOf(t) {
		switch own := written[s.key]; {
		case s.kind.writes():
			v := c.ofStep[i]
			written[s.key] = v
			if !c.isFinal(v) {
				continue
			}
			result.writes = append(result.writes, s)
			if s.kind == Append && (c.versions[v].before != none || c.level == ReadCommitted) {
				result.reads = append(result.reads, step{key: s.key, value: c.versions[c.older(v)].value})
			}
		case own == none || c.writer(own) != t:
			result.reads = append(result.reads, s)
		case !s.fits(c.versions[own].value): // it cannot commit: no state fits this step
			result.reads = append(result.reads, step{key: s.key, value: c.values.entries.len})
		}
	}
	return result
}

func (s step) fits(value int32) bool { return (s.value == value) != (s.kind == Differs) }

// search begins and commits transactions in each order, depth first, and remembers the states that lead nowhere.
type search struct {
	*check
	all     []candidate
	next    []int  // a ring of the candidates that have not committed; it begins at len(all)
	begun   []bool // by candidate
	missing int    // effective transactions in the ring

	undo []int32 // overwritten values

	hash   uint64 // of the ring, begun and state
	dead   map[uint64]bool
	budget int64 // negative if the search gave up
}

// tables has the state of the current search. All searches share it, so that a small part of a long history is cheap.
type tables struct {
	state   []int32 // by key: its value
	locked  []bool  // by key: a writer has begun
	existed []bool  // by value, for ReadCommitted
	changed []bool  // by key, for ReadCommitted: it has had another value than its initial one
	readers []int32 // by value: effective transactions that need it, and have not begun
	writers []int32 // by value: candidates in the ring that write it
}

func newTables(h *History) tables {
	keys, values := len(h.keys), h.values.entries.len+1
	return tables{
		state: make([]int32, keys), locked: make([]bool, keys), changed: make([]bool, keys),
		existed: make([]bool, values), readers: make([]int32, values), writers: make([]int32, values),
	}
}

// reset removes what earlier searches have left of the key and the value of a step.
func (c *check) reset(s step) {
	initial := c.keys[s.key].initial
	c.state[s.key], c.locked[s.key], c.changed[s.key] = initial, false, false
	for _, value := range [...]int32{s.value, initial} {
		c.existed[value], c.readers[value], c.writers[value] = value == initial, 0, 0
	}
}

func (c *check) newSearch(all []candidate, budget int64) *search {
	all = c.withoutUnseen(all)
	s := &search{
		check: c, all: all, budget: budget, dead: map[uint64]bool{},
		next: make([]int, len(all)+1), begun: make([]bool, len(all)),
	}
	for _, t := range all {
		for _, used := range t.steps() {
			c.reset(used)
		}
	}
	for i := range all {
		s.next[i] = i + 1
		s.countReads(&all[i], 1)
		s.countWrites(&all[i], 1)
	}
	return s
}

// withoutUnseen leaves out the transactions with an unknown outcome that cannot explain any read.
func (c *check) withoutUnseen(all []candidate) []candidate {
	valueRead, keyDiffers := map[int32]bool{}, map[int32]bool{}
	for _, t := range all {
		for _, r := range t.reads {
			valueRead[r.value] = true
			keyDiffers[r.key] = keyDiffers[r.key] || r.kind == Differs
		}
	}
	seen := func(w step) bool { return valueRead[w.value] || keyDiffers[w.key] }
	return slices.DeleteFunc(slices.Clone(all), func(t candidate) bool {
		return !c.effective[t.txn] && !slices.ContainsFunc(t.writes, seen)
	})
}

func (s *search) countReads(t *candidate, change int32) {
	for _, r := range t.reads {
		if s.effective[t.txn] && r.kind != Differs {
			s.readers[r.value] += change
		}
	}
}

func (s *search) countWrites(t *candidate, change int32) {
	for _, w := range t.writes {
		s.writers[w.value] += change
	}
	if s.effective[t.txn] {
		s.missing += int(change)
	}
}

// run reports whether it found a legal order of the remaining transactions.
func (s *search) run() bool {
	if s.missing == 0 {
		return true
	}
	if s.dead[s.hash] {
		return false
	}
	ring, firstEnd := len(s.all), int64(math.MaxInt64)
	for before := ring; s.next[before] != ring && s.budget >= 0; before = s.next[before] {
		i := s.next[before]
		t := &s.all[i]
		if s.level.RealTime() && s.txns[t.txn].start > firstEnd {
			break
		}
		firstEnd = min(firstEnd, s.txns[t.txn].end)
		s.budget -= int64(1 + len(t.reads) + len(t.writes))
		if !s.begun[i] && !s.canBegin(i) {
			continue
		}
		found := s.advance(before)
		if found {
			return true
		}
		if len(t.writes) == 0 || s.level == ReadCommitted { // it hinders no other one, so it need not wait
			break
		}
	}
	s.dead[s.hash] = true
	return false
}

func (s *search) canBegin(i int) bool {
	t := &s.all[i]
	if s.level == ReadCommitted {
		return !slices.ContainsFunc(t.reads, s.neverFitted)
	}
	if slices.ContainsFunc(t.reads, func(r step) bool { return !r.fits(s.state[r.key]) }) {
		return false
	}
	for other := s.next[len(s.all)]; s.level.Sessions() && other != i; other = s.next[other] {
		s.budget--
		if s.precedes(s.all[other].txn, t.txn) {
			return false
		}
	}
	return !slices.ContainsFunc(t.writes, func(w step) bool { return s.locked[w.key] })
}

// neverFitted reports whether no state so far explains a read.
func (s *search) neverFitted(r step) bool {
	if r.kind == Differs {
		return r.value == s.keys[r.key].initial && !s.changed[r.key]
	}
	return !s.existed[r.value]
}

// advance begins or commits the candidate after another one, runs the rest, and takes the step back.
func (s *search) advance(before int) bool {
	i := s.next[before]
	if s.begun[i] {
		return s.commit(before)
	}
	t := &s.all[i]
	s.countReads(t, -1)
	s.toggleBegun(i)
	found := s.commit(before)
	overlaps := s.level.snapshots() && len(t.reads) > 0 && len(t.writes) > 0
	if !found && overlaps {
		found = s.run()
	}
	s.toggleBegun(i)
	s.countReads(t, 1)
	return found
}

func (s *search) commit(before int) bool {
	i := s.next[before]
	t := &s.all[i]
	if s.level != ReadCommitted && slices.ContainsFunc(t.writes, s.destroys) {
		return false
	}
	hash, undo := s.hash, len(s.undo)
	s.toggleBegun(i)
	s.countWrites(t, -1)
	s.next[before] = s.next[i]
	s.hash ^= hashOf(hashCommitted, t.txn)
	for _, w := range t.writes {
		s.undo = append(s.undo, s.state[w.key])
		s.hash ^= hashOf(hashValue, s.state[w.key]) ^ hashOf(hashValue, w.value)
		s.state[w.key], s.existed[w.value] = w.value, true
		s.changed[w.key] = s.changed[w.key] || w.value != s.keys[w.key].initial
	}
	found := s.run()
	for j, w := range t.writes {
		s.state[w.key] = s.undo[undo+j]
	}
	s.next[before] = i
	s.countWrites(t, 1)
	s.toggleBegun(i)
	s.hash, s.undo = hash, s.undo[:undo]
	return found
}

// destroys reports whether a write replaces a value that a read still needs, and that cannot come back.
func (s *search) destroys(w step) bool {
	old := s.state[w.key]
	return s.readers[old] > 0 && s.writers[old] == 0
}

func (s *search) toggleBegun(i int) {
	s.begun[i] = !s.begun[i]
	s.hash ^= hashOf(hashBegun, s.all[i].txn)
	for _, w := range s.all[i].writes {
		s.locked[w.key] = s.begun[i]
	}
}

const hashBegun, hashCommitted, hashValue = 0, 1, 2

func hashOf(kind byte, n int32) uint64 {
	return xxhash.Sum64([]byte{kind, byte(n), byte(n >> 8), byte(n >> 16), byte(n >> 24)})
}
