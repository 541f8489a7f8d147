package judge

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/check/watches"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Watches checks that streams have the events of all writes, in their order.
type Watches struct {
	*Keys
	positions *Positions
	streams   []*Stream
	sample    string   // a message, if possible with events
	late      *overdue // nil unless a watch has not caught up
	checked   uint64   // events

	hasProgress    bool
	compactsItself bool // a server has refused a position that no client has compacted
}

// NewWatches returns the checker for the log of another one, whose Judge must come first.
func NewWatches(positions *Positions) *Watches {
	return &Watches{Keys: positions.Keys, positions: positions}
}

// Stream is what a watch has received.
type Stream struct {
	watches.Stream
	By         *history.Operation
	steps      []uint64     // of the events
	changes    uint64       // the number of those of the workload's keys
	Value      string       // of the last of these
	Last       uint64       // their highest position
	lastBulk   uint64       // that of the bulk writes
	HeardAt    sim.Time     // of the last event of both kinds
	message    string       // the last one
	End        string       // the error; "" while it is open
	seen       watches.Seen // only with Repeats
	Compacted  bool
	KeepsAlive bool

	operationsAtEnd int
	faultsAtEnd     uint64
}

// overdue is a stream that has not caught up by the last deadline.
type overdue struct {
	stream *Stream
	when   string
}

// FinalWatch is the end of a final watch.
type FinalWatch struct {
	Server   sim.ProcID
	CaughtUp bool // or else the server has refused each position
}

// Open returns the stream of a watch that starts at a position.
func (ch *Watches) Open(by *history.Operation, from uint64) *Stream {
	s := &Stream{Stream: watches.Stream{From: from, Skips: ch.Plan.WatchesSkip, Repeats: ch.Plan.WatchesRepeat}, By: by}
	ch.streams = append(ch.streams, s)
	return s
}

// StreamOf returns the stream of an operation of a client, or nil.
func (ch *Watches) StreamOf(client, number uint64) *Stream {
	for _, s := range slices.Backward(ch.streams) {
		if s.By.ClientID == client && s.By.Number == number {
			return s
		}
	}
	return nil
}

// Take takes a report about a stream. It must lack the events of bulk writes.
func (ch *Watches) Take(s *Stream, got requests.Watched) {
	s.KeepsAlive = s.KeepsAlive || got.KeepsAlive
	s.message = cmp.Or(got.Message, s.message)
	if len(got.Message) > len(ch.sample) {
		ch.sample = got.Message
	}
	for _, e := range ch.eventsOf(got) {
		ch.addEvent(s, e)
	}
	if got.OwnError {
		ch.Doubt("raftsim's client cannot do watch: " + sim.Printable(got.End))
	}
	if got.End != "" {
		s.End, s.Compacted = got.End, got.Compacted
		s.operationsAtEnd, s.faultsAtEnd = len(ch.History), ch.config.Faults()
	}
}

// HearsBulk takes the event of a bulk write, and reports whether the stream has got further with it.
func (ch *Watches) HearsBulk(s *Stream, position uint64) bool {
	if position <= s.lastBulk {
		return false
	}
	s.lastBulk, s.HeardAt = position, ch.Now()
	return true
}

// Owes reports whether a stream has yet to get some change.
func (ch *Watches) Owes(s *Stream) bool { return ch.owedTo(s) != nil }

// NoteLate takes a stream that still owes a change at the last deadline. when ends the sentence of its violation.
func (ch *Watches) NoteLate(s *Stream, when string) { ch.late = &overdue{stream: s, when: when} }

// Describe returns the events of a report in words.
func (ch *Watches) Describe(got requests.Watched) (all []string) {
	for _, e := range ch.eventsOf(got) {
		all = append(all, eventText(e))
	}
	return all
}

func (ch *Watches) eventsOf(got requests.Watched) (all []watches.Event) {
	for _, e := range got.Events {
		event := watches.Event{Key: e.Key, Value: e.Value, Position: e.Position, At: ch.Events}
		if !ch.HasKey(e.Key) {
			event.Kind = watches.Foreign
		}
		all = append(all, event)
	}
	if got.Progress > 0 {
		all = append(all, watches.Event{Kind: watches.Progress, Position: got.Progress + 1, At: ch.Events})
	}
	return all
}

func (ch *Watches) addEvent(s *Stream, e watches.Event) {
	const mostOfOperation = 64 // a stream with more changes has a wrong one already
	most := mostOfOperation * len(ch.History)
	switch {
	case s.Repeats && e.Kind != watches.Progress && !s.seen.Add(e): // a long stream can have any number of them
		return
	case s.Repeats && e.Kind == watches.Change && e.Position < min(s.From, s.Last) && len(s.Events) <= most:
	case e.Kind == watches.Change && s.changes <= uint64(most):
		s.changes++
		s.Value, s.Last, s.HeardAt = e.Value, max(s.Last, e.Position), ch.Now()
	case len(s.Events) > most:
		return
	case e.Kind == watches.Progress:
		ch.hasProgress = true
	case ch.Plan.Positions != workplan.OfStore, e.Key == "", e.Position == 0: // it has no place in the order of the stream
		return
	}
	s.Events = append(s.Events, e)
	s.steps = append(s.steps, ch.config.Run.Kernel.Steps())
}

func eventText(e watches.Event) string {
	switch {
	case e.Kind == watches.Progress:
		return fmt.Sprint("a progress notification at ", e.Position-1)
	case e.Value == "":
		return fmt.Sprintf("the delete of %.60s at %d", sim.Printable(e.Key), e.Position)
	}
	return fmt.Sprintf("%.60s = %.60q at %d", sim.Printable(e.Key), e.Value, e.Position)
}
