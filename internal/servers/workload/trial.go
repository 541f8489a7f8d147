package workload

// In a trial, the judge of the client program gets the true history, and then false ones for each operation, until its verdict
// changes. Each history is false in one way, and for one operation: false answers to several operations could agree with each
// other. An answer keeps its type, so that a judge which only decodes it does not object.

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
)

// Trial has what some runs have shown about a judge. They must not run at the same time.
type Trial struct {
	plan    *workplan.Plan
	verbs   []triedVerb // by position in Plan.Verbs
	waiting *triedVerb  // the judge has a false history of this verb, and has given no verdict
}

type triedVerb struct {
	falsified uint64 // histories
	objected  bool   // a judge that crashes or does not end objects, too
	reads     bool   // it is the first final operation, and its answers differ
}

// trialRun is the state of one run of a Trial.
type trialRun struct {
	histories int    // that the judge has got
	pairs     int    // of an operation and a falsification, that are done
	verdict   string // on the last history
	ofTruth   string // the verdict on the true history
}

// NewTrial returns nil unless only the judge of the client program judges the answers.
func NewTrial(p *workplan.Plan) *Trial {
	if p.Model != workplan.OwnModel || !slices.ContainsFunc(p.Verbs, workplan.Verb.NeedsJudge) {
		return nil
	}
	return &Trial{plan: p, verbs: make([]triedVerb, len(p.Verbs))}
}

// TakeEndOfJudge reports whether a false history has ended the judge. Its next process gets those of the other operations.
func (ch *ownCheck) TakeEndOfJudge() bool {
	t := ch.config.Trial
	if t == nil || t.waiting == nil {
		return false
	}
	t.waiting = nil
	return true
}

// Counts returns the result so far.
func (t *Trial) Counts() (c evidence.Counts) {
	for at, tried := range t.verbs {
		v := t.plan.Verbs[at]
		if !v.NeedsJudge() {
			continue
		}
		c.Falsified.Add(v.Name, tried.falsified)
		switch {
		case tried.objected:
			c.Objected++
		case tried.reads && tried.falsified > 0:
			c.IgnoredReads.Add(v.Name, 1)
		case tried.falsified > 0:
			c.Ignored.Add(v.Name, 1)
		}
	}
	return c
}

// weights gives a run all operations, and more of those to which the judge has not objected yet.
func (t *Trial) weights() (all []uint64) {
	var most uint64
	for _, v := range t.plan.Verbs {
		most = max(most, v.Weight)
	}
	for at, v := range t.plan.Verbs {
		if v.NeedsJudge() && !t.verbs[at].objected {
			v.Weight += most / 2
		}
		all = append(all, v.Weight)
	}
	return all
}

// nextHistory returns what the judge gets next, or false if it has seen all.
func (ch *ownCheck) nextHistory() ([]messages.Record, bool) {
	t, run := ch.config.Trial, &ch.trial
	if t == nil {
		return ch.records(), true
	}
	switch run.histories++; {
	case run.histories == 1:
		t.waiting = nil
		return ch.records(), true
	case run.histories == 2:
		run.ofTruth = run.verdict
	case t.waiting != nil:
		t.waiting.objected = run.verdict != run.ofTruth
	}
	run.verdict, t.waiting = "", nil
	for ways := falsifications(); run.pairs < len(t.verbs)*len(ways); run.pairs++ {
		at := (ch.Plan.Final[0] + run.pairs/len(ways)) % len(t.verbs) // the final read comes first, in case the judge does not end
		tried := &t.verbs[at]
		if tried.objected || !ch.Plan.Verbs[at].NeedsJudge() {
			continue
		}
		ops := ch.records()
		var answered []*messages.Record
		for i := range ops {
			if r := &ops[i]; r.Name == ch.Plan.Verbs[at].Name && !r.Unknown {
				answered = append(answered, r)
			}
		}
		differs := func(r *messages.Record) bool { return !bytes.Equal(r.Answer, answered[0].Answer) }
		tried.reads = tried.reads || at == ch.Plan.Final[0] && slices.ContainsFunc(answered, differs)
		ways[run.pairs%len(ways)](answered)
		ops = slices.DeleteFunc(ops, func(r messages.Record) bool { return r.Name == "" })
		if !reflect.DeepEqual(ops, ch.records()) {
			run.pairs++
			tried.falsified++
			tried.objected, t.waiting = true, tried
			return ops, true
		}
	}
	return nil, false
}

// falsifications change the answered records of an operation. A record without a name is deleted.
func falsifications() []func([]*messages.Record) {
	each := func(change func(*messages.Record)) func([]*messages.Record) {
		return func(all []*messages.Record) {
			for _, r := range all {
				change(r)
			}
		}
	}
	values := func(change func(any) any) func([]*messages.Record) {
		return each(func(r *messages.Record) { r.Answer = changedAnswer(r.Answer, change) })
	}
	return []func([]*messages.Record){
		func(all []*messages.Record) { each(func(r *messages.Record) { r.Answer = all[0].Answer })(all) }, // old answers, and those of another key
		func(all []*messages.Record) { // answers from the future
			for i, r := range all[:len(all)/2] {
				other := all[len(all)-1-i]
				r.Answer, other.Answer = other.Answer, r.Answer
			}
		},
		each(func(r *messages.Record) { r.Answer = json.RawMessage("null") }),
		values(only(func(string) string { return "" })),
		values(only(func(json.Number) json.Number { return "0" })),
		values(only(otherText)),
		values(only(func(n json.Number) json.Number { return "1" + json.Number(strings.TrimPrefix(string(n), "-")) })),
		values(only(func(is bool) bool { return !is })),
		values(only(func(list []any) []any { return list[len(list)/2:] })),
		values(only(func(list []any) []any { return slices.Concat(list, list) })),
		// These are for judges that look only at the order or the times of operations.
		each(func(r *messages.Record) { r.Name = "" }),
		each(func(r *messages.Record) { r.Ended = r.Ended.Add(time.Hour) }),
	}
}

// otherText changes a digit if it can, so that a time or a number in a text stays valid.
func otherText(text string) string {
	at := strings.LastIndexAny(text, "0123456789")
	if at < 0 {
		return text + "x"
	}
	return text[:at] + string(text[at]^1) + text[at+1:]
}

// only returns a change that leaves values of other types alone.
func only[T any](change func(T) T) func(any) any {
	return func(value any) any {
		if v, is := value.(T); is {
			return change(v)
		}
		return value
	}
}

// changedAnswer applies a change to each value of an answer, at any depth.
func changedAnswer(answer json.RawMessage, change func(any) any) json.RawMessage {
	var apply func(any) any
	apply = func(value any) any {
		switch v := value.(type) {
		case []any:
			for i := range v {
				v[i] = apply(v[i])
			}
		case map[string]any:
			for key := range v {
				v[key] = apply(v[key])
			}
		}
		return change(value)
	}
	in := json.NewDecoder(bytes.NewReader(answer))
	in.UseNumber()
	var value any
	if in.Decode(&value) != nil { // the client has given no answer
		return answer
	}
	changed, _ := json.Marshal(apply(value)) // it has only the types of package json
	return changed
}
