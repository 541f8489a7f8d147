package workload

// A violation names only a few operations, and a reader must see the contradiction in them. So the checker gets parts
// of the history, until a small part is left that it still refuses.

import (
	"slices"

	"raftsim/checker/recorded"
)

// proofSteps bounds the search for a proof. These steps do not count for the verdict.
const proofSteps = 200_000

// proofSearch looks for the operations that contradict one response. It knows them by their positions in the history.
type proofSearch struct {
	*keyHistory
	misfit int
	weak   bool // reads may be old
	left   uint64
}

// proof returns the operation with the wrong response, and then those that contradict it. If the search gives up,
// they are those of evidence.
func (k *keyHistory) proof(r *recorded.Refusal, weak bool) []*operation {
	history, likely := k.run.history, k.evidence(r)
	if k.run.plan.model == lockModel { // its values repeat
		return likely
	}
	s := proofSearch{keyHistory: k, misfit: r.Misfit.Line, weak: weak, left: proofSteps}
	var all []int
	for at, o := range k.ops {
		if o != nil && at != s.misfit && o.call < likely[0].ret {
			all = append(all, at)
		}
	}
	without := func(isOut func(*operation) bool) []int {
		return slices.DeleteFunc(slices.Clone(all), func(at int) bool { return isOut(history[at]) })
	}
	if s.proves(without(func(o *operation) bool { return o.refused() || !slices.Contains(likely, o) })) {
		return k.withExpected(likely)
	}
	for _, part := range [][]int{without((*operation).refused), all} { // a refusal is the hardest proof to read
		if !s.proves(part) {
			continue
		}
		named := []*operation{likely[0], k.firstLost(r)}
		for _, at := range slices.Backward(s.smallest(part)) {
			named = append(named, history[at])
		}
		named = distinct(named)
		if s.left > 0 && slices.ContainsFunc(named, func(o *operation) bool { return !slices.Contains(likely, o) }) {
			return k.withExpected(named)
		}
		break
	}
	return likely
}

// withExpected adds the write of the value that a refused cas has expected.
func (k *keyHistory) withExpected(named []*operation) []*operation {
	for _, o := range named {
		if o.refused() {
			named = append(named, k.writers[o.Old])
		}
	}
	return distinct(named)
}

// smallest takes operations out of a proof, the oldest ones first.
func (s *proofSearch) smallest(part []int) []int {
	for size := (len(part) + 1) / 2; size > 0; size /= 2 {
		for from := 0; from < len(part); {
			rest := slices.Delete(slices.Clone(part), from, min(from+size, len(part)))
			if s.proves(rest) {
				part = rest
			} else {
				from += size
			}
		}
	}
	return part
}

// proves reports whether some operations contradict the wrong response, whatever the others have done.
func (s *proofSearch) proves(part []int) bool {
	if s.left == 0 {
		return false
	}
	found, err := historyOf(s.only(append(slices.Clone(part), s.misfit)), s.weak).Judge(s.left)
	if err != nil {
		return false
	}
	s.left -= min(s.left, found.Steps)
	return len(found.Refused) > 0 && found.Refused[0].Misfit.Line == s.misfit
}

// only returns a part of the history that has a legal order if the whole has one. Each value is written once, so a
// write can go together with all that shows its value. But any change may explain a refusal, and any delete an empty key.
func (k *keyHistory) only(part []int) []*operation {
	ops := make([]*operation, len(k.ops))
	var lastRefusal, lastEmpty int64
	for _, at := range part {
		o := k.ops[at]
		ops[at] = o
		switch {
		case o.refused():
			lastRefusal = max(lastRefusal, o.ret)
		case !o.needsEmptyKey():
		case o.outcome == unknown:
			lastEmpty = k.run.events + 1
		default:
			lastEmpty = max(lastEmpty, o.ret)
		}
	}
	gone := map[string]bool{}
	for at, o := range k.ops {
		switch {
		case o == nil || ops[at] != nil || o.isRead():
		case o.call < lastRefusal, o.verb.does == deletes && o.call < lastEmpty:
			ops[at] = o.withoutCondition()
		case o.written() != "":
			gone[o.Value] = true
		}
	}
	for _, at := range part {
		if o := ops[at]; o.verb.does == swaps && gone[o.Old] {
			ops[at] = o.withoutCondition()
		} else {
			ops[at] = o.without(func(value string) bool { return gone[value] })
		}
	}
	return ops
}

func (o *operation) needsEmptyKey() bool {
	if o.verb.does == swaps {
		return o.Old == ""
	}
	return o.isRead() && o.seen == ""
}
