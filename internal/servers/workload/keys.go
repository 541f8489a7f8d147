package workload

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/scenarios/workload"
)

// keyCheck checks the operations of each key against the built-in model.
type keyCheck struct {
	idleCheck
	rounds rounds
}

func newKeyCheck(base idleCheck, _ []check) check {
	return &keyCheck{idleCheck: base, rounds: rounds{of: make([]round, len(base.clients))}}
}

// planFinal lets the client read each key at each server, write, and read again.
func (ch *keyCheck) planFinal(c *client, part finalPart) bool {
	if part != finalReads {
		return false
	}
	if ch.plan.weak() {
		ch.planRound(c)
		return true
	}
	keys, servers, final := ch.config.Keys, c.servers, ch.plan.final
	if c.kind.only == nil {
		reads := keys * len(servers)
		for ; c.paid < reads; c.paid++ {
			c.next = choice{verb: final[0], key: c.paid % keys, server: servers[(int(c.id)-1+c.paid/keys)%len(servers)]}
			// A server that owes no answers is asked until it fails, because its answers must be right.
			if c.failedAt != c.next.server || !ch.gone(c.next.server) {
				return true
			}
		}
		if c.paid == reads && ch.planRereads(c) {
			return true
		}
		if at := c.paid - reads + 1; at < len(final) {
			c.next = c.inTurn(final[at], int(c.id)%keys, 0)
			return true
		} else if c.paid < c.finalOperations() {
			c.next = c.inTurn(final[0], int(c.id)%keys, 1) // another server must show what the client has written
			return true
		}
	}
	// An operation that only gets errors has an unknown outcome each time, so the model would accept it.
	for at := range ch.plan.verbs {
		if o := ch.neverAnswered(at); o != nil && o.client == c.id && o.verb.does != unjudged {
			c.next = c.inTurn(at, c.keyToRepeat(o), 0)
			return true
		}
	}
	return false
}

func (ch *keyCheck) judge(j *verdict) {
	parts := *ch
	parts.runState = ch.inParts()
	history := parts.history
	if ch.plan.TTL > 0 || ch.plan.model == setModel { // leaseCheck checks locks that expire, and judgeKeys checks sets
		history = nil
	}
	found, err := historyOf(history, ch.plan.weak()).Judge(ch.budget())
	if err != nil {
		j.Contradiction = err.Error()
		return
	}
	j.Stages = workload.Stages{Parts: uint64(found.Keys), OperationsJudged: uint64(found.Operations), PorcupineSteps: found.Steps}
	if ch.plan.model == setModel {
		j.Stages = workload.Stages{Parts: uint64(len(ch.keyNames())), OperationsJudged: uint64(len(historyOf(ch.history, false).Operations))}
		ch.demandFinalReads()
	}
	harms, undecided := parts.judgeKeys(found, j)
	isExplained := parts.explainMissing(j.Violations)
	if !isExplained && !ch.mayBeLoss(harms) && !slices.ContainsFunc(j.Violations, ch.hasAdvice) {
		parts.advise(j.Violations)
	}
	ch.adviseOnRefusals(j.Violations)
	ch.explainMissing(ch.rounds.violations)
	j.Violations = append(j.Violations, ch.rounds.violations...)
	if keys := distinct(append(undecided, ch.undecidedKeys...)); len(keys) > 0 {
		j.Inconclusive += uint64(len(keys))
		j.Undecided = fmt.Sprintf("the search for a legal order of %s gave up after %d steps", strings.Join(keys, ", "), found.Steps)
	}
}

// judgeKeys adds a violation for each harm of each key. It returns these harms, and the keys that need more steps.
func (ch *keyCheck) judgeKeys(found *recorded.Judgement, j *verdict) (harms []harm, undecided []string) {
	var wrong []*keyHistory
	for _, key := range ch.keyNames() {
		refused := slices.ContainsFunc(found.Refused, func(r recorded.Refusal) bool { return r.Key == key })
		refused = refused || ch.plan.model == setModel && found.Refused == nil
		open := slices.Contains(found.Undecided, key)
		if !refused && !open && ch.plan.reads != monotonic {
			continue
		}
		k := ch.keyHistory(key, ch.budget())
		if refused || open && len(found.Refused) > 0 { // after a refusal, the checker has not searched for long
			k.judge()
			open = k.undecided
		}
		if ch.plan.reads == monotonic && !open {
			back, decided := k.readsBack()
			j.Violations, open = append(j.Violations, back...), !decided
		}
		if open {
			undecided = append(undecided, key)
		}
		slices.SortStableFunc(k.wrong, func(a, b wrongAnswer) int { return byAnswer(ch.history[a.at], ch.history[b.at]) })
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
	wrong := w.history[r.Misfit.Line]
	for _, value := range k.ops[r.Misfit.Line].values() {
		if o := k.writers[value]; !k.isInvented(value, wrong) && o.outcome == failed {
			return contradiction("dropped-took-effect", fmt.Sprintf("%s saw the value of %s, which its client reported as without effect", wrong.name(), o.name()), []*operation{wrong, o})
		}
	}
	if w.plan.weak() && wrong.isRead() {
		return k.neverHad(r)
	}
	return contradiction("not-linearizable", fmt.Sprintf("%s has no legal order once %s returned", wrong.Key, wrong.name()), k.proof(r, weak))
}

// evidence returns the operation with the wrong answer, and then those that most likely contradict it.
func (k *keyHistory) evidence(r *recorded.Refusal) []*operation {
	w := k.run
	wrong := w.history[r.Misfit.Line]
	named := distinct([]*operation{wrong, k.firstLost(r)})
	// The last change before the wrong answer, and the last operation that saw it.
	for i := len(r.Order) - 1; i >= 0; i-- {
		o := w.history[r.Order[i].Line]
		if changes := r.Order[i].Kind != checker.OpGet && !o.refused(); changes {
			named = append(named, o)
			break
		} else if len(named) == 1 && o.outcome == answered && o.ret < wrong.call {
			named = append(named, o)
		}
	}
	if len(r.Writers) > 0 {
		named = append(named, w.history[r.Writers[len(r.Writers)-1].Line])
	}
	for _, o := range r.Open[max(0, len(r.Open)-2):] {
		named = append(named, w.history[o.Line])
	}
	return distinct(named)
}

// distinct returns a list without duplicates and zero values.
func distinct[T comparable](all []T) (kept []T) {
	for _, one := range all {
		if one != *new(T) && !slices.Contains(kept, one) {
			kept = append(kept, one)
		}
	}
	return kept
}

// firstLost returns the first append that was answered before a refused read of its log began for the checker, and
// that the read lacks. It returns nil if there is none.
func (k *keyHistory) firstLost(r *recorded.Refusal) *operation {
	read := k.ops[r.Misfit.Line]
	for _, o := range k.operations() {
		if o.verb.does == appends && read.verb.does == readsLog && o.outcome == answered && o.ret < r.Misfit.Invoke && !slices.Contains(read.list, o.Value) {
			return o
		}
	}
	return nil
}

// ownJudge is the rule of the judge of the client program. That judge has its own words for the answers, so its
// violations repeat only those of up to shortAnswer bytes.
const (
	ownJudge    = "own-judge"
	shortAnswer = 60
)

// contradiction returns a violation that names operations. The first one has the wrong answer.
func contradiction(rule, text string, named []*operation) checker.Violation {
	v := checker.Violation{Property: checker.Linearizability, Rule: rule, Detail: text}
	if len(named) == 0 {
		return v
	}
	named = wholeOperations(named)
	named = named[:min(len(named), len(v.Against.Operations))]
	v.Mark = named[0].Name
	v.Step = max(named[0].beganStep, named[0].endedStep)
	for _, o := range named {
		v.Against = v.Against.With(o.client, o.Number)
	}
	var lines []string
	for _, o := range slices.SortedFunc(slices.Values(named), func(a, b *operation) int { return int(a.call - b.call) }) {
		end := fmt.Sprintf("unknown [step %d, ...]", o.beganStep)
		if o.outcome == answered && rule == ownJudge && len(o.answer) > shortAnswer {
			end = fmt.Sprintf("answered [step %d, %d]", o.beganStep, o.endedStep)
		} else if o.outcome == answered {
			end = fmt.Sprintf("%s [step %d, %d]", o.answerText(), o.beganStep, o.endedStep)
		} else if o.outcome == failed {
			end = fmt.Sprintf("no effect [step %d]", o.beganStep)
		}
		lines = append(lines, fmt.Sprintf("%s %s -> %s", o.name(), o.what(), end))
	}
	v.Parts.Operations = ": " + strings.Join(lines, "; ")
	v.Detail += v.Parts.Operations
	if quotes := quoteResponses(named); quotes != "" {
		v.Parts.Advice = withAdvice(named[0].advice)
		v.Detail += quotes + v.Parts.Advice
	}
	return v
}

func (ch *keyCheck) hadWork(c *evidence.Counts) bool { return c.Answered.Sum() > 0 }
