package checker

import (
	"cmp"
	"math"
	"slices"
)

// zones finds a legal order without a search, or finds that there is none (Gibbons and Korach,
// Testing Shared Memories, 1997).
//
// If all written contents are different, each answer tells which write it saw. A write stands in
// the order directly before the operations that saw it. A compare-and-set saw one write and is a
// write itself. So each put begins a chain, and the operations of a chain stand together:
//
//   - in a chain, an operation must not return before one ahead of it is invoked;
//   - chain A must precede chain B if an operation of A returns before one of B is invoked. So only
//     two numbers of a chain count, its zone: the first return and the last invocation;
//   - two chains that must precede each other are a contradiction. If no two chains are, the order
//     is that of the smaller number of their zones.
//
// If some contents were written twice, the answers that saw them are ignored at first. An order
// that is impossible then is impossible with them. Otherwise each of these answers is assigned to a
// write that is likely. If that gives a legal order, it is one. If not, nothing is known.
type zones struct {
	items  []placed
	count  []int32 // by node: writes in items
	writer []int32 // by node: one of them
	source []int32 // by item: the item whose write it saw, or one of the following
	child  []int32 // by item, and the beginning: the swap that replaces what it wrote
	reader []int32 // by item, and the beginning: the last read that saw it
	next   []int32 // by item: the read before it of the same write
	used   []bool  // by item: it is part of the order
	order  []int32
	chains []chain
	check  replay
	proof  int64 // after a contradiction: likely the place of the return that completed it, or 0
}

const (
	sawNothing = -1 // a put, or an answer that is ignored
	sawUnsure  = -2 // the content was written more than once
)

// chain is a part of the order.
type chain struct {
	firstRet, lastCall int64
	first, last        int32 // the items of these
	from, to           int32 // in zones.order
}

func (c *chain) place() int64 { return min(c.firstRet, c.lastCall) }

// decide looks for a legal order of items, which are sorted by invocation. Nodes below the limit
// may be seen by more than one operation.
func (z *zones) decide(items []placed, nodes int) (Answer, []int32) {
	z.items, z.proof = items, 0
	clearly := z.findSources(nodes)
	if !z.arrange() {
		return AnswerIllegal, nil
	}
	if !clearly {
		if !z.guess() || !z.arrange() {
			return AnswerUnknown, nil
		}
	}
	order, ok := z.check.complete(items, z.order)
	if !ok {
		return AnswerUnknown, nil
	}
	return AnswerLegal, order
}

// findSources assigns each operation to the write that it saw. It reports whether all are certain.
// Operations of unknown outcome are used if one that is used saw their write, and could see no
// other.
func (z *zones) findSources(nodes int) (clearly bool) {
	n := len(z.items)
	z.count, z.writer = emptied(z.count, nodes), emptied(z.writer, nodes)
	z.source, z.used = emptied(z.source, n), emptied(z.used, n)
	z.count[0], z.writer[0] = 1, int32(n) // the missing key at the beginning
	for i := range z.items {
		if do := &z.items[i].action; do.writes() && do.cell < uint64(nodes) {
			z.count[do.cell]++
			z.writer[do.cell] = int32(i)
		}
	}
	clearly = true
	z.order = z.order[:0] // for now, the used items whose source is to be found
	for i := range z.items {
		it := &z.items[i]
		z.source[i] = sawNothing
		if it.action.does == doDiffer {
			clearly = false
		} else if it.ret != math.MaxInt64 {
			z.used[i] = true
			z.order = append(z.order, int32(i))
		}
	}
	for len(z.order) > 0 {
		i := z.order[len(z.order)-1]
		z.order = z.order[:len(z.order)-1]
		node, saw := z.items[i].action.sees()
		if !saw {
			continue
		}
		switch z.count[node] {
		case 0:
			z.source[i] = i // a contradiction: see arrange
		case 1:
			from := z.writer[node]
			if z.source[i] = from; int(from) < n && !z.used[from] {
				z.used[from] = true
				z.order = append(z.order, from)
			}
		default:
			z.source[i], clearly = sawUnsure, false
		}
	}
	return clearly
}

// arrange puts the used items in order. It reports false if there is a contradiction.
func (z *zones) arrange() bool {
	n := len(z.items)
	z.child, z.reader, z.next = emptied(z.child, n+1), emptied(z.reader, n+1), emptied(z.next, n)
	for i := range z.child {
		z.child[i], z.reader[i] = -1, -1
	}
	left := 0
	for i := n - 1; i >= 0; i-- { // backwards: the reads of a write are then linked by invocation
		from := z.source[i]
		if !z.used[i] || from == sawUnsure && z.items[i].action.does == doRead {
			continue
		}
		left++
		switch {
		case from < 0:
		case z.items[i].action.does == doRead:
			z.next[i], z.reader[from] = z.reader[from], int32(i)
		case z.child[from] >= 0:
			return z.contradict(int32(i), z.child[from]) // both replaced the same write
		default:
			z.child[from] = int32(i)
		}
	}
	z.order, z.chains = z.order[:0], z.chains[:0]
	if !z.follow(int32(n)) {
		return false
	}
	for i := range z.items {
		if z.used[i] && z.source[i] < 0 && z.items[i].action.does != doRead && !z.follow(int32(i)) {
			return false
		}
	}
	return len(z.order) == left && z.sortChains()
}

// follow appends the chain that begins with a write. It reports false if the chain is against real
// time.
func (z *zones) follow(write int32) bool {
	c := chain{firstRet: math.MaxInt64, first: write, last: write, from: int32(len(z.order))}
	if write == int32(len(z.items)) {
		c.firstRet = 0 // before everything else
	}
	take := func(i int32) bool {
		it := &z.items[i]
		if it.ret < c.lastCall {
			return z.contradict(i, c.last)
		}
		if it.call > c.lastCall {
			c.lastCall, c.last = it.call, i
		}
		if it.ret < c.firstRet {
			c.firstRet, c.first = it.ret, i
		}
		z.order = append(z.order, i)
		return true
	}
	for ; write >= 0; write = z.child[write] {
		if int(write) < len(z.items) && !take(write) {
			return false
		}
		for read := z.reader[write]; read >= 0; read = z.next[read] {
			if !take(read) {
				return false
			}
		}
		if len(z.order) > len(z.items) {
			return false
		}
	}
	c.to = int32(len(z.order))
	z.chains = append(z.chains, c)
	return true
}

// sortChains reports false if two chains must precede each other.
func (z *zones) sortChains() bool {
	slices.SortFunc(z.chains, func(a, b chain) int {
		return cmp.Or(cmp.Compare(a.place(), b.place()), cmp.Compare(a.from, b.from))
	})
	// In this order, no chain may have a return before the last invocation of one ahead of it.
	lastCall, last := int64(0), 0
	sorted := make([]int32, 0, len(z.order))
	for i := range z.chains {
		c, before := &z.chains[i], &z.chains[last]
		if c.firstRet < lastCall {
			return z.contradict(c.first, c.last, before.first, before.last)
		}
		if c.lastCall > lastCall {
			lastCall, last = c.lastCall, i
		}
		sorted = append(sorted, z.order[c.from:c.to]...)
	}
	z.order = sorted
	return true
}

// contradict notes the items that contradict each other, and returns false.
func (z *zones) contradict(items ...int32) bool {
	for _, i := range items {
		if int(i) < len(z.items) && z.items[i].ret != math.MaxInt64 {
			z.proof = max(z.proof, z.items[i].ret)
		}
	}
	return false
}

// guess assigns each uncertain answer to the last write of its content that was invoked before the
// answer. It reports false if there is none that is free.
func (z *zones) guess() bool {
	var unsure []int32
	for i := range z.items {
		if z.source[i] == sawUnsure {
			unsure = append(unsure, int32(i))
		}
	}
	slices.SortFunc(unsure, func(a, b int32) int {
		return cmp.Or(cmp.Compare(z.items[a].ret, z.items[b].ret), cmp.Compare(a, b))
	})
	return z.assign(unsure)
}

// emptied returns a slice of n zeros, in the memory of an old one if that is large enough.
func emptied[T any](old []T, n int) []T {
	old = slices.Grow(old[:0], n)[:n]
	clear(old)
	return old
}

// assign gives each of these items, sorted by return, a write of the content that it saw.
func (z *zones) assign(unsure []int32) bool {
	none := int32(-1)
	last := z.writer // by node: the last write until now
	for i := range last {
		last[i] = none
	}
	last[0] = int32(len(z.items))
	before := make([]int32, len(z.items)+1) // by write: the one before it
	before[len(z.items)] = none
	taken := make([]bool, len(z.items)+1) // by write: a swap has replaced it
	invoked := 0
	for _, at := range unsure {
		it := &z.items[at]
		for ; invoked < len(z.items) && z.items[invoked].call < it.ret; invoked++ {
			do := &z.items[invoked].action
			if do.writes() && do.cell < uint64(len(last)) && (z.used[invoked] || do.does == doWrite) {
				before[invoked], last[do.cell] = last[do.cell], int32(invoked)
			}
		}
		node, _ := it.action.sees()
		from := last[node]
		if it.action.does != doRead {
			for from >= 0 && (taken[from] || from == at) {
				from = before[from]
			}
		}
		if from < 0 {
			return false
		}
		if it.action.does != doRead {
			taken[from] = true
			if from == last[node] {
				last[node] = before[from]
			}
		}
		z.source[at] = from
		if int(from) < len(z.items) {
			z.used[from] = true
		}
	}
	return true
}
