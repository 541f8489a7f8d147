package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/names"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
	"raftsim/scenarios/workload"
)

// WriteLost is the rule for an acknowledged write that all servers lack, if reads may be old.
const WriteLost = "write-lost"

// Judge adds the violations of all keys. ofRounds are those that Compare and LossBehind have found at the last deadline.
func (ch *Keys) Judge(j *Verdict, ofRounds []checker.Violation) {
	parts := ch.with(ch.InParts())
	ops := parts.History
	needsNoSearch := ch.Plan.Model == workplan.SetModel || ch.Plan.IsQueue() // judgeKeys checks sets, and Queue checks queues
	if ch.Plan.TTL > 0 || needsNoSearch {                                    // Leases checks locks that expire
		ops = nil
	}
	found, err := historyOf(ops, ch.Plan.Weak()).Judge(ch.budget())
	if err != nil {
		j.Contradiction = err.Error()
		return
	}
	j.Stages = workload.Stages{Parts: uint64(found.Keys), OperationsJudged: uint64(found.Operations), PorcupineSteps: found.Steps}
	if needsNoSearch {
		j.Stages = workload.Stages{Parts: uint64(len(ch.KeyNames())), OperationsJudged: uint64(len(historyOf(ch.History, false).Operations))}
	}
	harms, undecided := parts.judgeKeys(found, j)
	isExplained := parts.explainMissing(j.Violations)
	if !isExplained && !ch.mayBeLoss(harms) && !slices.ContainsFunc(j.Violations, ch.hasAdvice) && len(ofRounds) == 0 {
		parts.advise(j.Violations)
	}
	ch.adviseOnRefusals(j.Violations)
	ch.explainMissing(ofRounds)
	j.Violations = append(j.Violations, ofRounds...)
	if keys := history.Distinct(append(undecided, ch.undecidedKeys...)); len(keys) > 0 {
		j.Inconclusive += uint64(len(keys))
		j.Undecided = fmt.Sprintf("the search for a legal order of %s gave up after %d steps", strings.Join(keys, ", "), found.Steps)
	}
}

// judgeKeys adds a violation for each harm of each key. It returns these harms, and the keys that need more steps.
func (ch *Keys) judgeKeys(found *recorded.Judgement, j *Verdict) (harms []harm, undecided []string) {
	var wrong []*keyHistory
	for _, key := range ch.KeyNames() {
		refused := slices.ContainsFunc(found.Refused, func(r recorded.Refusal) bool { return r.Key == key })
		refused = refused || ch.Plan.Model == workplan.SetModel && found.Refused == nil
		open := slices.Contains(found.Undecided, key)
		if !refused && !open && ch.Plan.Reads != workplan.Monotonic {
			continue
		}
		k := ch.keyHistory(key, ch.budget())
		if refused || open && len(found.Refused) > 0 { // after a refusal, the checker has not searched for long
			k.judge()
			open = k.undecided
		}
		if ch.Plan.Reads == workplan.Monotonic && !open {
			back, decided := k.readsBack()
			j.Violations, open = append(j.Violations, back...), !decided
		}
		if open {
			undecided = append(undecided, key)
		}
		slices.SortStableFunc(k.wrong, func(a, b wrongAnswer) int { return history.ByAnswer(ch.History[a.at], ch.History[b.at]) })
		wrong = append(wrong, k)
		if len(k.wrong) > 0 {
			j.wrongKeys = append(j.wrongKeys, key)
		}
		for _, a := range k.wrong {
			harms = append(harms, a.harm)
		}
	}
	for _, k := range wrong {
		named := map[string]bool{}
		for _, a := range k.wrong {
			h := a.harm.among(harms)
			v := h.named(a.violation)
			v.Parts.Headline = k.headlineOf(a, h, v)
			if name := v.Parts.Headline + v.Identity(); !named[name] {
				names.RenameByDelete(&v)
				j.Violations, named[name] = append(j.Violations, v), true
			}
		}
	}
	return harms, undecided
}

// violation returns the violation of an answer that fits into no order. harm.named gives it its mark.
func (k *keyHistory) violation(r *recorded.Refusal, weak bool) checker.Violation {
	w := k.run
	wrong := w.History[r.Misfit.Line]
	for _, value := range k.ops[r.Misfit.Line].Values() {
		if o := k.writers[value]; !k.isInvented(value, wrong) && o.Outcome == history.Failed {
			return Contradiction("dropped-took-effect", fmt.Sprintf("%s saw the value of %s, which its client reported as without effect", wrong.Label(), o.Label()), []*history.Operation{wrong, o})
		}
	}
	if w.Plan.Weak() && wrong.IsRead() {
		return k.neverHad(r)
	}
	return Contradiction("not-linearizable", fmt.Sprintf("%s has no legal order once %s returned", wrong.Key, wrong.Label()), k.proof(r, weak))
}

// evidence returns the operation with the wrong answer, and then those that most likely contradict it.
func (k *keyHistory) evidence(r *recorded.Refusal) []*history.Operation {
	w := k.run
	wrong := w.History[r.Misfit.Line]
	named := history.Distinct([]*history.Operation{wrong, k.firstLost(r)})
	// The last change before the wrong answer, and the last operation that saw it.
	for i := len(r.Order) - 1; i >= 0; i-- {
		o := w.History[r.Order[i].Line]
		if changes := r.Order[i].Kind != checker.OpGet && !o.Refused(); changes {
			named = append(named, o)
			break
		} else if len(named) == 1 && o.Outcome == history.Answered && o.Return < wrong.Call {
			named = append(named, o)
		}
	}
	if len(r.Writers) > 0 {
		named = append(named, w.History[r.Writers[len(r.Writers)-1].Line])
	}
	for _, o := range r.Open[max(0, len(r.Open)-2):] {
		named = append(named, w.History[o.Line])
	}
	return history.Distinct(named)
}

// firstLost returns the first append that was answered before a refused read of its log began for the checker, and
// that the read lacks. It returns nil if there is none.
func (k *keyHistory) firstLost(r *recorded.Refusal) *history.Operation {
	read := k.ops[r.Misfit.Line]
	for _, o := range k.operations() {
		if o.Verb.Does == workplan.Appends && read.Verb.Does == workplan.ReadsLog && o.Outcome == history.Answered && o.Return < r.Misfit.Invoke && !slices.Contains(read.List, o.Value) {
			return o
		}
	}
	return nil
}

// Compare returns the violation that the reads of a key in one round show, or the zero value.
func (ch *Keys) Compare(all []*history.Operation) checker.Violation {
	if len(all) == 0 {
		return checker.Violation{}
	}
	one := all[0]
	if at := slices.IndexFunc(all, func(o *history.Operation) bool { return o.Attempt().Seen != one.Attempt().Seen }); at >= 0 {
		named := []*history.Operation{all[at], one}
		if missed, _ := ch.misses(one, adviceSteps); missed.Rule != "" {
			slices.Reverse(named)
		}
		text := fmt.Sprintf("%s has one state at %s, and another at %s, as %s and %s show", one.Key, named[0].EndedAt, named[1].EndedAt, named[0].Label(), named[1].Label())
		return unmarked(checker.StateMachineSafety, "servers-disagree", text, named)
	}
	missed, decided := ch.misses(one, ch.budget())
	if !decided {
		ch.undecidedKeys = append(ch.undecidedKeys, one.Key)
	}
	return missed
}

// LossBehind returns the loss of a key on which the servers disagree, if each of their states lacks a write. Otherwise a
// known disagreement would hide it. shown is the result of Compare for the reads.
func (ch *Keys) LossBehind(shown checker.Violation, reads []*history.Operation) (loss checker.Violation) {
	if shown.Rule == WriteLost && ch.Plan.Model == workplan.SetModel {
		_, loss = ch.keyHistory(reads[0].Key, 0).lossesInSet(reads[0])
	}
	if shown.Rule == WriteLost {
		return loss
	}
	for i, read := range reads {
		if slices.ContainsFunc(reads[:i], read.HasAnswerOf) {
			continue
		}
		missed, _ := ch.misses(read, ch.budget())
		if missed.Rule == "" {
			return missed
		}
		loss = cmp.Or(loss, missed)
	}
	return loss
}

// hasAdvice reports whether a missing rule may explain the wrong answer of a violation.
func (ch *Keys) hasAdvice(v checker.Violation) bool {
	wrong := v.Against.Operations[0]
	return slices.ContainsFunc(ch.History, func(o *history.Operation) bool {
		return o.ClientID == wrong.Client && o.Number == wrong.Seq && o.Advice != ""
	})
}

// isAboutPart reports whether the wrong response of a violation is that of a transaction.
func (ch *Keys) isAboutPart(v checker.Violation) bool {
	wrong := v.Against.Operations[0]
	return slices.ContainsFunc(ch.History, func(o *history.Operation) bool {
		return o.Whole != nil && o.ClientID == wrong.Client && o.Number == wrong.Seq
	})
}

// adviseOnRefusals is for servers whose cas is a transaction on an old snapshot. The level alone must not allow that:
// other servers have old listings and a linearizable cas, and would pass with any refusal.
func (ch *Keys) adviseOnRefusals(violations []checker.Violation) {
	mark := harm{kind: wrongRefusal, verb: "cas"}.mark()
	for i, v := range violations {
		if v.Mark == mark && !ch.Plan.Isolation.RealTime() {
			violations[i].Detail += ". A cas must be linearizable at each level, also if it is refused"
		}
	}
}
