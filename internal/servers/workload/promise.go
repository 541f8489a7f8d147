package workload

import (
	"fmt"
	"maps"
	"slices"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/names"
)

// The promises about reads. With each one, the other operations are linearizable, and a read returns a state that
// its key had before the answer. See monotonic.go, and rounds.go for the state after the faults.
const (
	linearizable = "linearizable"
	monotonic    = "monotonic"
	stale        = "stale"
)

// weak reports whether reads may be old.
func (p *Plan) weak() bool { return p.reads != linearizable }

const (
	// beginning is the position before all operations.
	beginning = 0
	// adviceSteps bound each search on which no verdict depends.
	adviceSteps = 200_000
)

// historyOf returns operations for the checker. Line is their position in ops, which may have nil.
//
// A read that may be old is a linearizable read that began earlier: together with the newest write that it shows.
// If no write can have made one of its values, it begins at the beginning, and the checker refuses it.
func historyOf(ops []*operation, weak bool) *recorded.History {
	h, writers := new(recorded.History), map[string]*operation{}
	for i, o := range ops {
		if o == nil || o.verb.does == unjudged || o.outcome == failed {
			continue
		}
		h.Operations = append(h.Operations, recorded.Operation{Attempt: o.attempt(), Key: o.Key, Line: i})
		if o.written() != "" && !o.refused() {
			writers[o.Value] = o
		}
	}
	for i := range h.Operations {
		a := &h.Operations[i]
		o := ops[a.Line]
		mayBeOld := o.mayBeOld || weak && o.isRead()
		if mayBeOld && a.Seen.Present {
			a.Invoke = o.newestWrite(writers)
		} else if mayBeOld {
			a.Invoke, a.Return = beginning, beginning
		}
	}
	return h
}

// newestWrite returns the call of the newest write whose value a read shows. writers has the writes by value.
func (o *operation) newestWrite(writers map[string]*operation) (call int64) {
	for _, value := range o.values() {
		writer := writers[value]
		if writer == nil || writer.key != o.key || writer.call > o.ret {
			return beginning
		}
		call = max(call, writer.call)
	}
	return call
}

// neverHad returns the violation of a read that may be old, but whose answer fits into no order of the writes.
func (k *keyHistory) neverHad(r *recorded.Refusal) checker.Violation {
	named := k.proof(r, true)
	wrong := named[0]
	if lost := k.firstLost(r); lost != nil {
		return unmarked(checker.Durability, writeLost, fmt.Sprintf("%s lacks the value of %s, but has that of a later append", wrong.name(), lost.name()), named)
	}
	return unmarked(checker.SessionOrder, "stale-read-of-no-state", fmt.Sprintf("%s returned a state that %s never had until then", wrong.name(), wrong.Key), named)
}

// unmarked is contradiction for the rules of weak reads.
func unmarked(p checker.Property, rule, text string, named []*operation) checker.Violation {
	v := contradiction(rule, text, named)
	v.Property, v.Mark = p, ""
	return v
}

// misses returns the violation of a read that may be old, if all servers stay with its answer. It returns the zero
// value if the read can have seen the newest state of its key.
func (ch *keyCheck) misses(read *operation, steps uint64) (v checker.Violation, decided bool) {
	k := ch.keyHistory(read.Key, steps)
	if ch.plan.model == setModel {
		v, _ = k.lossesInSet(read)
		return v, true
	}
	k.judgeWrites()
	// Such a cas has shown the loss already, and the clients go on.
	showsLoss := func(a wrongAnswer) bool { return a.harm.kind != lostWrite && a.harm.restart != noRestart }
	if r := k.missedBy(read); r != nil && !slices.ContainsFunc(k.wrong, showsLoss) {
		v = unmarked(checker.Durability, writeLost, fmt.Sprintf("all servers have a state of %s that lacks a write", read.Key), k.evidence(r))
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
func (ch *keyCheck) mayBeLoss(harms []harm) bool {
	isOld := func(h harm) bool { return h.kind == oldValue }
	isLoss := func(h harm) bool {
		h = h.among(harms)
		return h.kind == lostWrite || h.kind == lackingWrite || h.restart != noRestart
	}
	isUnproven := len(harms) > 0 && ch.faults() > 0 && !slices.ContainsFunc(harms, isOld)
	return isUnproven || slices.ContainsFunc(harms, isLoss)
}

// isBeforeRestarts reports whether the wrong response of a violation came before any server had ended. Later, one server may
// have lost a write that others still show.
func (ch *keyCheck) isBeforeRestarts(v checker.Violation) bool {
	wrong := v.Against.Operations[0]
	return len(ch.ends) == 0 || slices.ContainsFunc(ch.history, func(o *operation) bool {
		return o.client == wrong.Client && o.Number == wrong.Seq && o.ret <= ch.ends[0].after
	})
}

// advise names the weaker promise that the run keeps, but not its setting, which would switch this check off.
// A wrong clock lets a correct lease
// give old reads, and a weaker promise would then hide the real bugs of that lease.
func (ch *keyCheck) advise(violations []checker.Violation) {
	if hasWrongClock := ch.config.HasWrongClock; hasWrongClock != nil && hasWrongClock() {
		return
	}
	if !slices.ContainsFunc(violations, ch.isBeforeRestarts) || ch.plan.reads == stale || ch.plan.model == lockModel || len(ch.rounds.violations) > 0 {
		return
	}
	found, err := historyOf(ch.history, true).Judge(adviceSteps)
	isOnlyOld := err == nil && found.Verdict == checker.Linearizable
	if ch.plan.model == setModel {
		isOnlyOld = !slices.ContainsFunc(violations, func(v checker.Violation) bool { return !v.Harm.MissesWrite })
	}
	if !isOnlyOld || ch.seemsLost() {
		return
	}
	kept := stale
	mayGoBack := func(key string) bool {
		back, decided := ch.keyHistory(key, adviceSteps).readsBack()
		return len(back) > 0 || !decided
	}
	if !ch.plan.weak() && !slices.ContainsFunc(ch.keyNames(), mayGoBack) {
		kept = monotonic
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
func (ch *keyCheck) seemsLost() bool {
	shown := map[int]bool{} // by key
	for _, o := range ch.history {
		if o.Final && o.verb == &ch.plan.verbs[ch.plan.final[1]] {
			break
		} else if o.Final && o.isRead() && !shown[o.key] {
			missed, _ := ch.misses(o, adviceSteps)
			shown[o.key] = missed.Rule == ""
		}
	}
	return slices.Contains(slices.Collect(maps.Values(shown)), false)
}
