package workload

import (
	"strings"
	"testing"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
)

func TestUncheckedResponsesAreInconclusive(t *testing.T) {
	for _, m := range []messages.Message{{Is: "unknown", Text: "quoted", OwnError: true}, {Is: "unknown", Response: "quoted", Undeclared: true}} {
		s := newStore()
		outcome := newBench(t, workplan.Settings{Model: "kv"}).play(func(o messages.Op) messages.Message {
			if o.Number == 1 || m.OwnError && o.Final {
				return m
			}
			return s.serve(o)
		})
		if len(outcome.Violations) > 0 || !strings.Contains(outcome.CutOff, "quoted") {
			t.Errorf("%+v: %v, %q", m, outcome.Violations, outcome.CutOff)
		}
	}
}
