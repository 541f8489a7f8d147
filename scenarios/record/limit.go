package record

import (
	"cmp"

	"raftsim/internal/kind"
	"raftsim/sim"
)

const (
	defaultLimit = 256 << 20
	// The memory of an event and of a value, without their strings, on a machine with 64 bits.
	eventSize, valueSize = 104, 48
)

// KeepPast says that the events up to a time matter most, because a violation shows there. After that
// time, a full writer drops new events. Only the first call counts.
func (w *Writer) KeepPast(until sim.Time) {
	if !w.keepsPast {
		w.keepsPast, w.keepsAfter = true, until
	}
}

// keep stores an event, and reports whether it did.
func (w *Writer) keep(e *Event) bool {
	r, limit := &w.record, cmp.Or(w.Limit, defaultLimit)
	size := e.size()
	switch {
	case e.Kind == kind.Violation: // findings are few, and point at these
	case r.WholeUntil == 0 && w.size+size <= limit:
	case w.keepsPast && e.At > w.keepsAfter:
		r.WholeUntil = cmp.Or(r.WholeUntil, e.At-1, 1)
		r.Dropped++
		return false
	default:
		w.dropOldest(limit / 2)
	}
	w.size += size
	r.Events = append(r.Events, *e)
	return true
}

// dropOldest drops the oldest events until the others fit into a number of bytes. Of the oldest ones it
// spares the last state of each process, and those that tools need long afterwards, up to half as many bytes.
func (w *Writer) dropOldest(room int) {
	r := &w.record
	cut := 0
	for ; cut < len(r.Events) && w.size > room; cut++ {
		w.size -= r.Events[cut].size()
	}
	if cut == 0 {
		return
	}
	r.WholeFrom = r.Events[cut-1].At + 1
	hasState := make(map[string]bool)
	first, spare := cut, room/2
	for i := cut - 1; i >= 0; i-- {
		e := r.Events[i]
		if e.Kind == kind.Violation || e.size() <= spare && (e.lasts() || e.Kind == kind.State && !hasState[e.Proc]) {
			hasState[e.Proc] = hasState[e.Proc] || e.Kind == kind.State
			first--
			r.Events[first] = e
			spare -= e.size()
			w.size += e.size()
		}
	}
	r.Dropped += uint64(first)
	kept := copy(r.Events, r.Events[first:])
	clear(r.Events[kept:])
	r.Events = r.Events[:kept]
}

// lasts reports whether an event can explain a violation long afterwards.
func (e *Event) lasts() bool {
	switch e.Kind {
	case kind.Invoked, kind.Completed, kind.Abandoned, kind.Started, kind.Ended, kind.Panicked, kind.DiskLoss, kind.Paused, kind.Resumed, kind.Link:
		return true
	case kind.Fault:
		return e.Int("timed") == 1
	}
	return e.Int("mark") > 0
}

// size estimates the memory of an event.
func (e *Event) size() int {
	size := eventSize + len(e.Text)
	for _, v := range e.Values {
		size += valueSize
		switch is := v.Is.(type) {
		case string:
			size += len(is)
		case []int64:
			size += 8 * len(is)
		case []string:
			size += 16 * len(is)
		}
	}
	return size
}
