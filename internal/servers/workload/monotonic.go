package workload

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"raftsim/checker"
)

// readsBack returns a violation for each mark with which the reads of the key go back for a client. The checker must
// have accepted the history with stale reads.
func (k *keyHistory) readsBack() (all []checker.Violation, decided bool) {
	ops := slices.DeleteFunc(k.operations(), func(o *operation) bool { return o.outcome == failed || o.whole != nil && o.isRead() })
	changes := changesIn(ops)
	verdict := func(last int) checker.Verdict { return newSearch(ops, changes[:last+1], k.steps).verdict() }
	// The states of a log are prefixes of each other, so only a value needs a search.
	first := slices.IndexFunc(changes, k.goesBack)
	if last := len(changes) - 1; last >= 0 && changes[last].read.verb.does == reads {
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
	if c.before != nil && k.run.plan.model == setModel {
		return slices.ContainsFunc(c.before.list, func(element string) bool { return !slices.Contains(c.read.list, element) })
	}
	if c.before == nil || c.before.seen == "" {
		return c.before != nil && len(c.read.list) < len(c.before.list)
	} else if c.read.seen == "" {
		return !slices.ContainsFunc(k.operations(), func(o *operation) bool { return o.verb.does == deletes && o.outcome != failed && o.call < c.read.ret })
	}
	return k.certainAt[c.read.seen] < k.writers[c.before.seen].call
}

// change is a read with another answer than the read before it of that client, which may be nil.
type change struct{ read, before *operation }

// changesIn returns the changes among the operations on a key, in the order of their answers.
func changesIn(ops []*operation) (all []change) {
	last := map[uint64]*operation{}
	for _, o := range ops {
		if before := last[o.client]; o.isRead() && (before == nil || before.seen != o.seen || !slices.Equal(before.list, o.list)) {
			all = append(all, change{read: o, before: before})
			last[o.client] = o
		}
	}
	slices.SortFunc(all, func(a, b change) int { return int(a.read.ret - b.read.ret) })
	return all
}

// wentBack returns the violation of the last change. It names the writes of both values, and reads that saw them in the other order.
func wentBack(ops []*operation, changes []change) checker.Violation {
	wrong := changes[len(changes)-1]
	named := []*operation{wrong.read, wrong.before}
	older, newer := wrong.read.seen, cmp.Or(wrong.before, wrong.read).seen
	for _, o := range ops {
		if o.Value == older || o.Value == newer {
			named = append(named, o)
		}
	}
	for _, c := range slices.Backward(changes) {
		if older != newer && c.before != nil && c.before.seen == older && c.read.seen == newer {
			named = append(named, c.read, c.before)
		}
	}
	return unmarked(checker.SessionOrder, "read-went-back", fmt.Sprintf("the reads of %s go back once %s returned", wrong.read.Key, wrong.read.name()), distinct(named))
}
