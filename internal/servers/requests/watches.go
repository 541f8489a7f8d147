package requests

// The operation watch ends when the server has accepted it. Its stream stays open beside the next operations, and
// reports to the simulator through a device of its own.

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Compacted is the meaning of a response that refuses the position of a watch.
const Compacted Meaning = "compacted"

// Heartbeat is the meaning of a message without events. The part of its rule can also be the type of a server-sent event.
const Heartbeat Meaning = "heartbeats"

// These are the placeholders for the first position that a watch wants, and for the one before it.
const (
	From  = "from"
	After = "after"
)

// These begin the place of a field that is outside of its event: in the message, or in a line of a server-sent event.
const (
	MessagePrefix = "message:"
	SSEPrefix     = "sse:"
)

// EventFields says where the messages of a watch have their events.
type EventFields struct {
	List, Key, Value, Position string
	Deleted                    string // a part of the text of each delete
	KeyPrefix                  string
	OneKey                     bool
}

// WatchInputs is what the simulator has chosen for a watch. It closes the client's earlier one with the same Slot.
type WatchInputs struct {
	From uint64
	Slot int
}

// Event is a change of a key. The value "" is a delete.
type Event struct {
	Key, Value string
	Position   uint64
}

// Watched is what a client reports about a stream, at any time.
type Watched struct {
	KeepsAlive          bool // a dead connection ends the stream
	OneKey              bool
	Events              []Event
	Progress            uint64 `json:",omitempty"` // the stream has got all events up to this position
	Message             string // the one with these events, if any
	End                 string // the error that has ended the stream
	Compacted, OwnError bool
}

// stream is an open watch.
type stream struct {
	ctx     context.Context
	request Request
	key     string
	from    uint64      // the first position that its current request wants
	next    uint64      // the position after its last event
	outcome chan report // of its operation; only the first one counts
	tell    func(Watched)
}

// watch opens a stream, and waits for the first response.
func (c *client) watch(op operation, deadline time.Time) report {
	device, err := os.OpenFile(devicePath, os.O_RDWR, 0)
	if err != nil {
		return report{Is: failed, Text: err.Error(), OwnError: true}
	}
	in := op.inputs.Watch
	if closeEarlier := c.closeWatch[in.Slot]; closeEarlier != nil {
		closeEarlier()
	}
	s := &stream{request: c.Operations[op.Name], key: op.Key, next: in.From, outcome: make(chan report, 1)}
	s.ctx, c.closeWatch[in.Slot] = context.WithCancel(context.Background())
	out, replies := json.NewEncoder(device), json.NewDecoder(device)
	s.tell = func(w Watched) { // Run sees any error of the device
		w.OneKey, w.KeepsAlive = s.request.Extras.Events.OneKey, true
		_ = out.Encode(struct {
			message
			Calls []int
		}{message{Version: version, report: report{Is: "watched", Answer: w}}, []int{op.Number}})
		_ = replies.Decode(new(reply))
	}
	s.tell(Watched{})
	op.stream, op.values = s, maps.Clone(op.values)
	own, timeout := *c, time.Until(deadline)
	go func() {
		defer device.Close()
		own.poll(op, timeout)
	}()
	select {
	case end := <-s.outcome:
		return end
	case <-time.After(timeout):
		return report{Is: unknown, Text: "the watch has no response yet"}
	}
}

// poll repeats the request from the next position, for as long as its responses end without an error.
func (c *client) poll(op operation, timeout time.Duration) {
	const emptyPollsInTimeout = 4
	for s := op.stream; s.ctx.Err() == nil; {
		s.from = s.next
		op.values[From] = strconv.FormatUint(s.from, 10)
		op.values[After] = strconv.FormatUint(s.from-1, 10)
		end := c.ask(s.request, op, time.Now().Add(timeout))
		if s.ctx.Err() != nil {
			return
		}
		isCompacted := end.Is == answered && s.request.meaning(end.last) == Compacted
		if isCompacted || end.Is != answered {
			s.tell(Watched{End: cmp.Or(end.Text, end.Response), Compacted: isCompacted, OwnError: end.OwnError})
			s.endOperation(end)
			return
		}
		s.endOperation(end)
		if !s.hasAdvanced() {
			time.Sleep(timeout / emptyPollsInTimeout)
		}
	}
}

// hasAdvanced reports whether the current request has got events. s may be nil.
func (s *stream) hasAdvanced() bool { return s != nil && s.next > s.from }

func (s *stream) endOperation(end report) {
	select {
	case s.outcome <- end:
	default:
	}
}

// take reports the events of a message. A rule can end the stream.
func (s *stream) take(server string, a answer, m streamMessage) (goesOn bool, err error) {
	if means := s.request.meaning(a); means != Success && means != Heartbeat && means != "" {
		return false, nil
	}
	w := Watched{Message: cmp.Or(a.wire, a.text)}
	for _, element := range s.elementsOf(m) {
		e, isEvent, err := s.eventIn(element, m)
		if err != nil {
			return false, err
		}
		if isEvent {
			w.Events = append(w.Events, e)
			s.next = max(s.next, e.Position+1)
		}
	}
	s.tell(w)
	s.endOperation(report{Is: answered, Server: server})
	return true, nil
}

// elementsOf returns the parts of a message that may be events.
func (s *stream) elementsOf(m streamMessage) []string {
	if s.isHeartbeat(m) {
		return nil
	}
	fields := s.request.Extras.Events
	elements, isJSON := valuesAt(m.text, fields.List)
	isPlain := fields.Value == SSEPrefix+"data" || !isJSON && fields.marksDelete(m.text, m)
	if isPlain && fields.List == "" {
		return []string{m.text}
	}
	return elements
}

func (s *stream) isHeartbeat(m streamMessage) bool {
	switch strings.ToLower(m.sse["event"]) {
	case "ping", "heartbeat", "keepalive", "keep-alive":
		return true
	}
	return slices.ContainsFunc(s.request.Rules, func(rule Rule) bool {
		return rule.Means == Heartbeat && (strings.Contains(m.text, rule.Part) || m.sse["event"] == rule.Part)
	})
}

func (f *EventFields) marksDelete(element string, m streamMessage) bool {
	return f.Deleted != "" && (strings.Contains(element, f.Deleted) || m.sse["event"] == f.Deleted)
}

// eventIn reads an element of a message. An event needs a key. If events have no field for that, it needs a value or must be a delete.
func (s *stream) eventIn(element string, m streamMessage) (e Event, isEvent bool, err error) {
	fields := s.request.Extras.Events
	written := m.textAt(fields.Position, element)
	if fields.Key == "" && fields.Position == SSEPrefix+"id" && m.inheritsID { // the next change of one key needs a new position
		written = ""
	}
	position := numberIn(written)
	hasPosition := position != nil && *position > 0
	isMarked := fields.marksDelete(element, m)
	e = Event{Key: s.key, Value: s.decoded(m.textAt(fields.Value, element))}
	isEvent = e.Value != "" || isMarked || hasPosition && fields.Deleted == ""
	if fields.Key != "" {
		key := m.textAt(fields.Key, element)
		e.Key, isEvent = s.keyOf(key), key != ""
	}
	switch {
	case !isEvent:
		return e, false, nil
	case position == nil && written != "":
		return e, false, OwnError{fmt.Errorf("an event has the position %.40q, but raftsim can order only whole numbers: "+
			"correct event_position, or translate such tokens in a client program", written)}
	case !hasPosition:
		return e, false, OwnError{fmt.Errorf("the event %.140s has no position from 1 at %q: "+
			"correct event_position, or list it under heartbeats", element, fields.Position)}
	case isMarked:
		e.Value = ""
	}
	e.Position = *position
	return e, true, nil
}

// textAt returns a field of an element, or of the message around it.
func (m streamMessage) textAt(place, element string) string {
	if name, found := strings.CutPrefix(place, SSEPrefix); found {
		return m.sse[name]
	}
	path, isOfMessage := strings.CutPrefix(place, MessagePrefix)
	if isOfMessage {
		element = m.text
	}
	texts, _ := valuesAt(element, path)
	return strings.Join(texts, "\n")
}

// keyOf returns a key without its prefix. A key that lacks the prefix gets quotes, so that it is not one of the workload.
func (s *stream) keyOf(text string) string {
	prefix := s.request.Extras.Events.KeyPrefix
	if !strings.HasPrefix(text, prefix+"k") { // some servers encode only the value
		text = s.decoded(text)
	}
	if key, found := strings.CutPrefix(text, prefix); found {
		return key
	}
	return strconv.Quote(text)
}

func (s *stream) decoded(text string) string {
	if plain, err := base64.StdEncoding.DecodeString(text); s.request.Base64 && err == nil {
		return string(plain)
	}
	return text
}
