package explain

import (
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// Unread has the details that FromRecord does not read. They are most of a record.
const Unread = record.Lines | record.Messages

var onlyInViewer = []string{"vote", "leader", "applied", "snapshot", "learners", "changes", "ahead", "syncs", "durable"}

// Trim is a record.Filter that keeps each event, but not those details, and not the values of a state that only the viewer shows.
func Trim(e *record.Event) bool {
	switch e.Kind {
	case kind.Sent:
		e.Values = e.Values[:0]
	case kind.Step, kind.Delivered:
		e.Values = slices.DeleteFunc(e.Values, func(v record.Value) bool { return v.Name == "line" || v.Name == "content" })
	case kind.State:
		e.Values = slices.DeleteFunc(e.Values, func(v record.Value) bool { return slices.Contains(onlyInViewer, v.Name) })
	}
	return true
}
