package simtest

import (
	"sync/atomic"
	"time"
	"unsafe"
)

// This file makes the timers of a bubble late, as on a machine that was suspended. The clock of a bubble stops at each timer, so a
// ticker of one millisecond would need hours for a year. Package synctest has no call for that, so these types repeat the first fields of
// those in the runtime's time.go.

type timer struct {
	_     uintptr    // lock
	_     [3]uint32  // states, blocked goroutines and a random number
	when  int64      // 0 for a stopped timer
	_     int64      // period
	_     [4]uintptr // function, argument and sequence number
	owner *timers
}

// timers has the timers of one bubble. Use it only in that bubble, while its other goroutines are blocked.
type timers struct {
	_    uintptr // lock
	heap []struct {
		timer *timer
		when  int64 // out of date after a Reset
	}
	_          [2]uint32    // counts
	_          uintptr      // for the race detector
	first      atomic.Int64 // of the heap
	firstReset atomic.Int64 // of the timers that have been reset, or 0
}

// timersOfBubble returns nil if this release of Go has other fields.
func timersOfBubble() *timers {
	probe := time.AfterFunc(time.Nanosecond, func() {})
	defer probe.Stop()
	when := time.Now().UnixNano() + 1
	t := &(*struct {
		_ uintptr // channel
		_ bool
		timer
	})(unsafe.Pointer(probe)).timer
	if t.when != when || t.owner == nil || t.owner.first.Load() != when {
		return nil
	}
	return t.owner
}

// next returns the time before which no timer fires, or false if there is no timer.
func (ts *timers) next() (time.Time, bool) {
	first, reset := ts.first.Load(), ts.firstReset.Load()
	if reset != 0 {
		first = min(first, reset)
	}
	return time.Unix(0, first), first != 0
}

// postpone moves each earlier timer to the given time. That keeps the order of the heap.
func (ts *timers) postpone(to time.Time) {
	when, reset := to.UnixNano(), ts.firstReset.Load()
	isOutOfOrder := reset != 0 && reset < when
	ts.postponeFrom(0, when, isOutOfOrder)
	if isOutOfOrder {
		ts.firstReset.Store(when)
	}
	if len(ts.heap) > 0 {
		ts.first.Store(ts.heap[0].when)
	}
}

func (ts *timers) postponeFrom(i int, when int64, isOutOfOrder bool) {
	const children = 4
	if i >= len(ts.heap) || ts.heap[i].when >= when && !isOutOfOrder {
		return
	}
	entry := &ts.heap[i]
	entry.when = max(entry.when, when)
	if entry.timer.when != 0 {
		entry.timer.when = max(entry.timer.when, when)
	}
	for child := range children {
		ts.postponeFrom(children*i+child+1, when, isOutOfOrder)
	}
}
