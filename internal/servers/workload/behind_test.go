package workload

import (
	"testing"

	"raftsim/sim"
)

func TestOnlyTheNewestStateOfAPartCanLag(t *testing.T) {
	state := func(part string, position uint64, digest string) State {
		return State{Part: part, Position: position, Digest: digest}
	}
	ahead := []State{state("a", 8, "y"), state("b", 3, "z")}
	for name, c := range map[string]struct {
		states []State
		want   string
	}{
		"earlier states too":       {states: []State{state("a", 7, "x"), state("a", 8, "y")}},
		"an entry without changes": {states: []State{state("a", 7, "y")}},
		"one part lags":            {states: []State{state("a", 8, "y"), state("b", 2, "x")}, want: "is at position 2 of b, while n1 is at position 3 of b"},
	} {
		ch := &replicaCheck{wait: replicaWait{since: 1, shown: map[sim.ProcID]shown{}, goals: map[string]uint64{}}}
		ch.wait.take(1, ahead, nil)
		ch.wait.take(2, c.states, nil)
		if got := ch.lagOf(2, []sim.ProcID{1, 2}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
