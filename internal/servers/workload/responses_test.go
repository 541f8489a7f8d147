package workload

import (
	"strings"
	"testing"
)

func TestUncheckedResponsesAreInconclusive(t *testing.T) {
	for _, m := range []message{{Is: "unknown", Text: "quoted", OwnError: true}, {Is: "unknown", Response: "quoted", Undeclared: true}} {
		s := newStore()
		outcome := newBench(t, Settings{Model: "kv"}).play(func(o op) message {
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
