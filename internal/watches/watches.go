// Package watches checks that streams of events agree with the writes of a history, and with each other.
//
// A stream owes each change from its start to before its last position. It may break between two events of that one.
// The delete of a missing key may have an event or none. Times are any numbers that rise, and positions count from 1.
//
// With W writes and absences, S streams and E events, Check needs O(W² + S·W·log E + E) steps for a legal history.
package watches

import (
	"cmp"
	"math"
	"slices"
)

// Never is the Return of a write that may take effect at any later time, or not at all.
const Never = math.MaxInt64

// Operation is what one operation has done to one key, or has seen of it.
type Operation struct {
	Key          string
	Values       []string // that only this operation writes, in their order; none for a delete
	Call, Return int64
	Position     uint64 // 0 if no response names it
	Changes      bool   // it has certainly changed the key
	OnlyReads    bool   // it has found no value
	AlsoDeletes  bool   // its transaction deletes the key too, which is another Operation
}

// Event is a change that a client has received at a time. The value "" is a delete.
type Event struct {
	Key, Value string
	Position   uint64
	At         int64
}

// Stream is what one watch has received.
type Stream struct {
	Key    string // "" for all keys
	From   uint64 // the first position that it has asked for
	Events []Event
}

// Harm says what is wrong with an event.
type Harm uint8

// These are the harms.
const (
	Repeated     Harm = iota
	Disordered        // it follows a higher position
	Unwanted          // it is before the start, or of another key
	Invented          // no operation can have caused it
	Misplaced         // its write has another position, or its position has another write
	MissedWrite       // it follows a gap
	MissedDelete      // it follows a gap
)

// None stands for no index.
const None = -1

// Problem names a wrong event by its indexes, with the operation and the other stream that contradict it, or None.
type Problem struct {
	Harm               Harm
	Stream, Event      int
	Operation, Witness int
	Key                string // of a missed event
	Low, High          uint64 // its possible positions
}

// Check returns the first problem of the first kind that it finds, or nil. All keys must share one counter of positions.
// It looks for gaps last, because a wrong event of one stream would be a gap in all others.
func Check(operations []Operation, streams []Stream) *Problem {
	for at, s := range streams {
		if p := s.disorder(at); p != nil {
			return p
		}
	}
	l := newLog(operations, streams)
	for _, check := range []func() *Problem{l.addEvents, l.checkTimes, l.matchDeletes, l.findGap} {
		if p := check(); p != nil {
			return p
		}
	}
	return nil
}

func problem(harm Harm, stream, event int) *Problem {
	return &Problem{Harm: harm, Stream: stream, Event: event, Operation: None, Witness: None}
}

func (s Stream) covers(key string) bool { return s.Key == "" || s.Key == key }

func (s Stream) disorder(index int) *Problem {
	seen := map[Event]bool{}
	for at, e := range s.Events {
		e.At = 0
		switch {
		case seen[e]:
			return problem(Repeated, index, at)
		case at > 0 && e.Position < s.Events[at-1].Position:
			return problem(Disordered, index, at)
		case e.Position < s.From, !s.covers(e.Key):
			return problem(Unwanted, index, at)
		}
		delete(seen, Event{Key: e.Key, Position: e.Position}) // a transaction can delete the key again
		seen[e] = true
	}
	return nil
}

// demand says that a key has changed at a position from low to high.
type demand struct {
	key                string
	low, high          uint64
	isDelete           bool
	operation, witness int
}

func (l *log) demands() (all []demand) {
	for _, c := range l.changes {
		all = append(all, demand{
			key: c.key, low: c.position, high: c.position, isDelete: c.isDelete, operation: c.operation, witness: c.stream,
		})
	}
	for at, o := range l.operations {
		d := demand{key: o.Key, isDelete: len(o.Values) == 0, operation: at, witness: None}
		d.low, d.high = l.window(o)
		switch {
		case o.Changes && l.positions[at] == 0:
			all = append(all, d)
		case d.isDelete && o.Return != Never: // some delete has removed the value before it
			if written := l.lastWriteBelow(o.Key, d.low); written > 0 {
				d.low = written + 1
				all = append(all, d)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b demand) int { return cmp.Compare(a.high, b.high) })
	return all
}

func (l *log) findGap() *Problem {
	for _, d := range l.demands() {
		for at, s := range l.streams {
			after := l.eventAfterGap(s, d)
			if after == None {
				continue
			}
			p := problem(MissedWrite, at, after)
			if d.isDelete {
				p.Harm = MissedDelete
			}
			p.Operation, p.Witness = d.operation, d.witness
			p.Key, p.Low, p.High = d.key, d.low, d.high
			return p
		}
	}
	return nil
}

// eventAfterGap returns the index of the event with which a stream has passed a demand without meeting it, or None.
func (l *log) eventAfterGap(s Stream, d demand) int {
	if !s.covers(d.key) || d.low < s.From {
		return None
	}
	at, _ := slices.BinarySearchFunc(s.Events, d.low, func(e Event, low uint64) int { return cmp.Compare(e.Position, low) })
	for ; at < len(s.Events); at++ {
		switch e := s.Events[at]; {
		case e.Position > d.high:
			return at
		case e.Key != d.key:
		case d.isDelete && e.Value == "", !d.isDelete && l.shows(e, d.operation):
			return None
		}
	}
	return None
}

// shows reports whether an event is that of a write. If the write changes the key, only its last value counts.
func (l *log) shows(e Event, write int) bool {
	o := l.operations[write]
	return l.writerOf(e) == write && (!o.Changes || e.Value == o.Values[len(o.Values)-1])
}
