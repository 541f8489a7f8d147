package workload

// In a trial, the judge of the client program gets one false history after another, until it objects. Each history is false
// in one way, and for one operation: false answers to several operations could agree with each other. An answer keeps its
// type, so that a judge which only decodes it does not object.

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	"raftsim/internal/evidence"
)

// trial is the state of a run with Config.Trial.
type trial struct {
	tried    int // pairs of an operation and a falsification
	shown    evidence.ByName
	asserted bool // an assertion has failed in the judge
}

// HasOwnModel reports whether only the judge of the client program judges the answers.
func (p *Plan) HasOwnModel() bool { return p.model == ownModel }

// nextHistory returns what the judge gets next, or false if it has seen all.
func (w *Workload) nextHistory() ([]record, bool) {
	if !w.config.Trial {
		return w.records(), true
	}
	t, verbs, ways := &w.trial, w.plan.verbs, falsifications()
	for ; t.tried < len(verbs)*len(ways) && !w.hasObjected(); t.tried++ {
		name := verbs[(w.plan.final[0]+t.tried/len(ways))%len(verbs)].name // most judges look at the reads
		history := w.records()
		var answered []*record
		for i := range history {
			if r := &history[i]; r.Name == name && !r.Unknown {
				answered = append(answered, r)
			}
		}
		ways[t.tried%len(ways)](answered)
		if history = slices.DeleteFunc(history, func(r record) bool { return r.Name == "" }); !reflect.DeepEqual(history, w.records()) {
			t.tried++
			t.shown.Add(name, 1)
			return history, true
		}
	}
	return nil, false
}

func (w *Workload) hasObjected() bool {
	return len(w.verdict) > 0 || w.trial.asserted || w.config.Trial && (len(w.undecided) > 0 || w.judging == judgeRuns)
}

// falsifications change the answered records of an operation. A record without a name is deleted.
func falsifications() []func([]*record) {
	each := func(change func(*record)) func([]*record) {
		return func(all []*record) {
			for _, r := range all {
				change(r)
			}
		}
	}
	values := func(change func(any) any) func([]*record) {
		return each(func(r *record) { r.Answer = changedAnswer(r.Answer, change) })
	}
	return []func([]*record){
		func(all []*record) { each(func(r *record) { r.Answer = all[0].Answer })(all) }, // old answers, and those of another key
		func(all []*record) { // answers from the future
			for i, r := range all[:len(all)/2] {
				other := all[len(all)-1-i]
				r.Answer, other.Answer = other.Answer, r.Answer
			}
		},
		each(func(r *record) { r.Answer = json.RawMessage("null") }),
		values(only(func(string) string { return "" })),
		values(only(func(json.Number) json.Number { return "0" })),
		values(only(otherText)),
		values(only(func(n json.Number) json.Number { return "1" + json.Number(strings.TrimPrefix(string(n), "-")) })),
		values(only(func(is bool) bool { return !is })),
		values(only(func(list []any) []any { return list[len(list)/2:] })),
		values(only(func(list []any) []any { return slices.Concat(list, list) })),
		// These are for judges that look only at the order or the times of operations.
		each(func(r *record) { r.Name = "" }),
		each(func(r *record) { r.Ended = r.Ended.Add(time.Hour) }),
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
