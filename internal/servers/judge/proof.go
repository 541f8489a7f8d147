package judge

// A violation names only a few operations, and a reader must see the contradiction in them. So the checker gets parts
// of the history, until a small part is left that it still refuses.

import (
	"slices"

	"raftsim/checker/recorded"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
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
func (k *keyHistory) proof(r *recorded.Refusal, weak bool) []*history.Operation {
	ops, likely := k.run.History, k.evidence(r)
	if k.run.Plan.Model == workplan.LockModel { // its values repeat
		return likely
	}
	s := proofSearch{keyHistory: k, misfit: r.Misfit.Line, weak: weak, left: proofSteps}
	var all []int
	for at, o := range k.ops {
		if o != nil && at != s.misfit && o.Call < likely[0].Return {
			all = append(all, at)
		}
	}
	apartFrom := func(isOut func(*history.Operation) bool) []int {
		return slices.DeleteFunc(slices.Clone(all), func(at int) bool { return isOut(ops[at]) })
	}
	if s.proves(apartFrom(func(o *history.Operation) bool { return o.Refused() || !slices.Contains(likely, o) })) {
		return k.withExpected(likely)
	}
	for _, part := range [][]int{apartFrom((*history.Operation).Refused), all} { // a refusal is the hardest proof to read
		if !s.proves(part) {
			continue
		}
		named := []*history.Operation{likely[0], k.firstLost(r)}
		for _, at := range slices.Backward(s.smallest(part)) {
			named = append(named, ops[at])
		}
		named = history.Distinct(named)
		if s.left > 0 && slices.ContainsFunc(named, func(o *history.Operation) bool { return !slices.Contains(likely, o) }) {
			return k.withExpected(named)
		}
		break
	}
	return likely
}

// withExpected adds the write of the value that a refused cas has expected.
func (k *keyHistory) withExpected(named []*history.Operation) []*history.Operation {
	for _, o := range named {
		if o.Refused() {
			named = append(named, k.writers[o.Old])
		}
	}
	return history.Distinct(named)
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
func (k *keyHistory) only(part []int) []*history.Operation {
	ops := make([]*history.Operation, len(k.ops))
	var lastRefusal, lastEmpty int64
	for _, at := range part {
		o := k.ops[at]
		ops[at] = o
		switch {
		case o.Refused():
			lastRefusal = max(lastRefusal, o.Return)
		case !needsEmptyKey(o):
		case o.Outcome == history.Unknown:
			lastEmpty = k.run.Events + 1
		default:
			lastEmpty = max(lastEmpty, o.Return)
		}
	}
	gone := map[string]bool{}
	for at, o := range k.ops {
		switch {
		case o == nil || ops[at] != nil || o.IsRead():
		case o.Call < lastRefusal, o.Verb.Does == workplan.Deletes && o.Call < lastEmpty:
			ops[at] = withoutCondition(o)
		case o.Written() != "":
			gone[o.Value] = true
		}
	}
	for _, at := range part {
		if o := ops[at]; o.Verb.Does == workplan.Swaps && gone[o.Old] {
			ops[at] = withoutCondition(o)
		} else {
			ops[at] = without(o, func(value string) bool { return gone[value] })
		}
	}
	return ops
}

func needsEmptyKey(o *history.Operation) bool {
	if o.Verb.Does == workplan.Swaps {
		return o.Old == ""
	}
	return o.IsRead() && o.Seen == ""
}
