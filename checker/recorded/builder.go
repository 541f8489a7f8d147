package recorded

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
)

// builder collects operations.
type builder struct {
	readings
	model   Model
	options Options
	compare string // the way in which values are compared
	initial *value

	ops       []Operation
	lines     int            // of the file, to make room for the operations at once
	pending   map[string]int // by client: position of the operation without an answer
	entries   int            // operations and events, also of the nemesis
	events    int            // entries that are half an operation of a client
	whole     int            // entries that are a whole one
	test      int32          // of a log, from 0
	untimed   int            // the line of the first event without a time
	indexed   bool           // events have an index
	lastIndex int64
	clock     clock // of the first time

	unjudgedNames []string
	unjudgedLine  int
}

func newBuilder(model Model, options Options) *builder {
	return &builder{model: model, options: options, compare: asEDN, pending: map[string]int{}, readings: readings{byTopic: map[[2]string]int{}}}
}

// said is what the file says about an operation. A nil value is a field that it does not have.
type said struct {
	key, value, old *value
	answer, found   *value // the value of the completion; what a refused cas found
	start, end      moment
	begun, ended    int32 // positions among the events, from 1
	test            int32
	ending          ending
	refused         bool // "ok" is false
}

type ending uint8

const (
	endedUnknown ending = iota // with info, or not at all
	endedOK
	endedFail
)

// verbs are the names of operations, by model.
var verbs = map[Model]map[string]checker.OpKind{
	Register: {"read": checker.OpGet, "write": checker.OpPut, "cas": checker.OpCAS, "get": checker.OpGet, "put": checker.OpPut},
	KV: {
		"get": checker.OpGet, "put": checker.OpPut, "delete": checker.OpDelete, "cas": checker.OpCAS, "append": checker.OpAppend,
		"read": checker.OpGet, "write": checker.OpPut,
	},
	Lock: {"acquire": checker.OpCAS, "release": checker.OpCAS},
}

var listed = map[Model]string{Register: "read, write or cas", KV: "get, put, delete, cas or append", Lock: "acquire or release"}

// modelOf returns the first model with an operation, or "".
func modelOf(verb string) Model {
	for _, model := range Models() {
		if _, has := verbs[model][verb]; has {
			return model
		}
	}
	return ""
}

// begin adds the operation that begins with an entry.
func (b *builder) begin(e *entry, start moment) (*Operation, error) {
	kind, ok := verbs[b.model][e.verb]
	switch {
	case e.verb == "":
		return nil, problemAt(e.line, `the operation has no "op": it must be %s`, listed[b.model])
	case !ok:
		text := fmt.Sprintf("the model %s has no operation %q: must be %s", b.model, shortened(e.verb), listed[b.model])
		if other := modelOf(e.verb); other != "" {
			text += fmt.Sprintf(", or --model %s", other)
		} else if e.verb == "txn" {
			text += ", or --model txn"
		}
		return nil, &problem{e.line, text}
	case b.model == Lock && e.client == "":
		return nil, problemAt(e.line, `the operation has no "client", which the model lock needs`)
	}
	s := &said{key: e.key, value: e.value, found: e.found, refused: e.refused, start: start, begun: int32(b.events), test: b.test}
	if b.ops == nil && e.kind == "" {
		b.ops = make([]Operation, 0, b.lines+1)
	} else if b.ops == nil { // an operation has two events
		b.ops = make([]Operation, 0, b.lines/2+1)
	}
	b.ops = append(b.ops, Operation{Attempt: checker.Attempt{Kind: kind}, Verb: e.verb, Client: e.client, Line: e.line, said: s})
	return &b.ops[len(b.ops)-1], nil
}

// addWhole adds an operation that one line describes.
func (b *builder) addWhole(e *entry) error {
	if e.start.isNothing() {
		return problemAt(e.line, `the operation has no "start": add the time when the client sent it, like "start": 10`)
	}
	start, err := b.momentOf(e.line, "start", &e.start)
	if err != nil {
		return err
	}
	e.joinOld()
	o, err := b.begin(e, start)
	if err != nil {
		return err
	}
	b.entries, b.whole = b.entries+1, b.whole+1
	s := o.said
	o.EndLine, o.reason = e.line, e.reason
	if o.Kind == checker.OpGet {
		s.value, s.answer = nil, s.value
	}
	switch cas := o.Verb == "cas"; {
	case cas && e.old == nil:
		return problemAt(e.line, `the cas has no "old": add the value that it expects`)
	case !cas && b.model != Lock && (e.old != nil || e.found != nil):
		return problemAt(e.line, `a %s has no "old" and no "found": only a cas has`, e.verb)
	case cas && e.found != nil && !e.refused:
		return problemAt(e.line, `the cas has "found" but not "ok": false: only a cas that was refused shows what it found`)
	case e.end.isNothing():
		if !s.answer.isNothing() || e.refused {
			b.remark(e.line, `the operation has a response, but no "end". Its outcome counts as unknown, and the response is not checked.`)
		}
		return nil
	case e.refused && o.Kind == checker.OpGet && e.reason == "":
		return problemAt(e.line, `a %s with "ok": false: write only "value": null if the key was missing, or add an "error" if there was no response`, e.verb)
	case e.refused && o.Kind != checker.OpCAS && e.reason == "":
		return problemAt(e.line, `a %s with "ok": false: leave out operations that had no effect`, e.verb)
	case clockOf(&e.start) != clockOf(&e.end) && min(clockOf(&e.start), clockOf(&e.end)) == numbers:
		return problemAt(e.line, `"start" and "end" are a date and a number, but must be two times of one clock`)
	}
	s.ending = endedOK
	s.end, err = b.momentOf(e.line, "end", &e.end)
	return err
}

// isNemesis reports whether an event belongs to a process that makes faults.
func isNemesis(process, verb string) bool {
	return process == "nemesis" || strings.Contains(strings.ToLower(process), "nemesis") && modelOf(verb) == ""
}

// addEvent adds half an operation, as Jepsen writes it.
func (b *builder) addEvent(e *entry) (err error) {
	if _, verb := verbs[b.model][e.kind]; verb && e.verb == "" {
		return problemAt(e.line, `"type" is %s: the name of an operation belongs to "op"`, e.kind)
	}
	if !slices.Contains([]string{"invoke", "ok", "fail", "info"}, e.kind) {
		return problemAt(e.line, "the type is %q, but must be invoke, ok, fail or info", shortened(e.kind))
	}
	b.entries++
	position, pending := b.pending[e.client]
	switch {
	case isNemesis(e.client, e.verb):
		return nil
	case e.client == "":
		return problemAt(e.line, "the event has no process: add the number of the client")
	case e.kind == "info" && !pending:
		if _, verb := verbs[b.model][e.verb]; verb {
			b.remark(e.line, "an event with the type info has no invocation before it. It is left out.")
		}
		return nil
	}
	b.events++
	b.noteOtherFields(e)
	e.joinOld()
	var at moment
	if e.start.isNothing() {
		b.untimed = cmp.Or(b.untimed, e.line)
	} else if at, err = b.momentOf(e.line, "time", &e.start); err != nil {
		return err
	}
	switch {
	case e.kind == "invoke" && pending:
		return problemAt(e.line, "process %s begins an operation, but that of line %d has not ended: end that one with the type info, or give each client its own number", e.client, b.ops[position].Line)
	case e.kind == "invoke":
		b.pending[e.client] = len(b.ops)
		_, err = b.begin(e, at)
		return err
	case !pending:
		return problemAt(e.line, "process %s ends an operation, but has begun none: there must be an event with the type invoke before it", e.client)
	}
	delete(b.pending, e.client)
	return b.complete(&b.ops[position], e, at)
}

// complete adds the event that ends an operation.
func (b *builder) complete(o *Operation, e *entry, at moment) error {
	s := o.said
	if e.verb != "" && e.verb != o.Verb {
		return problemAt(e.line, "process %s ends a %s, but it began a %s in line %d", e.client, shortened(e.verb), o.Verb, o.Line)
	}
	o.EndLine, o.reason = e.line, e.reason
	if e.key != nil && s.key != nil {
		if err := b.sameKey(o, e.key); err != nil {
			return err
		}
	}
	s.key = cmp.Or(s.key, e.key)
	s.answer, s.found, s.refused, s.end, s.ended = e.value, e.found, e.refused, at, int32(b.events)
	switch e.kind {
	case "ok":
		s.ending = endedOK
	case "fail":
		s.ending = endedFail
	}
	return nil
}

// noteOtherFields notes the fields of an event that have no part in the verdict.
func (b *builder) noteOtherFields(e *entry) {
	for _, name := range e.others {
		// An exception explains the type of its event. An export names the operation of its run.
		if name != "operation" && (name != "exception" || e.kind == "ok") {
			b.unjudged(e.line, name)
		}
	}
	if !e.end.isNothing() {
		b.unjudged(e.line, "end")
	}
	if e.verb != "cas" && !e.old.isNothing() {
		b.unjudged(e.line, "old")
	}
	if e.kind == "invoke" && e.reason != "" {
		b.unjudged(e.line, "error")
	}
	if e.indexed && e.index >= 0 {
		if b.indexed && e.index < b.lastIndex {
			b.remark(e.line, "the index is below that of the event before it. Indexes do not order the events.")
		}
		b.indexed, b.lastIndex = true, e.index
	}
}

// unjudged notes a field that the models do not have.
func (b *builder) unjudged(line int, name string) {
	const most = 20
	if len(b.unjudgedNames) < most && !slices.Contains(b.unjudgedNames, name) {
		b.unjudgedNames, b.unjudgedLine = append(b.unjudgedNames, name), min(cmp.Or(b.unjudgedLine, line), line)
	}
}

func (b *builder) remarkUnjudged() {
	if len(b.unjudgedNames) > 0 {
		b.remark(b.unjudgedLine, "these fields are not checked, here or in later lines: %s.", strings.Join(b.unjudgedNames, ", "))
	}
}
