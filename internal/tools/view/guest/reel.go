package guest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// reel turns the events of a record into the rows that a page draws, and sends them in portions:
//
//	now       the run has come so far
//	outage    the longest one so far: {from, to, length}
//	messages  [sent, arrives, from, to, type, key, fate, content, step]; arrives is -1 if it never does
//	states    [number, time, process, text, values]; values has what differs from the last state, and null for what is gone
//	events    [number, time, process, text, values, kind, step]: all other events but steps
//
// The fate of a message is "arrives", "open" (under way at the end), or why it is lost.
type reel struct {
	id   int // of the request
	send func(message string)

	now                      sim.Time
	flying                   map[uint64]flight // by the number of the event Sent
	state                    map[string][]record.Value
	messages, states, events rows
	portions                 int
	outages                  evidence.OutageMeter
	began                    map[operation]sim.Time
}

type operation struct {
	client string
	number int64
}

func operationOf(e *record.Event) operation { return operation{e.Proc, e.Int("number")} }

// flight is a message that is under way.
type flight struct {
	sent, arrives       int64
	from, to, what, key string
}

// firstPortion and otherPortions are the numbers of bytes after which a portion is sent. The first
// one is small, so that the page soon has a picture.
const (
	firstPortion  = 20_000
	otherPortions = 500_000
)

// contentShown is the number of bytes of the description of a message that a page has.
const contentShown = 200

func newReel(id int, send func(string)) *reel {
	return &reel{id: id, send: send, flying: make(map[uint64]flight), state: make(map[string][]record.Value), began: make(map[operation]sim.Time)}
}

func (r *reel) add(e *record.Event) {
	r.now = e.At
	r.measure(e)
	switch e.Kind {
	case kind.Step:
	case kind.Sent:
		r.flying[e.Number] = flight{int64(e.At), e.Int("arrives"), e.Proc, e.Str("to"), e.Str("type"), e.Str("key")}
	case kind.Delivered:
		r.land(e.Cause, "arrives", e.Str("content"), e.Step)
	case kind.Lost:
		r.land(e.Cause, cmp.Or(e.Str("why"), "fault"), "", 0)
	case kind.State:
		r.states.event(e, changedValues(r.state[e.Proc], e.Values))
		r.state[e.Proc] = append(r.state[e.Proc][:0], e.Values...)
	default:
		r.events.event(e, e.Values)
		r.events.text(e.Kind)
		r.events.number(int64(e.Step))
	}
	if size := len(r.events.b) + len(r.messages.b) + len(r.states.b); size > otherPortions || r.portions == 0 && size > firstPortion {
		r.portion()
	}
}

// measure finds the same outages in the events as a campaign finds in the run.
func (r *reel) measure(e *record.Event) {
	switch e.Kind {
	case kind.Invoked:
		r.began[operationOf(e)] = e.At
		r.outages.Begin(int64(e.At))
	case kind.Completed:
		r.outages.Succeed(int64(r.began[operationOf(e)]), int64(e.At))
	case kind.Abandoned:
		r.outages.End(int64(e.At), false)
	}
}

// land writes the row of a message. A message that waited for a paused machine arrives twice: only the
// first time counts.
func (r *reel) land(sent uint64, fate, content string, step uint64) {
	f, known := r.flying[sent]
	if !known {
		return
	}
	delete(r.flying, sent)
	if fate == "arrives" {
		f.arrives = int64(r.now)
	}
	if len(content) > contentShown {
		content = content[:contentShown] + "…"
	}
	m := &r.messages
	m.row()
	m.number(f.sent)
	m.number(f.arrives)
	for _, text := range [...]string{f.from, f.to, f.what, f.key, fate, content} {
		m.text(text)
	}
	m.number(int64(step))
}

// changedValues returns the values of a state that differ from those before. A value that is gone is nil.
func changedValues(before, now []record.Value) (changed []record.Value) {
	old, next := record.Event{Values: before}, record.Event{Values: now}
	for i, v := range now {
		if !same(valueAt(&old, i, v.Name), v.Is) {
			changed = append(changed, v)
		}
	}
	for i, v := range before {
		if valueAt(&next, i, v.Name) == nil {
			changed = append(changed, record.Value{Name: v.Name})
		}
	}
	return changed
}

// valueAt is e.Value for a name that is probably at a certain position.
func valueAt(e *record.Event, at int, name string) any {
	if at < len(e.Values) && e.Values[at].Name == name {
		return e.Values[at].Is
	}
	return e.Value(name)
}

func same(a, b any) bool {
	switch a := a.(type) {
	case []int64:
		b, ok := b.([]int64)
		return ok && slices.Equal(a, b)
	case []string:
		b, ok := b.([]string)
		return ok && slices.Equal(a, b)
	case int64:
		return a == b
	case string:
		return a == b
	}
	return false
}

func (r *reel) portion() {
	r.portions++
	b := fmt.Appendf(nil, `{"id":%d,"part":{"now":%d`, r.id, int64(r.now))
	outage := r.outages.Longest(int64(r.now))
	b = fmt.Appendf(b, `,"outage":{"from":%d,"to":%d,"length":%d}`, outage.From, outage.To, outage.Length)
	b = r.messages.appendTo(append(b, `,"messages":`...))
	b = r.states.appendTo(append(b, `,"states":`...))
	b = r.events.appendTo(append(b, `,"events":`...))
	r.send(string(append(b, "}}"...)))
}

// finish sends the rest, with the messages that are still under way.
func (r *reel) finish() {
	for _, sent := range slices.Sorted(maps.Keys(r.flying)) {
		r.land(sent, "open", "", 0)
	}
	r.portion()
}

// replay sends all events of a record.
func (r *reel) replay(rec *record.Record) {
	add := r.adder(&rec.Summary)
	for i := range rec.Events {
		add(&rec.Events[i])
	}
	r.finish()
}

// adder returns add for the events of a run that is over.
func (r *reel) adder(s *record.Summary) func(*record.Event) {
	failed := make(map[operation]bool) // older records say this only in their accounts
	for i := range s.Accounts {
		if a := &s.Accounts[i]; a.Failed {
			failed[operation{fmt.Sprint("c", a.Client), int64(a.Seq)}] = true
		}
	}
	return func(e *record.Event) {
		if e.Kind == kind.Abandoned && failed[operationOf(e)] {
			e = new(*e)
			e.Values = append(slices.Clip(e.Values), record.Value{Name: "failed", Is: int64(1)})
		}
		r.add(e)
	}
}
