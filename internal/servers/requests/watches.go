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
	"strconv"
	"strings"
	"time"
)

// Compacted is the meaning of a response that refuses the position of a watch.
const Compacted Meaning = "compacted"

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
		from := s.next
		op.values[From] = strconv.FormatUint(from, 10)
		op.values[After] = strconv.FormatUint(from-1, 10)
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
		if s.next == from {
			time.Sleep(timeout / emptyPollsInTimeout)
		}
	}
}

func (s *stream) endOperation(end report) {
	select {
	case s.outcome <- end:
	default:
	}
}

// take reports the events of a message. lines has the fields of a server-sent event. A rule can end the stream.
func (s *stream) take(server string, a answer, lines map[string]string) (goesOn bool, err error) {
	if means := s.request.meaning(a); means != Success && means != "" {
		return false, nil
	}
	elements, _ := valuesAt(a.text, s.request.Extras.Events.List)
	w := Watched{Message: cmp.Or(a.wire, a.text)}
	for _, element := range elements {
		e, isEvent, err := s.eventIn(element, a.text, lines)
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

// eventIn reads an element of a message. One without a key, such as a heartbeat, is not an event.
func (s *stream) eventIn(element, message string, lines map[string]string) (e Event, isEvent bool, err error) {
	fields := s.request.Extras.Events
	at := func(place string) string {
		if name, found := strings.CutPrefix(place, SSEPrefix); found {
			return lines[name]
		}
		document := element
		if strings.HasPrefix(place, MessagePrefix) {
			document = message
		}
		texts, _ := valuesAt(document, strings.TrimPrefix(place, MessagePrefix))
		return strings.Join(texts, "\n")
	}
	position := numberIn(at(fields.Position))
	hasPosition := position != nil && *position > 0
	e = Event{Key: s.key, Value: s.decoded(at(fields.Value))}
	isEvent = hasPosition || e.Value != ""
	if fields.Key != "" {
		key := at(fields.Key)
		e.Key, isEvent = s.keyOf(key), key != ""
	}
	switch {
	case !isEvent:
		return e, false, nil
	case !hasPosition:
		return e, false, OwnError{fmt.Errorf("the event %.140s has no position from 1 at %q: correct event_position", element, fields.Position)}
	case fields.Deleted != "" && (strings.Contains(element, fields.Deleted) || lines["event"] == fields.Deleted):
		e.Value = ""
	}
	e.Position = *position
	return e, true, nil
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
