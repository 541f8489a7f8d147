package workload

// The checker of single keys sees a transaction as its parts: a get for the first read of each key, and a put or a delete for
// the last write. The writes are linearizable at each level. The reads may be old unless the level is strict.

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
)

// inParts returns a copy of the run for the checker, whose history has the parts in place of the transactions.
// It lacks dirty reads, which isolation.go names.
func (run *runState) inParts() *runState {
	if run.isInParts || !run.plan.hasTransactions() {
		return run
	}
	split, dirty := *run, run.dirtyValues()
	split.history, split.isInParts = nil, true
	for _, o := range run.history {
		if !o.verb.isTransaction() {
			split.history = append(split.history, o)
		}
		for _, s := range slices.Concat(o.firstReads(), o.lastWrites()) {
			split.history = append(split.history, run.partOf(o, s))
		}
	}
	split.history = slices.DeleteFunc(split.history, func(o *operation) bool { return dirty[o.seen] })
	return &split
}

func (run *runState) partOf(o *operation, s access) *operation {
	part := *o
	part.whole, part.transaction = o, transaction{}
	part.Key, part.key, part.Value = s.Key, numberAfter("k", s.Key), s.Value
	part.verb = &verb{name: o.Name, does: writes}
	if !s.Write {
		part.verb.does, part.seen, part.Value = reads, s.Value, ""
		part.mayBeOld = !run.plan.isolation.RealTime()
	} else if s.Value == "" {
		part.verb.does = deletes
	}
	return &part
}

// wholeOperations replaces parts by their transactions.
func wholeOperations(parts []*operation) (all []*operation) {
	for _, o := range parts {
		if !slices.Contains(all, o.whole) {
			all = append(all, cmp.Or(o.whole, o))
		}
	}
	return all
}

// isAboutPart reports whether the wrong response of a violation is that of a transaction.
func (ch *keyCheck) isAboutPart(v checker.Violation) bool {
	wrong := v.Against.Operations[0]
	return slices.ContainsFunc(ch.history, func(o *operation) bool {
		return o.whole != nil && o.client == wrong.Client && o.Number == wrong.Seq
	})
}

// adviseOnRefusals is for servers whose cas is a transaction on an old snapshot. The level alone must not allow that:
// other servers have old listings and a linearizable cas, and would pass with any refusal.
func (ch *keyCheck) adviseOnRefusals(violations []checker.Violation) {
	mark := harm{kind: wrongRefusal, verb: "cas"}.mark()
	for i, v := range violations {
		if v.Mark == mark && !ch.plan.isolation.RealTime() {
			violations[i].Detail += ". A cas must be linearizable at each level, also if it is refused"
		}
	}
}

// adviseOnLevel tells the violations of single keys from those of the level, which may order writes against real time.
func (ch *transactionCheck) adviseOnLevel(violations []checker.Violation) {
	if len(violations) == 0 || ch.plan.isolation.RealTime() {
		return
	}
	result, allows := ch.checkLevel(ch.transactions(nil), ch.plan.isolation, adviceSteps), "would allow"
	if result.Anomalies != nil {
		return
	}
	if !result.Exact {
		allows = "may allow"
	}
	for i := range violations {
		violations[i].Detail += withAdvice(fmt.Sprintf("The level %s alone %s this. But at each level, the writes of a key "+
			"must be linearizable", ch.plan.isolation, allows))
	}
}

// firstReads returns the reads of a committed transaction that are its first steps on their keys.
func (o *operation) firstReads() (all []access) {
	touched := map[string]bool{}
	for _, s := range o.steps {
		if o.outcome == answered && !s.Write && !touched[s.Key] {
			all = append(all, s)
		}
		touched[s.Key] = true
	}
	return all
}

// lastWrites returns the writes and deletes that a transaction leaves if it commits.
func (o *operation) lastWrites() (all []access) {
	for i, s := range o.steps {
		if s.Write && !writesKey(o.steps[i+1:], s.Key) {
			all = append(all, s)
		}
	}
	return all
}

func writesKey(steps []access, key string) bool {
	return slices.ContainsFunc(steps, func(s access) bool { return s.Write && s.Key == key })
}

// dirtyValues returns the values whose transactions have aborted, or have overwritten them.
func (run *runState) dirtyValues() map[string]bool {
	dirty := map[string]bool{}
	for _, o := range run.history {
		for i, s := range o.steps {
			if s.Write && s.Value != "" {
				dirty[s.Value] = o.outcome == failed || writesKey(o.steps[i+1:], s.Key)
			}
		}
	}
	return dirty
}
