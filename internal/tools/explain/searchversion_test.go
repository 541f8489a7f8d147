package explain

import (
	"slices"
	"testing"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

func TestTheVersionOfTheSearchIsNotANeed(t *testing.T) {
	h := &history{Record: new(record.Record)}
	for _, name := range []string{"search", "schedule"} {
		values := []record.Value{{Name: "name", Is: name}, {Name: "class", Is: sim.ClassTiming.String()}}
		h.Given = append(h.Given, record.Event{Kind: kind.Line, Text: name, Values: values})
	}
	if got := h.realNeeds(); !slices.Equal(got, []string{"Schedule."}) {
		t.Errorf("the needs are %q", got)
	}
}
