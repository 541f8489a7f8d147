package explain

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// harm returns the beginning of the first operation that the checker names, or nil. For a loss of liveness, that is the
// first attempt without a response.
func (h *history) harm() *record.Event {
	if h.finding.Property == checker.Liveness {
		return h.firstUnanswered()
	}
	for i := range h.before {
		if e := &h.before[i]; e.Kind == kind.Invoked && slices.Contains(h.named, operationOf(e)) {
			return e
		}
	}
	return nil
}

// beginAtHarm lets the story begin no later than the harm. In a case that is not shrunk, any server can have done it.
func (h *history) beginAtHarm(o *odd, shrunk bool) {
	served := slices.IndexFunc(h.before, func(e record.Event) bool { return e.Kind == kind.Completed })
	if !shrunk && served >= 0 { // random faults also interrupt the first starts
		o.serves = h.before[served].At
	}
	harm := h.harm()
	if harm == nil {
		return
	}
	if !shrunk {
		o.servers = h.servers()
	}
	if harm.At >= o.since {
		return
	}
	name := operationOf(harm).String()
	o.since, o.when = harm.At, name+" began"
	if len(h.named) > 1 && h.finding.Property != checker.Liveness {
		return
	}
	// This operation has gone wrong itself, so the cause can be older.
	fault := h.newest(func(e *record.Event) bool { return e.At <= harm.At && len(h.struckBy(e)) > 0 })
	if fault != nil {
		o.since, o.when = fault.At, "the last fault before "+name
	}
}

// tellStory selects the events that explain a violation of real servers.
func (e *Explanation) tellStory() {
	e.rows, e.Since = e.choose(false), e.odd.since
	for _, r := range e.rows {
		e.Story = append(e.Story, r.Event)
	}
}
