package judge

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// readsBack returns a violation for each mark with which the reads of the key go back for a client. The checker must
// have accepted the history with stale reads.
func (k *keyHistory) readsBack() (all []checker.Violation, decided bool) {
	ops := slices.DeleteFunc(k.operations(), func(o *history.Operation) bool { return o.Outcome == history.Failed || o.Whole != nil && o.IsRead() })
	changes := changesIn(ops)
	verdict := func(last int) checker.Verdict { return newSearch(ops, changes[:last+1], k.steps).verdict() }
	// The states of a log are prefixes of each other, so only a value needs a search.
	first := slices.IndexFunc(changes, k.goesBack)
	if last := len(changes) - 1; last >= 0 && changes[last].read.Verb.Does == workplan.Reads {
		switch verdict(last) {
		case checker.NotLinearizable:
			first = sort.Search(last, func(at int) bool { return verdict(at) == checker.NotLinearizable })
		case checker.Inconclusive:
			return nil, false
		}
	}
	named := map[harm]bool{}
	for at := first; at >= 0 && at < len(changes); at++ {
		c := changes[at]
		if h := k.run.between(harm{}, c.before, c.read); !named[h] && (at == first || k.goesBack(c)) {
			all, named[h] = append(all, h.marked(wentBack(ops, changes[:at+1]), h.when())), true
		}
	}
	return all, true
}

// goesBack reports whether a change goes back in each order of the writes.
func (k *keyHistory) goesBack(c change) bool {
	if c.before != nil && k.run.Plan.Model == workplan.SetModel {
		return slices.ContainsFunc(c.before.List, func(element string) bool { return !slices.Contains(c.read.List, element) })
	}
	if c.before == nil || c.before.Seen == "" {
		return c.before != nil && len(c.read.List) < len(c.before.List)
	} else if c.read.Seen == "" {
		return !slices.ContainsFunc(k.operations(), func(o *history.Operation) bool {
			return o.Verb.Does == workplan.Deletes && o.Outcome != history.Failed && o.Call < c.read.Return
		})
	}
	return k.certainAt[c.read.Seen] < k.writers[c.before.Seen].Call
}

// change is a read with another answer than the read before it of that client, which may be nil.
type change struct{ read, before *history.Operation }

// changesIn returns the changes among the operations on a key, in the order of their answers.
func changesIn(ops []*history.Operation) (all []change) {
	last := map[uint64]*history.Operation{}
	for _, o := range ops {
		if before := last[o.ClientID]; o.IsRead() && (before == nil || before.Seen != o.Seen || !slices.Equal(before.List, o.List)) {
			all = append(all, change{read: o, before: before})
			last[o.ClientID] = o
		}
	}
	slices.SortFunc(all, func(a, b change) int { return int(a.read.Return - b.read.Return) })
	return all
}

// wentBack returns the violation of the last change. It names the writes of both values, and reads that saw them in the other order.
func wentBack(ops []*history.Operation, changes []change) checker.Violation {
	wrong := changes[len(changes)-1]
	named := []*history.Operation{wrong.read, wrong.before}
	older, newer := wrong.read.Seen, cmp.Or(wrong.before, wrong.read).Seen
	for _, o := range ops {
		if o.Value == older || o.Value == newer {
			named = append(named, o)
		}
	}
	for _, c := range slices.Backward(changes) {
		if older != newer && c.before != nil && c.before.Seen == older && c.read.Seen == newer {
			named = append(named, c.read, c.before)
		}
	}
	return unmarked(checker.SessionOrder, "read-went-back", fmt.Sprintf("the reads of %s go back once %s returned", wrong.read.Key, wrong.read.Label()), history.Distinct(named))
}
