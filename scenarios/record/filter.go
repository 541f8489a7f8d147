package record

import "raftsim/internal/run/kind"

// Filter says whether an event stays in memory, for a tool that needs only a part of a run. It gets each event once, in their
// order, and may delete values. The event is valid during the call. Violations stay in any case.
type Filter func(*Event) bool

// Details is a set of the parts of a run that cost most to write, and that some tools do not read.
type Details uint8

const (
	Lines        Details = 1 << iota // the value "line" of each step
	Messages                         // the values of a message that is sent, and its content when it arrives
	States                           // the values of a core's state
	PacketFaults                     // each fault that affects only one packet

	AllDetails = Lines | Messages | States | PacketFaults
)

// Wants reports whether the writer needs these details.
func (w *Writer) Wants(d Details) bool { return w.Without&d == 0 }

// Sift appends an event to the record if a filter keeps it. The record gets its own copy of the list of values. filter may be nil.
func (r *Record) Sift(e *Event, filter Filter) {
	if filter != nil && !filter(e) && e.Kind != kind.Violation {
		return
	}
	r.append(e)
	r.Events[len(r.Events)-1].Values = append([]Value(nil), e.Values...)
}

// sift passes the events of the step that has ended to the filter.
func (w *Writer) sift() {
	if w.Filter == nil {
		return
	}
	r := &w.record
	fresh := r.Events[w.sifted:]
	r.Events = r.Events[:w.sifted]
	for i := range fresh {
		r.Sift(&fresh[i], w.Filter)
	}
	w.sifted = len(r.Events)
}
