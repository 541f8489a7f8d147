package judge

// The checker stops at the first wrong answer of a key. If that is known, the rest of the key must still be judged. So
// the judge takes back the demands that this harm breaks, for all operations of the key, and asks the checker again.
// That only makes the history easier to explain, so each further answer that the checker refuses is wrong, too.

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// keyHistory is the history of one key, without the demands that its wrong answers have broken.
type keyHistory struct {
	run       *Keys
	ops       []*history.Operation // by position in the history: nil, the operation, a copy that demands less, or a delete of admitDeletes
	steps     uint64               // that its searches may still make
	undecided bool
	wrong     []wrongAnswer
	diversion *Diversion

	// These describe the history as the clients have reported it.
	writers   map[string]*history.Operation // by value
	changes   []*history.Operation          // answered, and not refused; admitDeletes adds to them
	certainAt map[string]int64              // by value: the first answer that shows it, or that of its write
	lastShown map[string]int64              // by value: the call of the last read that shows it

	lost    map[string]harm      // the appends that are gone, by value
	lasting []*history.Operation // see lastingMisses
	lacking []*history.Operation // see missesOfOneServer
}

// wrongAnswer is an answer that the checker has refused. Its violation lacks the mark of its harm.
type wrongAnswer struct {
	at        int // position in the history
	harm      harm
	violation checker.Violation
}

func (run *Keys) keyHistory(key string, steps uint64) *keyHistory {
	run = run.with(run.InParts())
	k := &keyHistory{
		run: run, ops: make([]*history.Operation, len(run.History)), steps: steps, diversion: &Diversion{},
		writers: map[string]*history.Operation{}, certainAt: map[string]int64{}, lastShown: map[string]int64{}, lost: map[string]harm{},
	}
	isCertain := func(value string, at int64) { k.certainAt[value] = min(at, cmp.Or(k.certainAt[value], at)) }
	for i, o := range run.History {
		if o.Key != key || o.Verb.Does == workplan.Unjudged {
			continue
		}
		k.ops[i] = o
		changes := o.Outcome == history.Answered && !o.IsRead() && !o.Refused()
		if changes {
			k.changes = append(k.changes, o)
		}
		if o.Written() != "" {
			k.writers[o.Value] = o
		}
		if o.Written() != "" && changes {
			isCertain(o.Value, o.Return)
		}
		for _, value := range o.Values() {
			if value != "" {
				isCertain(value, o.Return)
				k.lastShown[value] = o.Call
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

func (k *keyHistory) operations() []*history.Operation {
	return slices.DeleteFunc(slices.Clone(k.ops), func(o *history.Operation) bool { return o == nil })
}

// judge finds a wrong answer for each harm of the key.
func (k *keyHistory) judge() {
	if k.run.Plan.Model == workplan.SetModel {
		k.judgeSet()
		return
	}
	if k.run.Plan.Weak() {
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
		wrong := k.run.History[firstAnswer.at]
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
func (k *keyHistory) judgeOn(weak bool, name func(*history.Operation) harm, excuse func(wrongAnswer)) {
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
func (k *keyHistory) missedBy(read *history.Operation) *recorded.Refusal {
	at := slices.IndexFunc(k.ops, func(o *history.Operation) bool { return o != nil && o.Call == read.Call })
	if at < 0 {
		return nil
	}
	h := historyOf(k.ops, true)
	fresh := recorded.Operation{Attempt: k.ops[at].Attempt(), Key: read.Key, Line: at}
	fresh.Return = k.run.Events + 1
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
	case !wrong.IsRead(), kind == wrongSuccess:
		shown := k.writers[wrong.Seen]
		k.replace(func(o *history.Operation) *history.Operation {
			if o == wrong && !o.IsRead() || o == shown || (o.Did || o.Refused()) && k.wrongCondition(o, o) == a.harm {
				return withoutCondition(o)
			}
			return o
		})
	case kind == inventedValue:
		k.replace(func(o *history.Operation) *history.Operation {
			return without(o, func(value string) bool { return k.isInvented(value, o) })
		})
	case kind == droppedValue, kind == refusedValue:
		k.admit(kind)
	case kind == doubledAppend:
		k.replace(func(o *history.Operation) *history.Operation {
			has := map[string]int{}
			return without(o, func(value string) bool {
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
		k.leaveOutReads(func(o *history.Operation) bool { return k.harmOf(o) == a.harm })
	case wrong.Verb.Does == workplan.ReadsLog:
		k.forget(func(value string) bool { return k.writers[value] != nil && k.writers[value].Call < wrong.Return })
	}
	if k.ops[a.at] == wrong { // it is a read
		k.ops[a.at] = nil
	}
}

// excuseMiss takes back the demands that a harm of missOf breaks.
func (k *keyHistory) excuseMiss(a wrongAnswer) {
	if wrong := k.ops[a.at]; !wrong.IsRead() {
		k.ops[a.at] = withoutCondition(wrong)
	}
	k.leaveOutReads(func(o *history.Operation) bool { return k.missOf(o) == a.harm })
}

// replace changes all operations at once. change returns nil to leave one out.
func (k *keyHistory) replace(change func(*history.Operation) *history.Operation) {
	next := make([]*history.Operation, len(k.ops))
	for i, o := range k.ops {
		if o != nil {
			next[i] = change(o)
		}
	}
	k.ops = next
}

func (k *keyHistory) leaveOutReads(isWrong func(*history.Operation) bool) {
	k.replace(func(o *history.Operation) *history.Operation {
		if o.IsRead() && isWrong(o) {
			return nil
		}
		return o
	})
}

// forget takes values out of a log, with their appends.
func (k *keyHistory) forget(isGone func(value string) bool) {
	k.replace(func(o *history.Operation) *history.Operation {
		if o.Verb.Does == workplan.Appends && isGone(o.Value) {
			return nil
		}
		return without(o, isGone)
	})
}

// admit lets the failed or the refused writes take effect whose values reads have shown.
func (k *keyHistory) admit(kind harmKind) {
	for at, o := range k.run.History {
		denied := kind == droppedValue && o.Outcome == history.Failed || kind == refusedValue && o.Refused()
		if _, shown := k.lastShown[o.Value]; shown && denied && k.writers[o.Value] == o {
			open := *o
			open.Outcome = history.Unknown
			k.ops[at] = withoutCondition(&open)
			k.writers[o.Value] = k.ops[at]
		}
	}
}

// without returns a read that lacks some values, or nil if its only value is among them.
func without(o *history.Operation, isGone func(value string) bool) *history.Operation {
	if o.Seen != "" && isGone(o.Seen) {
		return nil
	} else if len(o.List) == 0 {
		return o
	}
	shorter := *o
	shorter.List = slices.DeleteFunc(slices.Clone(o.List), isGone)
	return &shorter
}

// withoutCondition returns the write that a cas or an operation on a lock makes, or nil if it was refused.
func withoutCondition(o *history.Operation) *history.Operation {
	if o.Refused() {
		return nil
	}
	write := *o
	write.Did = false
	switch o.Verb.Does {
	case workplan.Swaps:
		write.Verb = &workplan.Verb{Does: workplan.Writes}
	case workplan.Acquires:
		write.Verb, write.Value = &workplan.Verb{Does: workplan.Writes}, o.Client
	case workplan.Releases:
		write.Verb = &workplan.Verb{Does: workplan.Deletes}
	}
	return &write
}
