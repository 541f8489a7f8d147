package checker

import (
	"fmt"
	"slices"
)

// operationsShown is the largest number of operations that an explanation lists.
const operationsShown = 12

// explain returns a violation that shows why the history of a key is not linearizable, with the step
// from which on it was not. It looks for the shortest illegal prefix by bisection on the returns,
// because every prefix of a legal history is legal. Then it removes operations as long as the rest
// stays illegal. Each attempt has the whole budget, and all together have 16 times as much. When
// that is used up, explain returns the shortest history so far. An attempt that runs out of budget
// counts as legal.
func (c *Checker) explain(h *History, ops []int32, budget uint64, rule string) Violation {
	s := story{c: c, h: h, ops: ops, budget: max(budget, DefaultBudget)}
	s.left = 16 * s.budget
	s.shortestPrefix()
	s.takeOutClusters()
	s.takeOutReads()
	culprit := &h.ops[s.culprit]
	v := Violation{Property: Linearizability, Rule: rule, Step: culprit.Return, Detail: s.tell(), Against: s.evidence(), Mark: h.markOfRead(culprit)}
	if v.Mark != culprit.Kind.String() {
		v.Parts.Headline = v.Mark
	}
	return v
}

// story is an illegal history of one key that explain is shortening.
type story struct {
	c       *Checker
	h       *History
	ops     []int32
	culprit int32  // the history became illegal when it returned; it is never removed
	until   uint64 // when the culprit returned
	budget  uint64 // of one attempt
	left    uint64 // of all attempts
}

func (s *story) illegal(ops []int32, until uint64) bool {
	var k KeyReport
	s.c.decide(s.h, ops, until, min(s.budget, s.left), &k)
	s.left -= min(s.left, k.Steps+uint64(len(ops)))
	return k.Search == AnswerIllegal
}

// shortestPrefix cuts the history after the first return that makes it illegal.
func (s *story) shortestPrefix() {
	var returns []int32 // completed operations by return
	for _, at := range s.ops {
		if s.h.ops[at].ret != 0 {
			returns = append(returns, at)
		}
	}
	slices.SortFunc(returns, func(a, b int32) int {
		if s.h.ops[a].ret < s.h.ops[b].ret {
			return -1
		}
		return 1
	})
	low, high := 0, len(returns)-1 // illegal after returns[high]
	for low < high {
		middle := low + (high-low)/2
		if s.illegal(s.ops, s.h.ops[returns[middle]].ret) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	s.culprit = returns[high]
	s.until = s.h.ops[s.culprit].ret
	s.ops = slices.DeleteFunc(slices.Clone(s.ops), func(at int32) bool { return s.h.ops[at].call >= s.until })
}

// takeOutClusters removes whole clusters. A cluster is a value with all operations that read it,
// and with the values that compare-and-sets made from it or replaced by it. If a history is legal,
// the rest is legal, because each read still has the same last write before it. So if the rest is
// illegal, it shows the fault of the whole history. Values that grow by appends have no such simple
// relation, so they stay.
func (s *story) takeOutClusters() {
	if slices.ContainsFunc(s.ops, func(at int32) bool { return s.h.ops[at].Kind == OpAppend }) {
		return
	}
	clusters := s.clusters()
	for size := (len(clusters) + 1) / 2; size > 0 && len(clusters) > 1; size /= 2 {
		for from := 0; from < len(clusters) && len(clusters) > 1; {
			to := min(from+size, len(clusters))
			rest := slices.Concat(clusters[:from], clusters[to:])
			ops := slices.Concat(rest...)
			slices.Sort(ops)
			if slices.Contains(ops, s.culprit) && s.illegal(ops, s.until) {
				clusters, s.ops = rest, ops
			} else {
				from = to
			}
		}
	}
}

// clusters groups the operations. The groups are ordered by their first operation.
func (s *story) clusters() [][]int32 {
	var number pairTable // (cell, 0) -> position in leader
	var leader []uint32
	root := func(i uint32) uint32 {
		for leader[i] != i {
			i = leader[i]
		}
		return i
	}
	of := func(cell uint64) uint32 {
		i, ok := number.find(cell, 0)
		if !ok {
			i = uint32(len(leader))
			number.put(cell, 0, i)
			leader = append(leader, i)
		}
		return root(i)
	}
	touches := func(o *Operation) uint32 {
		if o.reads(s.until) {
			return of(o.Observed)
		}
		return of(o.Written)
	}
	for _, at := range s.ops {
		if o := &s.h.ops[at]; o.Kind == OpCAS && (!o.completed(s.until) || o.Swapped) {
			from, into := of(o.Expected), of(o.Written)
			leader[from] = into
		}
	}
	var position pairTable // (root, 0) -> position in groups
	var groups [][]int32
	for _, at := range s.ops {
		r := uint64(touches(&s.h.ops[at]))
		i, ok := position.find(r, 0)
		if !ok {
			i = uint32(len(groups))
			position.put(r, 0, i)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], at)
	}
	return groups
}

// takeOutReads removes single operations that change nothing. Without such an operation, a legal
// history stays legal.
func (s *story) takeOutReads() {
	for i := 0; i < len(s.ops) && s.left > 0; {
		o := &s.h.ops[s.ops[i]]
		if s.ops[i] != s.culprit && (o.Kind == OpGet || o.reads(s.until)) {
			if rest := slices.Concat(s.ops[:i], s.ops[i+1:]); s.illegal(rest, s.until) {
				s.ops = rest
				continue
			}
		}
		i++
	}
}

// tell returns the line. It names the operation whose return made the history illegal, and then
// lists the remaining operations by invocation.
func (s *story) tell() string {
	culprit := &s.h.ops[s.culprit]
	line := fmt.Appendf(nil, "k%d has no legal order once c%d#%d returned: ", culprit.Key, culprit.Client, culprit.Seq)
	shown := s.ops
	if hidden := len(shown) - operationsShown; hidden > 0 {
		line = fmt.Appendf(line, "(%d earlier); ", hidden)
		shown = shown[hidden:]
	}
	for i, at := range shown {
		if i > 0 {
			line = append(line, "; "...)
		}
		line = s.h.Describe(line, &s.h.ops[at])
	}
	return string(line)
}
