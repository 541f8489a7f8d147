package explain

import (
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// Trim is a record.Filter that keeps each event, but not the descriptions of messages and steps. FromRecord does not read them, and they
// are most of a record.
func Trim(e *record.Event) bool {
	switch e.Kind {
	case kind.Sent:
		e.Values = e.Values[:0]
	case kind.Step, kind.Delivered:
		e.Values = slices.DeleteFunc(e.Values, func(v record.Value) bool { return v.Name == "line" || v.Name == "content" })
	}
	return true
}
