package workload

// The responses say how far a stream must come. One that sends every change must reach the newest one, because all others then
// show as gaps. One that skips must reach the newest change of each key.

import (
	"fmt"
	"slices"
)

// owedEvent is a change that a stream lacks.
type owedEvent struct {
	by       *operation // that has made it, or has read its result
	position uint64     // it is here, or later
}

// owedTo returns a change that a stream has yet to get, or nil.
func (ch *watchCheck) owedTo(s *stream) *owedEvent {
	if !s.Skips || s.Key != "" {
		return ch.owedOfKey(s.Key, s.From, s.last)
	}
	for number := range ch.transactionKeys() {
		key := fmt.Sprint("k", number)
		if owed := ch.owedOfKey(key, s.From, s.lastOf(key)); owed != nil {
			return owed
		}
	}
	return nil
}

// lastOf returns the highest position among the events of a key, or 0.
func (s *stream) lastOf(key string) (last uint64) {
	for _, e := range s.Events {
		if e.Key == key {
			last = max(last, e.Position)
		}
	}
	return last
}

// owedOfKey returns the newest write, or a change after it, if the events up to last lack it. The key "" stands for all.
func (ch *watchCheck) owedOfKey(key string, from, last uint64) *owedEvent {
	write, newest := ch.newestWrite(key)
	switch {
	case write == nil, newest < from, last > newest:
		return nil
	case last < newest:
		return &owedEvent{by: write, position: newest}
	}
	usesReads := ch.usesReads()
	for _, o := range ch.history {
		isOfKey := o.Key == key || key == "" && slices.Contains(write.writtenKeys(), o.Key)
		follows := write.ret < o.call
		isLater := follows || o.results.Position != nil && *o.results.Position > newest
		removes := o.verb.does == deletes && o.outcome == answered && isOfKey && isLater
		replaces := usesReads && follows && (ch.hasWritten(o, key) || isOfKey && ch.readsOtherValue(o, write))
		if removes || replaces {
			return &owedEvent{by: o, position: newest}
		}
	}
	return nil
}

// readsOtherValue reports whether a linearizable read lacks the value that an earlier operation has written or read.
func (ch *watchCheck) readsOtherValue(o, earlier *operation) bool {
	switch {
	case !o.isRead(), ch.plan.weak():
		return false
	case earlier.isRead():
		return o.seen != earlier.seen
	}
	return !slices.Contains(earlier.writtenValues(), o.seen)
}

// newestWrite returns the acknowledged write of a value with the highest position. With usesReads, a read of the value can stand
// for its write. The key "" stands for all.
func (ch *watchCheck) newestWrite(key string) (write *operation, position uint64) {
	usesReads := ch.usesReads()
	for _, o := range slices.Backward(ch.history) {
		at := o.results.Position
		if at == nil || *at <= position {
			continue
		}
		hasRead := usesReads && o.isRead() && o.seen != "" && ch.covers(key, o.Key)
		if hasRead || ch.hasWritten(o, key) {
			write, position = o, *at
		}
	}
	return write, position
}

// usesReads reports whether the positions of writes are not enough to say what a stream owes.
func (ch *watchCheck) usesReads() bool { return ch.plan.watchesSkip || ch.writesLackPositions() }

// writesLackPositions reports whether there are acknowledged writes, and none of them has a position.
func (ch *watchCheck) writesLackPositions() bool {
	isWrite := func(o *operation) bool { return !o.isRead() && ch.hasWritten(o, "") }
	hasPosition := func(o *operation) bool { return o.results.Position != nil && isWrite(o) }
	return slices.ContainsFunc(ch.history, isWrite) && !slices.ContainsFunc(ch.history, hasPosition)
}

// hasWritten reports whether an operation has certainly given a value to a key. The key "" stands for all.
func (ch *watchCheck) hasWritten(o *operation, key string) bool {
	givesValue := o.outcome == answered && !o.refused() && len(o.writtenValues()) > 0
	return givesValue && slices.ContainsFunc(o.writtenKeys(), func(name string) bool { return ch.covers(key, name) })
}

func (ch *watchCheck) covers(scope, key string) bool {
	return key == scope || scope == "" && ch.hasKey(key)
}
