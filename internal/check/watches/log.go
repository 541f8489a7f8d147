package watches

import (
	"cmp"
	"math"
	"slices"
)

// log has the changes whose positions a response or an event has named.
type log struct {
	operations []Operation
	streams    []Stream
	writers    map[keyValue]int
	positions  []uint64 // by operation; 0 if it has no change
	changes    []*change
	byPlace    map[place]*change
}

type keyValue struct{ key, value string }

type place struct {
	key      string
	position uint64
	isDelete bool
}

type change struct {
	place
	operation     int   // None for a delete that only events show
	stream, event int   // that has shown it first; None after a response
	doneAt        int64 // it had happened by then
}

func newLog(operations []Operation, streams []Stream) *log {
	l := &log{
		operations: operations, streams: streams, positions: make([]uint64, len(operations)),
		writers: map[keyValue]int{}, byPlace: map[place]*change{},
	}
	for at, o := range operations {
		for _, value := range o.Values {
			l.writers[keyValue{key: o.Key, value: value}] = at
		}
		if o.Changes && o.Position > 0 {
			l.add(&change{place: place{o.Key, o.Position, len(o.Values) == 0}, operation: at, stream: None})
		}
	}
	return l
}

func (l *log) add(c *change) {
	l.changes = append(l.changes, c)
	l.byPlace[c.place] = c
	c.doneAt = Never
	if c.operation != None {
		l.positions[c.operation] = c.position
		c.doneAt = l.operations[c.operation].Return
	}
}

func (l *log) writerOf(e Event) int {
	if at, found := l.writers[keyValue{key: e.Key, value: e.Value}]; found {
		return at
	}
	return None
}

// wrongEvent adds the events, and returns the first one that does not fit, or nil.
func (l *log) wrongEvent() *Problem {
	for _, find := range []func() *Problem{l.addEvents, l.checkTimes, l.matchDeletes} {
		if p := find(); p != nil {
			return p
		}
	}
	return nil
}

func (l *log) addEvents() *Problem {
	for stream, s := range l.streams {
		for event, e := range s.Events {
			if e.Kind != Change {
				continue
			}
			c := change{place: place{e.Key, e.Position, e.Value == ""}, operation: l.writerOf(e), stream: stream, event: event}
			if other := l.opposite(c); other != nil {
				return c.contradicts(other)
			}
			switch known := l.byPlace[c.place]; {
			case !c.isDelete && (c.operation == None || e.At < l.operations[c.operation].Call):
				return problem(Invented, stream, event)
			case known != nil && !c.isDelete && known.operation != c.operation:
				return c.contradicts(known)
			case known != nil:
			case !c.isDelete && l.positions[c.operation] > 0:
				return c.contradicts(l.byPlace[place{e.Key, l.positions[c.operation], false}])
			default:
				l.add(new(c))
			}
			known := l.byPlace[c.place]
			known.doneAt = min(known.doneAt, e.At)
		}
	}
	return nil
}

// opposite returns a delete at the place of a write, or the reverse, unless one transaction does both. It may return nil.
func (l *log) opposite(c change) *change {
	other := l.byPlace[place{c.key, c.position, !c.isDelete}]
	write := c.operation
	if other != nil && c.isDelete {
		write = other.operation
	}
	if write == None || l.operations[write].AlsoDeletes {
		return nil
	}
	return other
}

func (c change) contradicts(known *change) *Problem {
	return &Problem{Harm: Misplaced, Stream: c.stream, Event: c.event, Operation: known.operation, Witness: known.stream}
}

// window returns the positions that a change by an operation can have.
func (l *log) window(o Operation) (low, high uint64) {
	if o.Position > 0 {
		return o.Position, o.Position
	}
	low, high = 1, math.MaxUint64
	for _, c := range l.changes {
		if c.doneAt < o.Call {
			low = max(low, c.position+1)
		}
		if c.operation != None && o.Return < l.operations[c.operation].Call {
			high = min(high, c.position-1)
		}
	}
	return low, high
}

func (l *log) lastWriteBelow(key string, limit uint64) (last uint64) {
	for _, c := range l.changes {
		if !c.isDelete && c.position < limit && c.key == key {
			last = max(last, c.position)
		}
	}
	return last
}

// checkTimes checks the positions of writes that only events name.
func (l *log) checkTimes() *Problem {
	for _, c := range l.changes {
		if c.isDelete || c.stream == None {
			continue
		}
		o := l.operations[c.operation]
		o.Return = c.doneAt
		if low, high := l.window(o); c.position < low || high < c.position {
			return c.contradicts(c)
		}
	}
	return nil
}

// matchDeletes gives each delete that only events show an operation of its own: the one whose window ends first.
func (l *log) matchDeletes() *Problem {
	var free []demand
	for at, o := range l.operations {
		if len(o.Values) == 0 && !o.OnlyReads && l.positions[at] == 0 {
			low, high := l.window(o)
			free = append(free, demand{key: o.Key, low: low, high: high})
		}
	}
	slices.SortStableFunc(free, func(a, b demand) int { return cmp.Compare(a.high, b.high) })
	slices.SortStableFunc(l.changes, func(a, b *change) int { return cmp.Compare(a.position, b.position) })
	for _, c := range l.changes {
		if c.operation != None {
			continue
		}
		at := slices.IndexFunc(free, func(d demand) bool { return d.key == c.key && d.low <= c.position && c.position <= d.high })
		if at < 0 {
			return problem(Invented, c.stream, c.event)
		}
		free = slices.Delete(free, at, at+1)
	}
	return nil
}
