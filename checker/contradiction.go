package checker

import "slices"

// This file finds the few operations of a history that contradict each other.

// naming returns the evidence with these operations. It skips nil.
func naming(ops ...*Operation) (e Evidence) {
	for _, o := range ops {
		if o != nil {
			e = e.With(o.Client, o.Seq)
		}
	}
	return e
}

// answerAt returns the last answer to the same client that named an index before an operation began, or nil.
func (h *History) answerAt(index uint64, before *Operation) (found *Operation) {
	for i := range h.ops {
		if o := &h.ops[i]; o.completed(before.call) && o.ReadAt == index && o.Client == before.Client {
			found = o
		}
	}
	return found
}

// seenMarks returns the ids in the state that an operation has found: that of its answer, or the one that
// it has swapped. ok is false if the operation shows no state.
func (h *History) seenMarks(o *Operation, until uint64) (marks []uint64, ok bool) {
	switch {
	case o.reads(until):
		return h.marks(o.Observed, o.observed, new([1]uint64)), true
	case o.Kind == OpCAS && o.completed(until):
		return h.marks(o.Expected, o.expected, new([1]uint64)), true
	}
	return nil, false
}

// writtenMarks returns the ids that an operation writes if it takes effect.
func (h *History) writtenMarks(o *Operation) []uint64 {
	if o.Kind == OpDelete {
		return []uint64{o.Written}
	}
	return h.at(o.wrote)
}

// writerSeenBy returns the write of the newest id in the state that an operation has found, or nil. It
// prefers a write of the same key.
func (h *History) writerSeenBy(o *Operation) (found *Operation) {
	marks, _ := h.seenMarks(o, never)
	for i := 0; i < len(h.ops) && len(marks) > 0; i++ {
		if w := &h.ops[i]; (found == nil || w.key == o.key) && slices.Contains(h.writtenMarks(w), marks[len(marks)-1]) {
			found = w
		}
	}
	return found
}

// evidence names the culprit, the write that it has missed, the write that it has seen, and the reads that
// prove the order of these writes. If there is no such proof, it names the newest operations without
// which the history is legal, as many as fit. Writes that only explain a value come last.
func (s *story) evidence() Evidence {
	culprit := &s.h.ops[s.culprit]
	if proof := s.proof(culprit); proof != nil {
		return naming(proof...)
	}
	ops := slices.Clone(s.ops)
	for i := 0; i < len(ops) && len(ops) <= maxThinned; i++ {
		if rest := slices.Concat(ops[:i], ops[i+1:]); ops[i] != s.culprit && !s.explains(ops[i], rest) && s.illegal(rest, s.until) {
			ops, i = rest, i-1
		}
	}
	named, last := []*Operation{culprit}, []*Operation{s.h.writerSeenBy(culprit)}
	for _, at := range slices.Backward(ops[max(0, len(ops)-maxThinned):]) {
		if o := &s.h.ops[at]; o.Kind != OpDelete && s.explains(at, ops) {
			last = append(last, o)
		} else {
			named = append(named, o)
		}
	}
	return naming(append(named, last...)...)
}

// maxThinned is the largest number of operations that evidence tries to do without, one by one.
const maxThinned = 64

// explains reports whether other operations may need one for their answers. If not, a legal history stays
// legal without it: see pruner.
func (s *story) explains(at int32, others []int32) bool {
	o := &s.h.ops[at]
	wrote := s.h.writtenMarks(o)
	return len(wrote) > 0 && slices.ContainsFunc(others, func(other int32) bool {
		p := &s.h.ops[other]
		marks, _ := s.h.seenMarks(p, s.until)
		if p.Kind == OpCAS && !p.completed(s.until) {
			marks = s.h.marks(p.Expected, p.expected, new([1]uint64))
		}
		return o.Kind == OpDelete && p.Kind == OpAppend || slices.Contains(marks, wrote[0])
	})
}

// reign has the operations that show when the state of a key was that after one write: the write itself,
// and the reads of that state.
type reign struct {
	write       *Operation
	first, last *Operation // the one that returned first, or nil, and the one that began last
}

// proof looks for a write that took effect after a write which the culprit has seen, and before the
// culprit began, but which the culprit has not seen. It returns the shortest such proof, or nil.
func (s *story) proof(culprit *Operation) (best []*Operation) {
	marks, sees := s.h.seenMarks(culprit, s.until)
	reigns, byMark := s.reigns(culprit)
	if !sees || byMark == nil {
		return nil
	}
	var seen *Operation
	saw := make(map[*reign]bool)
	for i, mark := range marks {
		r := byMark[mark]
		if r == nil { // no operation had written this value
			return []*Operation{culprit, s.h.writerSeenBy(culprit)}
		}
		if slices.Contains(marks[:i], mark) { // it took effect twice
			return []*Operation{culprit, r.write}
		}
		seen, saw[r] = r.write, true
	}
	consider := func(ops ...*Operation) {
		var proof []*Operation
		for _, o := range ops {
			if o != nil && !slices.Contains(proof, o) {
				proof = append(proof, o)
			}
		}
		if best == nil || len(proof) <= len(best) {
			best = proof
		}
	}
	for _, missed := range reigns {
		if saw[missed] || missed.first == nil {
			continue
		}
		w := missed.write
		replaced := w.Kind == OpCAS && w.Expected == culprit.Observed && culprit.reads(s.until)
		if w.Kind == OpCAS && culprit.Swapped && w.Expected == culprit.Expected { // both have replaced the same state
			consider(culprit, w, seen, missed.endsBefore(s.until))
		}
		done := missed.endsBefore(culprit.call)
		if done == nil {
			continue
		}
		if replaced || len(marks) == 0 {
			consider(culprit, w, seen, done)
		}
		for _, mark := range marks {
			for _, later := range [...]*Operation{missed.last, w} {
				if r := byMark[mark]; r.endsBefore(later.call) != nil {
					consider(culprit, w, r.write, done, later, r.endsBefore(later.call))
				}
			}
		}
	}
	return best
}

// endsBefore returns an operation which shows that the write took effect before a position, or nil.
func (r *reign) endsBefore(position uint64) *Operation {
	for _, o := range [...]*Operation{r.write, r.first} {
		if o != nil && o.completed(position) {
			return o
		}
	}
	return nil
}

// reigns returns the reigns of all writes but the culprit, in order and by the ids that they write. It
// returns nil if two writes have the same id.
func (s *story) reigns(culprit *Operation) (all []*reign, byMark map[uint64]*reign) {
	byMark = make(map[uint64]*reign)
	for _, at := range s.ops {
		o := &s.h.ops[at]
		if o == culprit || o.Kind == OpGet || o.reads(s.until) {
			continue
		}
		r := &reign{write: o, last: o}
		if all = append(all, r); o.completed(s.until) {
			r.first = o
		}
		for _, mark := range s.h.writtenMarks(o) {
			if byMark[mark] != nil {
				return nil, nil
			}
			byMark[mark] = r
		}
	}
	for _, at := range s.ops {
		o := &s.h.ops[at]
		marks, _ := s.h.seenMarks(o, s.until)
		if o == culprit || !o.reads(s.until) || len(marks) == 0 || byMark[marks[len(marks)-1]] == nil {
			continue
		}
		r := byMark[marks[len(marks)-1]]
		if r.first == nil || o.ret < r.first.ret {
			r.first = o
		}
		if o.call > r.last.call {
			r.last = o
		}
	}
	return all, byMark
}
