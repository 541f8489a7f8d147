// Package watches checks that streams of events agree with the writes of a history, and with each other.
//
// A stream owes each change from its start to before its last position. It may break between two events of that one.
// The delete of a missing key may have an event or none. Times are any numbers that rise, and positions count from 1.
//
// With W writes and absences, S streams and E events, Check needs O(W² + S·W·log E + E) steps for a legal history.
// Each change that a stream skips adds O(W).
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
	Kind       Kind

	index int // in the stream that Check was given
}

// Kind says what Check knows about an event.
type Kind uint8

// These are the kinds.
const (
	Change   Kind = iota // of a key whose operations are all in the history
	Foreign              // of another key
	Progress             // it has no key, and says that the stream has got all events below its position
)

// Range has the positions from Low to High.
type Range struct{ Low, High uint64 }

// Doubts has the positions that the servers are known to have lost or confused.
type Doubts []Range

// Touch reports whether one of them is from low to high.
func (d Doubts) Touch(low, high uint64) bool {
	return slices.ContainsFunc(d, func(r Range) bool { return r.Low <= high && low <= r.High })
}

// Stream is what one watch has received.
type Stream struct {
	Key     string // "" for all keys
	From    uint64 // the first position that it has asked for
	Events  []Event
	Skips   bool // it may leave out a change that a newer change of its key has replaced
	Repeats bool // it may have changes from before its start. The caller drops the events that it has had before.
}

// Seen has the events of a stream so far. The zero value has none.
type Seen map[Event]bool

// Add reports whether an event is new.
func (s *Seen) Add(e Event) bool {
	plain := Event{Key: e.Key, Value: e.Value, Position: e.Position}
	if (*s)[plain] {
		return false
	}
	if *s == nil {
		*s = Seen{}
	}
	delete(*s, Event{Key: e.Key, Position: e.Position}) // a transaction can delete the key again
	(*s)[plain] = true
	return true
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
	Overtaken         // it follows a Progress with a higher position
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
	MayBeReplaced      bool   // Stream.Skips would allow this gap
}

// Check returns the first problem with each harm. All keys must share one counter of positions. At a position in doubt, it
// finds only repeated writes, and events without a cause. It looks for gaps last, and without the streams whose events
// cannot be trusted, because a wrong event of one stream would be a gap in all others.
func Check(operations []Operation, streams []Stream, doubts Doubts) []Problem {
	c := check{operations: operations, streams: slices.Clone(streams), doubts: doubts}
	for at := range streams {
		c.streams[at].Events = c.orderedEvents(at)
	}
	operations = slices.Clone(operations)
	for at := range operations {
		if o := &operations[at]; o.Position > 0 && doubts.Touch(o.Position, o.Position) {
			o.Position, o.Return, o.Changes = 0, Never, false
		}
	}
	for {
		l := newLog(operations, c.streams)
		p := l.wrongEvent()
		if p == nil {
			c.findGaps(l)
			return c.problems
		}
		p.Event = c.streams[p.Stream].Events[p.Event].index
		c.add(p)
		c.streams[p.Stream].Events = nil
		if p.Witness != None {
			c.streams[p.Witness].Events = nil
		}
	}
}

type check struct {
	operations []Operation
	streams    []Stream
	doubts     Doubts
	problems   []Problem
}

func (c *check) add(p *Problem) {
	if !slices.ContainsFunc(c.problems, func(other Problem) bool { return other.Harm == p.Harm }) {
		c.problems = append(c.problems, *p)
	}
}

func problem(harm Harm, stream, event int) *Problem {
	return &Problem{Harm: harm, Stream: stream, Event: event, Operation: None, Witness: None}
}

func (s Stream) covers(key string) bool { return s.Key == "" || s.Key == key }

// orderedEvents returns the events of a stream that the further checks can use.
func (c *check) orderedEvents(stream int) (kept []Event) {
	s, seen, isOrdered := c.streams[stream], Seen{}, true
	for at, e := range s.Events {
		isNew := seen.Add(e)
		isInDoubt := c.doubts.Touch(e.Position, e.Position)
		isOld := s.Repeats && e.Kind != Progress && e.Position < s.From
		isUnplacedChange := (isInDoubt || isOld) && e.Kind == Change // only its key and its value can be checked
		e.index = at
		switch {
		case isUnplacedChange && !s.covers(e.Key):
			c.add(problem(Unwanted, stream, at))
		case isOld && e.Value == "" && !c.wasWrittenBelow(e.Key, s.From): // a key that never had a value looks like a delete
		case isUnplacedChange && !slices.ContainsFunc(c.operations, e.canComeFrom):
			c.add(problem(Invented, stream, at))
		case isOld && !isInDoubt && c.writeElsewhere(e) != None:
			p := problem(Misplaced, stream, at)
			p.Operation = c.writeElsewhere(e)
			c.add(p)
		case isOld, isInDoubt && e.Value == "":
		case e.Kind == Progress:
			if !isBehind(e, kept) {
				kept = append(kept, e)
			}
		case !isNew:
			c.add(problem(Repeated, stream, at))
		case isInDoubt:
		case isBehind(e, kept) && kept[len(kept)-1].Kind == Progress:
			c.add(problem(Overtaken, stream, at))
			isOrdered = false
		case isBehind(e, kept):
			c.add(problem(Disordered, stream, at))
			isOrdered = false
		case e.Kind == Change && (e.Position < s.From || !s.covers(e.Key)):
			c.add(problem(Unwanted, stream, at))
		default:
			kept = append(kept, e)
		}
	}
	if !isOrdered {
		return nil
	}
	return kept
}

// wasWrittenBelow reports whether a key has surely got a value below a position.
func (c *check) wasWrittenBelow(key string, position uint64) bool {
	return slices.ContainsFunc(c.operations, func(o Operation) bool {
		isBelow := o.Position > 0 && o.Position < position && !c.doubts.Touch(o.Position, position)
		return o.Key == key && len(o.Values) > 0 && isBelow
	})
}

// writeElsewhere returns the write of an event if its response has named another position, or else None.
func (c *check) writeElsewhere(e Event) int {
	return slices.IndexFunc(c.operations, func(o Operation) bool {
		hasOtherPosition := o.Position > 0 && o.Position != e.Position && !c.doubts.Touch(o.Position, o.Position)
		return e.Value != "" && e.canComeFrom(o) && hasOtherPosition
	})
}

// canComeFrom reports whether an operation explains a change at any position.
func (e Event) canComeFrom(o Operation) bool {
	if o.Key != e.Key || o.OnlyReads || e.At < o.Call {
		return false
	}
	return slices.Contains(o.Values, e.Value) || e.Value == "" && len(o.Values) == 0
}

func isBehind(e Event, earlier []Event) bool {
	return len(earlier) > 0 && e.Position < earlier[len(earlier)-1].Position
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

func (c *check) findGaps(l *log) {
	successors := l.successorsByKey()
	for _, d := range l.demands() {
		for at, s := range l.streams {
			after := l.eventAfterGap(s, d)
			if after == None || c.doubts.Touch(d.low, d.high) {
				continue
			}
			p := problem(MissedWrite, at, s.Events[after].index)
			p.MayBeReplaced = c.doubts.Touch(d.low, s.Events[after].Position) || l.mayBeReplaced(d, s.Events[:after+1], successors[d.key])
			if s.Skips && p.MayBeReplaced {
				continue
			}
			if d.isDelete {
				p.Harm = MissedDelete
			}
			p.Operation, p.Witness = d.operation, d.witness
			p.Key, p.Low, p.High = d.key, d.low, d.high
			c.add(p)
		}
	}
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
