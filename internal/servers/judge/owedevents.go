package judge

// The responses say how far a stream must come. One that sends every change must reach the newest one, because all others then
// show as gaps. One that skips must reach the newest change of each key.

import (
	"fmt"
	"slices"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// owedEvent is a change that a stream lacks.
type owedEvent struct {
	by       *history.Operation // that has made it, or has read its result
	position uint64             // it is here, or later
}

// owedTo returns a change that a stream has yet to get, or nil.
func (ch *Watches) owedTo(s *Stream) *owedEvent {
	if !s.Skips || s.Key != "" {
		return ch.owedOfKey(s.Key, s.From, s.Last)
	}
	for number := range ch.TransactionKeys() {
		key := fmt.Sprint("k", number)
		if owed := ch.owedOfKey(key, s.From, s.lastOf(key)); owed != nil {
			return owed
		}
	}
	return nil
}

// lastOf returns the highest position among the events of a key, or 0.
func (s *Stream) lastOf(key string) (last uint64) {
	for _, e := range s.Events {
		if e.Key == key {
			last = max(last, e.Position)
		}
	}
	return last
}

// owedOfKey returns the newest write, or a change after it, if the events up to last lack it. The key "" stands for all.
func (ch *Watches) owedOfKey(key string, from, last uint64) *owedEvent {
	write, newest := ch.NewestWrite(key)
	switch {
	case write == nil, newest < from, last > newest:
		return nil
	case last < newest:
		return &owedEvent{by: write, position: newest}
	}
	usesReads := ch.usesReads()
	for _, o := range ch.History {
		isOfKey := o.Key == key || key == "" && slices.Contains(write.WrittenKeys(), o.Key)
		follows := write.Return < o.Call
		isLater := follows || o.Results.Position != nil && *o.Results.Position > newest
		removes := o.Verb.Does == workplan.Deletes && o.Outcome == history.Answered && isOfKey && isLater
		replaces := usesReads && follows && (ch.hasWritten(o, key) || isOfKey && ch.readsOtherValue(o, write))
		if removes || replaces {
			return &owedEvent{by: o, position: newest}
		}
	}
	return nil
}

// readsOtherValue reports whether a linearizable read lacks the value that an earlier operation has written or read.
func (ch *Watches) readsOtherValue(o, earlier *history.Operation) bool {
	switch {
	case !o.IsRead(), ch.Plan.Weak():
		return false
	case earlier.IsRead():
		return o.Seen != earlier.Seen
	}
	return !slices.Contains(earlier.WrittenValues(), o.Seen)
}

// NewestWrite returns the acknowledged write of a value with the highest position. With usesReads, a read of the value can stand
// for its write. The key "" stands for all.
func (ch *Watches) NewestWrite(key string) (write *history.Operation, position uint64) {
	usesReads := ch.usesReads()
	for _, o := range slices.Backward(ch.History) {
		at := o.Results.Position
		if at == nil || *at <= position {
			continue
		}
		hasRead := usesReads && o.IsRead() && o.Seen != "" && ch.covers(key, o.Key)
		if hasRead || ch.hasWritten(o, key) {
			write, position = o, *at
		}
	}
	return write, position
}

// usesReads reports whether the positions of writes are not enough to say what a stream owes.
func (ch *Watches) usesReads() bool { return ch.Plan.WatchesSkip || ch.writesLackPositions() }

// writesLackPositions reports whether there are acknowledged writes, and none of them has a position.
func (ch *Watches) writesLackPositions() bool {
	isWrite := func(o *history.Operation) bool { return !o.IsRead() && ch.hasWritten(o, "") }
	hasPosition := func(o *history.Operation) bool { return o.Results.Position != nil && isWrite(o) }
	return slices.ContainsFunc(ch.History, isWrite) && !slices.ContainsFunc(ch.History, hasPosition)
}

// hasWritten reports whether an operation has certainly given a value to a key. The key "" stands for all.
func (ch *Watches) hasWritten(o *history.Operation, key string) bool {
	givesValue := o.Outcome == history.Answered && !o.Refused() && len(o.WrittenValues()) > 0
	return givesValue && slices.ContainsFunc(o.WrittenKeys(), func(name string) bool { return ch.covers(key, name) })
}

func (ch *Watches) covers(scope, key string) bool {
	return key == scope || scope == "" && ch.HasKey(key)
}
