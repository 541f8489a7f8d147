package judge

import (
	"fmt"
	"maps"
	"slices"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/names"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// adviceSteps bound each search on which no verdict depends.
const adviceSteps = 200_000

// historyOf returns operations for the checker. Line is their position in ops, which may have nil.
//
// A read that may be old is a linearizable read that began earlier: together with the newest write that it shows.
// If no write can have made one of its values, it begins at the beginning, and the checker refuses it.
func historyOf(ops []*history.Operation, weak bool) *recorded.History {
	h, writers := new(recorded.History), map[string]*history.Operation{}
	for i, o := range ops {
		if o == nil || o.Verb.Does == workplan.Unjudged || o.Outcome == history.Failed {
			continue
		}
		h.Operations = append(h.Operations, recorded.Operation{Attempt: o.Attempt(), Key: o.Key, Line: i})
		if o.Written() != "" && !o.Refused() {
			writers[o.Value] = o
		}
	}
	for i := range h.Operations {
		a := &h.Operations[i]
		o := ops[a.Line]
		mayBeOld := o.MayBeOld || weak && o.IsRead()
		if mayBeOld && a.Seen.Present {
			a.Invoke = newestWrite(o, writers)
		} else if mayBeOld {
			a.Invoke, a.Return = history.Beginning, history.Beginning
		}
	}
	return h
}

// newestWrite returns the call of the newest write whose value a read shows. writers has the writes by value.
func newestWrite(o *history.Operation, writers map[string]*history.Operation) (call int64) {
	for _, value := range o.Values() {
		writer := writers[value]
		if writer == nil || writer.KeyNumber != o.KeyNumber || writer.Call > o.Return {
			return history.Beginning
		}
		call = max(call, writer.Call)
	}
	return call
}

// neverHad returns the violation of a read that may be old, but whose answer fits into no order of the writes.
func (k *keyHistory) neverHad(r *recorded.Refusal) checker.Violation {
	named := k.proof(r, true)
	wrong := named[0]
	if lost := k.firstLost(r); lost != nil {
		return unmarked(checker.Durability, WriteLost, fmt.Sprintf("%s lacks the value of %s, but has that of a later append", wrong.Label(), lost.Label()), named)
	}
	return unmarked(checker.SessionOrder, "stale-read-of-no-state", fmt.Sprintf("%s returned a state that %s never had until then", wrong.Label(), wrong.Key), named)
}

// misses returns the violation of a read that may be old, if all servers stay with its answer. It returns the zero
// value if the read can have seen the newest state of its key.
func (ch *Keys) misses(read *history.Operation, steps uint64) (v checker.Violation, decided bool) {
	k := ch.keyHistory(read.Key, steps)
	if ch.Plan.Model == workplan.SetModel {
		v, _ = k.lossesInSet(read)
		return v, true
	}
	k.judgeWrites()
	// Such a cas has shown the loss already, and the clients go on.
	showsLoss := func(a wrongAnswer) bool { return a.harm.kind != lostWrite && a.harm.restart != history.NoRestart }
	if r := k.missedBy(read); r != nil && !slices.ContainsFunc(k.wrong, showsLoss) {
		v = unmarked(checker.Durability, WriteLost, fmt.Sprintf("all servers have a state of %s that lacks a write", read.Key), k.evidence(r))
		v = k.lossBefore(read).named(v)
		if k.showsDeleted(read) {
			v.Parts.Headline = names.DeletedKey
			names.RenameByDelete(&v)
		}
		return v, true
	}
	return v, !k.undecided
}

// mayBeLoss reports whether lost data can explain the wrong responses of a run. A weaker consistency model would hide that.
// After a fault, only a later read of a missed write shows that a read was merely old.
func (ch *Keys) mayBeLoss(harms []harm) bool {
	isOld := func(h harm) bool { return h.kind == oldValue }
	isLoss := func(h harm) bool {
		h = h.among(harms)
		return h.kind == lostWrite || h.kind == lackingWrite || h.restart != history.NoRestart
	}
	isUnproven := len(harms) > 0 && ch.config.Faults() > 0 && !slices.ContainsFunc(harms, isOld)
	return isUnproven || slices.ContainsFunc(harms, isLoss)
}

// isBeforeRestarts reports whether the wrong response of a violation came before any server had ended. Later, one server may
// have lost a write that others still show.
func (ch *Keys) isBeforeRestarts(v checker.Violation) bool {
	wrong := v.Against.Operations[0]
	firstEnd, hasEnded := ch.FirstEnd()
	return !hasEnded || slices.ContainsFunc(ch.History, func(o *history.Operation) bool {
		return o.ClientID == wrong.Client && o.Number == wrong.Seq && o.Return <= firstEnd
	})
}

// advise names the weaker promise that the run keeps, but not its setting, which would switch this check off.
// A wrong clock lets a correct lease
// give old reads, and a weaker promise would then hide the real bugs of that lease.
func (ch *Keys) advise(violations []checker.Violation) {
	if hasWrongClock := ch.config.HasWrongClock; hasWrongClock != nil && hasWrongClock() {
		return
	}
	if !slices.ContainsFunc(violations, ch.isBeforeRestarts) || ch.Plan.Reads == workplan.Stale || ch.Plan.Model == workplan.LockModel {
		return
	}
	found, err := historyOf(ch.History, true).Judge(adviceSteps)
	isOnlyOld := err == nil && found.Verdict == checker.Linearizable
	if ch.Plan.Model == workplan.SetModel {
		isOnlyOld = !slices.ContainsFunc(violations, func(v checker.Violation) bool { return !v.Harm.MissesWrite })
	}
	if !isOnlyOld || ch.seemsLost() {
		return
	}
	kept := workplan.Stale
	mayGoBack := func(key string) bool {
		back, decided := ch.keyHistory(key, adviceSteps).readsBack()
		return len(back) > 0 || !decided
	}
	if !ch.Plan.Weak() && !slices.ContainsFunc(ch.KeyNames(), mayGoBack) {
		kept = workplan.Monotonic
	}
	for i := range violations {
		if ch.isAboutPart(violations[i]) {
			violations[i].Detail += ". Old reads of transactions would explain each response"
			continue
		}
		violations[i].Harm.OldRead = true
		violations[i].Detail += ". The run keeps only the weaker guarantee of " + kept + " reads"
	}
}

// seemsLost reports whether no server has shown the newest state of some key before the first final write.
func (ch *Keys) seemsLost() bool {
	shown := map[int]bool{} // by key
	for _, o := range ch.History {
		if o.Final && o.Verb == &ch.Plan.Verbs[ch.Plan.Final[1]] {
			break
		} else if o.Final && o.IsRead() && !shown[o.KeyNumber] {
			missed, _ := ch.misses(o, adviceSteps)
			shown[o.KeyNumber] = missed.Rule == ""
		}
	}
	return slices.Contains(slices.Collect(maps.Values(shown)), false)
}
