package workload

// The checker stops at the first wrong answer of a key. If that is known, the rest of the key must still be judged. So
// the judge takes back the demands that this harm breaks, for all operations of the key, and asks the checker again.
// That only makes the history easier to explain, so each further answer that the checker refuses is wrong, too.

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/checker/recorded"
)

// keyHistory is the history of one key, without the demands that its wrong answers have broken.
type keyHistory struct {
	run       *runState
	ops       []*operation // by position in runState.history: nil, the operation, a copy that demands less, or a delete of admitDeletes
	steps     uint64       // that its searches may still make
	undecided bool
	wrong     []wrongAnswer
	diversion *Diversion

	// These describe the history as the clients have reported it.
	writers   map[string]*operation // by value
	changes   []*operation          // answered, and not refused; admitDeletes adds to them
	certainAt map[string]int64      // by value: the first answer that shows it, or that of its write
	lastShown map[string]int64      // by value: the call of the last read that shows it

	lost    map[string]harm // the appends that are gone, by value
	lasting []*operation    // see lastingMisses
	lacking []*operation    // see missesOfOneServer
}

// wrongAnswer is an answer that the checker has refused. Its violation lacks the mark of its harm.
type wrongAnswer struct {
	at        int // position in runState.history
	harm      harm
	violation checker.Violation
}

func (run *runState) keyHistory(key string, steps uint64) *keyHistory {
	run = run.inParts()
	k := &keyHistory{
		run: run, ops: make([]*operation, len(run.history)), steps: steps, diversion: &Diversion{},
		writers: map[string]*operation{}, certainAt: map[string]int64{}, lastShown: map[string]int64{}, lost: map[string]harm{},
	}
	isCertain := func(value string, at int64) { k.certainAt[value] = min(at, cmp.Or(k.certainAt[value], at)) }
	for i, o := range run.history {
		if o.Key != key || o.verb.does == unjudged {
			continue
		}
		k.ops[i] = o
		changes := o.outcome == answered && !o.isRead() && !o.refused()
		if changes {
			k.changes = append(k.changes, o)
		}
		if o.written() != "" {
			k.writers[o.Value] = o
		}
		if o.written() != "" && changes {
			isCertain(o.Value, o.ret)
		}
		for _, value := range o.values() {
			if value != "" {
				isCertain(value, o.ret)
				k.lastShown[value] = o.call
			}
		}
	}
	return k
}

// clone returns a copy with its own list of operations and its own budget.
func (k *keyHistory) clone() *keyHistory {
	other := *k
	other.ops = slices.Clone(k.ops)
	return &other
}

func (k *keyHistory) operations() []*operation {
	return slices.DeleteFunc(slices.Clone(k.ops), func(o *operation) bool { return o == nil })
}

// judge finds a wrong answer for each harm of the key.
func (k *keyHistory) judge() {
	if k.run.plan.model == setModel {
		k.judgeSet()
		return
	}
	if k.run.plan.weak() {
		k.judgeWrites()
		return
	}
	first := k.refusal(historyOf(k.ops, false))
	if first == nil {
		return
	}
	// Stored cases name the first wrong answer, and judgeWrites may take it away.
	firstAnswer := wrongAnswer{at: first.Misfit.Line, violation: k.violation(first, false)}
	_, showsDelete := k.clone().blamedDelete(first)
	k.judgeWrites()
	k.lasting, k.lacking = k.lastingMisses(), k.missesOfOneServer()
	k.admitDeletes() // only now, because a failed delete must never count as a lost write
	if at := slices.IndexFunc(k.wrong, func(a wrongAnswer) bool { return a.at == firstAnswer.at }); at >= 0 {
		k.wrong[at].violation = firstAnswer.violation
	} else {
		wrong := k.run.history[firstAnswer.at]
		firstAnswer.harm = k.missOf(wrong)
		if showsDelete {
			firstAnswer.harm = k.run.harmOfRead(droppedDelete, wrong)
		}
		k.wrong = append(k.wrong, firstAnswer)
	}
	k.judgeOn(false, k.missOf, k.excuseMiss)
}

// judgeWrites finds the harms that old reads cannot explain.
func (k *keyHistory) judgeWrites() { k.judgeOn(true, k.harmOf, k.excuse) }

// mostRefusals bounds the work on a key. Most harms need one refusal, however many answers have them.
const mostRefusals = 100

// judgeOn asks the checker until it accepts the history.
func (k *keyHistory) judgeOn(weak bool, name func(*operation) harm, excuse func(wrongAnswer)) {
	for range mostRefusals {
		r := k.refusal(historyOf(k.ops, weak))
		if r == nil {
			return
		}
		a := wrongAnswer{at: r.Misfit.Line, harm: name(k.ops[r.Misfit.Line]), violation: k.violation(r, weak)}
		k.wrong = append(k.wrong, a)
		excuse(a)
	}
	k.undecided = true
}

// refusal returns nil if the history has a legal order, or if the checker gives up.
func (k *keyHistory) refusal(h *recorded.History) *recorded.Refusal {
	found, err := h.Judge(k.steps)
	if err != nil {
		k.undecided = true
		return nil
	}
	k.steps -= found.Steps
	k.undecided = k.undecided || len(found.Undecided) > 0
	if len(found.Refused) == 0 {
		return nil
	}
	return &found.Refused[0]
}

// missedBy returns why a read that may be old cannot have seen the newest state of the key, or nil.
func (k *keyHistory) missedBy(read *operation) *recorded.Refusal {
	at := slices.IndexFunc(k.ops, func(o *operation) bool { return o != nil && o.call == read.call })
	if at < 0 {
		return nil
	}
	h := historyOf(k.ops, true)
	fresh := recorded.Operation{Attempt: k.ops[at].attempt(), Key: read.Key, Line: at}
	fresh.Return = k.run.events + 1
	h.Operations = append(h.Operations, fresh)
	if r := k.refusal(h); r != nil && r.Misfit.Return == fresh.Return {
		return r
	}
	return nil
}

// excuse takes back the demands that a harm of harmOf breaks.
func (k *keyHistory) excuse(a wrongAnswer) {
	wrong := k.ops[a.at]
	switch kind := a.harm.kind; {
	case !wrong.isRead(), kind == wrongSuccess:
		shown := k.writers[wrong.seen]
		k.replace(func(o *operation) *operation {
			if o == wrong && !o.isRead() || o == shown || (o.did || o.refused()) && k.wrongCondition(o, o) == a.harm {
				return o.withoutCondition()
			}
			return o
		})
	case kind == inventedValue:
		k.replace(func(o *operation) *operation {
			return o.without(func(value string) bool { return k.isInvented(value, o) })
		})
	case kind == droppedValue, kind == refusedValue:
		k.admit(kind)
	case kind == doubledAppend:
		k.replace(func(o *operation) *operation {
			has := map[string]int{}
			return o.without(func(value string) bool {
				has[value]++
				return has[value] > 1
			})
		})
	case kind == lostWrite:
		for _, write := range k.lackingIn(wrong) {
			if !k.returns(write, wrong) {
				k.lost[write.Value] = a.harm
			}
		}
		k.forget(func(value string) bool { return k.lost[value].kind == lostWrite })
	case kind == skippedAppend:
		k.leaveOutReads(func(o *operation) bool { return k.harmOf(o) == a.harm })
	case wrong.verb.does == readsLog:
		k.forget(func(value string) bool { return k.writers[value] != nil && k.writers[value].call < wrong.ret })
	}
	if k.ops[a.at] == wrong { // it is a read
		k.ops[a.at] = nil
	}
}

// excuseMiss takes back the demands that a harm of missOf breaks.
func (k *keyHistory) excuseMiss(a wrongAnswer) {
	if wrong := k.ops[a.at]; !wrong.isRead() {
		k.ops[a.at] = wrong.withoutCondition()
	}
	k.leaveOutReads(func(o *operation) bool { return k.missOf(o) == a.harm })
}

// replace changes all operations at once. change returns nil to leave one out.
func (k *keyHistory) replace(change func(*operation) *operation) {
	next := make([]*operation, len(k.ops))
	for i, o := range k.ops {
		if o != nil {
			next[i] = change(o)
		}
	}
	k.ops = next
}

func (k *keyHistory) leaveOutReads(isWrong func(*operation) bool) {
	k.replace(func(o *operation) *operation {
		if o.isRead() && isWrong(o) {
			return nil
		}
		return o
	})
}

// forget takes values out of a log, with their appends.
func (k *keyHistory) forget(isGone func(value string) bool) {
	k.replace(func(o *operation) *operation {
		if o.verb.does == appends && isGone(o.Value) {
			return nil
		}
		return o.without(isGone)
	})
}

// admit lets the failed or the refused writes take effect whose values reads have shown.
func (k *keyHistory) admit(kind harmKind) {
	for at, o := range k.run.history {
		denied := kind == droppedValue && o.outcome == failed || kind == refusedValue && o.refused()
		if _, shown := k.lastShown[o.Value]; shown && denied && k.writers[o.Value] == o {
			open := *o
			open.outcome = unknown
			k.ops[at] = open.withoutCondition()
			k.writers[o.Value] = k.ops[at]
		}
	}
}

// without returns a read that lacks some values, or nil if its only value is among them.
func (o *operation) without(isGone func(value string) bool) *operation {
	if o.seen != "" && isGone(o.seen) {
		return nil
	} else if len(o.list) == 0 {
		return o
	}
	shorter := *o
	shorter.list = slices.DeleteFunc(slices.Clone(o.list), isGone)
	return &shorter
}

// withoutCondition returns the write that a cas or an operation on a lock makes, or nil if it was refused.
func (o *operation) withoutCondition() *operation {
	if o.refused() {
		return nil
	}
	write := *o
	write.did = false
	switch o.verb.does {
	case swaps:
		write.verb = &verb{does: writes}
	case acquires:
		write.verb, write.Value = &verb{does: writes}, o.Client
	case releases:
		write.verb = &verb{does: deletes}
	}
	return &write
}
