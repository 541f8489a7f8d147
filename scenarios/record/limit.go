package record

import (
	"cmp"
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/sim"
)

const (
	defaultLimit = 256 << 20
	// Log lines get this fraction of the limit, or of the default if that is more. Tools copy each line several times.
	logShare = 16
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
	size, logLimit := e.size(), max(limit, defaultLimit)/logShare
	loud := e.Kind == kind.Log && w.logSize+size > logLimit
	switch {
	case w.Filter != nil:
	case e.Kind == kind.Violation: // findings are few, and point at these
	case r.WholeUntil == 0 && w.size+size <= limit && !loud:
	case w.keepsPast && e.At > w.keepsAfter:
		r.WholeUntil = cmp.Or(r.WholeUntil, e.At-1, 1)
		r.Dropped++
		return false
	case loud:
		w.dropLines(logLimit/2, sparedLines)
		w.dropLines(logLimit*3/4, 0)
	default:
		w.dropOldest(limit / 2)
	}
	w.count(e, +1)
	r.append(e)
	return true
}

// count adds the memory of an event to the totals, or with -1 takes it away.
func (w *Writer) count(e *Event, sign int) {
	size := sign * e.size()
	w.size += size
	if e.Kind == kind.Log {
		w.logSize += size
	}
}

// sparedLines is the number of lines of one beginning that stay while a program has more frequent ones.
const sparedLines = 100

// dropLines drops the oldest log lines until the others fit into a number of bytes. It spares the first ones of each
// beginning, so that rare lines stay.
func (w *Writer) dropLines(room, spared int) {
	r, seen := &w.record, make(map[beginning]int)
	r.Events = slices.DeleteFunc(r.Events, func(e Event) bool {
		if e.Kind != kind.Log || w.logSize <= room {
			return false
		}
		begins := beginningOf(e.Text)
		if seen[begins]++; seen[begins] <= spared {
			return false
		}
		w.count(&e, -1)
		r.WholeFrom = max(r.WholeFrom, e.At+1)
		r.Dropped++
		return true
	})
}

// beginning has the start of a log line, without digits and blanks.
type beginning [24]byte

func beginningOf(line string) (b beginning) {
	for i, n := 0, 0; i < len(line) && n < len(b); i++ {
		if line[i] >= 'A' {
			b[n] = line[i]
			n++
		}
	}
	return b
}

// dropOldest drops the oldest events until the others fit into a number of bytes. Of the oldest ones it
// spares the last state of each process, and those that tools need long afterwards, up to half as many bytes.
func (w *Writer) dropOldest(room int) {
	r := &w.record
	cut := 0
	for ; cut < len(r.Events) && w.size > room; cut++ {
		w.count(&r.Events[cut], -1)
	}
	if cut == 0 {
		return
	}
	r.WholeFrom = max(r.WholeFrom, r.Events[cut-1].At+1)
	hasState := make(map[string]bool)
	first, spare := cut, room/2
	for i := cut - 1; i >= 0; i-- {
		e := r.Events[i]
		if e.Kind == kind.Violation || e.size() <= spare && (e.lasts() || e.Kind == kind.State && !hasState[e.Proc]) {
			hasState[e.Proc] = hasState[e.Proc] || e.Kind == kind.State
			first--
			r.Events[first] = e
			spare -= e.size()
			w.count(&e, +1)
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
	return e.Int("mark") > 0 || kind.IsSnapshotStep(e.Kind)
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
