package workload

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// judge judges the history with the built-in model, and adds the verdict of the client's own judge.
func (w *Workload) judge() workload.Judgement {
	parts := w.inParts()
	found, err := historyOf(parts.withoutLeases(), w.plan.weak()).Judge(w.budget())
	if err != nil {
		return workload.Judgement{Contradiction: err.Error()}
	}
	j := workload.Judgement{Stages: workload.Stages{Parts: uint64(found.Keys), OperationsJudged: uint64(found.Operations), PorcupineSteps: found.Steps}}
	for _, ops := range w.locks() {
		j.Stages.Parts++
		j.Stages.OperationsJudged += uint64(len(ops))
	}
	var harms []harm
	j.Violations, harms, found.Undecided = parts.judgeKeys(found)
	isExplained := parts.explainMissing(j.Violations)
	if !isExplained && !w.mayBeLoss(harms) && !slices.ContainsFunc(j.Violations, w.hasAdvice) {
		parts.advise(j.Violations)
	}
	w.adviseOnRefusals(j.Violations)
	w.explainMissing(w.rounds.violations)
	j.Violations, found.Undecided = append(j.Violations, w.rounds.violations...), distinct(append(found.Undecided, w.rounds.undecided...))
	w.adviseOnLevel(j.Violations)
	anomalies, undecided := w.judgeTransactions(parts)
	j.Violations = append(j.Violations, anomalies...)
	j.Violations = w.judgeExtras(j.Violations)
	slices.SortStableFunc(j.Violations, func(a, b checker.Violation) int { return int(a.Step) - int(b.Step) })
	j.Violations = append(j.Violations, w.verdict...)
	if j.Inconclusive = uint64(len(found.Undecided)); j.Inconclusive > 0 {
		j.Undecided = fmt.Sprintf("the search for a legal order of %s gave up after %d steps", strings.Join(found.Undecided, ", "), found.Steps)
	}
	if undecided != "" {
		j.Inconclusive++
		j.Undecided = undecided
	}
	if len(w.undecided) > 0 {
		j.Inconclusive += uint64(len(w.undecided))
		j.Undecided = fmt.Sprintf("the checker of the client program cannot decide: %.500s", sim.Printable(w.undecided[0]))
	}
	if w.judging == judgeWaits || w.judging == judgeRuns {
		j.Inconclusive++
		j.Undecided = "the run ended before the checker of the client program had a verdict"
	}
	return j
}

func (w *Workload) budget() uint64 { return cmp.Or(w.config.Budget, recorded.DefaultSteps) }

// judgeKeys returns a violation for each harm of each key, these harms, and the keys that need more steps.
func (w *Workload) judgeKeys(found *recorded.Judgement) (all []checker.Violation, harms []harm, undecided []string) {
	var wrong [][]wrongAnswer // by key
	for _, key := range w.keyNames() {
		refused := slices.ContainsFunc(found.Refused, func(r recorded.Refusal) bool { return r.Key == key })
		open := slices.Contains(found.Undecided, key)
		if !refused && !open && w.plan.reads != monotonic {
			continue
		}
		k := w.keyHistory(key, w.budget())
		if refused || open && len(found.Refused) > 0 { // after a refusal, the checker has not searched for long
			k.judge()
			open = k.undecided
		}
		if w.plan.reads == monotonic && !open {
			back, decided := k.readsBack()
			all, open = append(all, back...), !decided
		}
		if open {
			undecided = append(undecided, key)
		}
		slices.SortStableFunc(k.wrong, func(a, b wrongAnswer) int { return byAnswer(w.history[a.at], w.history[b.at]) })
		wrong = append(wrong, k.wrong)
		if len(k.wrong) > 0 {
			w.wrongKeys = append(w.wrongKeys, key)
		}
		for _, a := range k.wrong {
			harms = append(harms, a.harm)
		}
	}
	for _, answers := range wrong {
		named := map[string]bool{}
		for _, a := range answers {
			v := a.harm.among(harms).named(a.violation)
			if names := v.Identity() + v.Previous; !named[names] { // an old seed file can expect each previous name
				all, named[names] = append(all, v), true
			}
		}
	}
	return all, harms, undecided
}

// keyNames returns the keys in the order of their first operations.
func (w *Workload) keyNames() []string {
	var all []string
	for _, o := range w.history {
		all = append(all, o.Key)
	}
	return distinct(all)
}

// violation returns the violation of an answer that fits into no order, with the identity of earlier versions.
func (k *keyHistory) violation(r *recorded.Refusal, weak bool) checker.Violation {
	w := k.workload
	wrong := w.history[r.Misfit.Line]
	for _, value := range k.ops[r.Misfit.Line].values() {
		if o := k.writers[value]; !k.isInvented(value, wrong) && o.outcome == failed {
			return contradiction("dropped-took-effect", fmt.Sprintf("%s saw the value of %s, which its client reported as without effect", wrong.name(), o.name()), []*operation{wrong, o})
		}
	}
	if w.plan.weak() && wrong.isRead() {
		return k.neverHad(r)
	}
	named := k.proof(r, weak)
	v := contradiction("not-linearizable", fmt.Sprintf("%s has no legal order once %s returned", wrong.Key, wrong.name()), named)
	switch {
	case r.Unwritten != nil && r.Unwritten.Present && wrong.verb.does != readsLog:
		v.Mark += " saw a value that no client wrote"
	case r.Misfit.Kind == checker.OpGet:
		v.Mark += " missed a write"
	case wrong.refused():
		v.Mark += " was refused"
	default:
		v.Mark += " succeeded"
	}
	return v
}

// evidence returns the operation with the wrong answer, and then those that most likely contradict it.
func (k *keyHistory) evidence(r *recorded.Refusal) []*operation {
	w := k.workload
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
	v.Detail += ": " + strings.Join(lines, "; ") + quoteResponses(named)
	return v
}

// judging says how far the judge of the client program is.
type judging uint8

const (
	noJudge judging = iota
	judgeWaits
	judgeRuns
	judged
)

// JudgeExceeds says that the judge of the client program was ended, because it needed more than an amount of
// time or memory. The run is then inconclusive.
func (w *Workload) JudgeExceeds(amount string) {
	open := 0
	for _, o := range w.history {
		if o.outcome == unknown {
			open++
		}
	}
	w.cutOff = fmt.Sprintf("Client.Judge needed more than %s for %d operations, %d of them with an unknown outcome. Each of those can double a search: "+
		"return simclient.NoEffect(err) for a refused connection and for a failed read, or raise pause under [workload]", amount, len(w.records()), open)
}

// record is simclient.Record.
type record struct {
	op
	Call, Return int64
	Unknown      bool
	Answer       json.RawMessage
	Error        string          `json:",omitempty"`
	Attempt      json.RawMessage `json:",omitempty"`
	Began, Ended sim.Time
}

// records returns the history for the judge of the client program.
func (w *Workload) records() []record {
	var all []record
	for _, o := range w.history {
		switch o.outcome {
		case answered:
			all = append(all, record{op: o.op, Call: o.call, Return: o.ret, Answer: o.answer, Began: o.began, Ended: o.ended})
		case unknown:
			all = append(all, record{op: o.op, Call: o.call, Return: w.events + 1, Unknown: true, Error: o.reason, Attempt: o.tried, Began: o.began, Ended: cmp.Or(o.ended, w.now())})
		}
	}
	return all
}

// takeVerdict takes a part of the verdict of the client's own judge.
func (w *Workload) takeVerdict(m *message) {
	switch {
	case w.config.Trial != nil:
		w.trial.verdict += fmt.Sprint(m.Is, m.Name, m.Text, m.Calls)
	case m.Is == "undecided":
		w.undecided = append(w.undecided, m.Text)
	case m.Is == "rejected":
		w.reject(m.Name, m.Text, m.Calls)
	}
}

// plainName matches names that slug keeps whole, and that no longer name begins with.
var plainName = regexp.MustCompile(`^[a-zA-Z0-9]+([ _-][a-zA-Z0-9]+){0,10}$`)

// isPlain reports whether the slug of a name is enough for its finding.
func isPlain(name string) bool { return name == "" || plainName.MatchString(name) }

// reject takes an error of that judge, and the calls of the operations that it names. The name of the promise
// is the mark. It may be empty.
func (w *Workload) reject(name, text string, calls []int64) {
	promise := slug(name)
	var named []*operation
	for _, call := range calls {
		if at := slices.IndexFunc(w.history, func(o *operation) bool { return o.call == call }); at >= 0 {
			named = append(named, w.history[at])
		}
	}
	says := "the judge of the client program says"
	if promise != "" {
		says += " that " + promise + " is broken"
	}
	v := contradiction(ownJudge, fmt.Sprintf("%s: %.500s", says, text), named)
	if v.Mark = cmp.Or(promise, v.Mark); len(named) == 0 || named[0].outcome != answered {
		v.Step, v.At = w.config.Run.Kernel.Steps(), int64(w.now())
	}
	if !isPlain(name) {
		v.Former, v.Mark = v.Identity(), "the promise "+logs.Shortened(name)
	}
	same, last := 0, 0
	for i, other := range w.verdict {
		if other.Mark == v.Mark {
			same, last = same+1, i
		}
	}
	const mostRepeatBytes = 128 << 10
	switch {
	case same < checker.MaxViolationsOfARule:
		w.verdict = append(w.verdict, v)
	case len(w.verdict[last].Repeats) < mostRepeatBytes:
		w.verdict[last].Repeats += v.Detail + "\x00"
	case !strings.HasSuffix(w.verdict[last].Repeats, "\x00\x00"):
		w.verdict[last].Repeats += "\x00"
	}
}

// exempt takes what a judge has left out.
func (w *Workload) exempt(who sim.ProcID, what string) {
	if w.config.Run.Exempt(checker.ExemptLeftOutByJudge); w.listens() && !slices.Contains(w.exempted, what) {
		w.exempted = append(w.exempted, what)
		w.note(who, kind.Told, fmt.Sprintf("does not check this: %.500s", what))
	}
}
