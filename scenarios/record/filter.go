package record

import "raftsim/internal/run/kind"

// Filter says whether an event stays in memory, for a tool that needs only a part of a run. It gets each event once, in their
// order, and may delete values. The event is valid during the call. Violations stay in any case.
type Filter func(*Event) bool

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
