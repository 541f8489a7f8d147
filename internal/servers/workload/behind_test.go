package workload

import (
	"errors"
	"testing"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

func TestOnlyTheNewestStateOfAPartCanLag(t *testing.T) {
	state := func(part string, position uint64, digest string) messages.State {
		return messages.State{Part: part, Position: position, Digest: digest}
	}
	ahead := []messages.State{state("a", 8, "y"), state("b", 3, "z")}
	for name, c := range map[string]struct {
		states []messages.State
		want   string
	}{
		"earlier states too":       {states: []messages.State{state("a", 7, "x"), state("a", 8, "y")}},
		"an entry without changes": {states: []messages.State{state("a", 7, "y")}},
		"one part lags":            {states: []messages.State{state("a", 8, "y"), state("b", 2, "x")}, want: "is at position 2 of b, while n1 is at position 3 of b"},
	} {
		ch := &replicaCheck{wait: replicaWait{since: 1, shown: map[sim.ProcID]shown{}, goals: map[string]uint64{}}}
		ch.wait.take(1, ahead, nil)
		ch.wait.take(2, c.states, nil)
		if got := ch.lagOf(2, []sim.ProcID{1, 2}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnErrorIsALagOnlyIfAFollowerShowsItsState(t *testing.T) {
	refusal := errors.New("not the leader")
	for second, isLag := range map[error]bool{nil: true, refusal: false} {
		ch := &replicaCheck{wait: replicaWait{since: 1, shown: map[sim.ProcID]shown{}, goals: map[string]uint64{}}}
		ch.states.add(sighting{server: 3})
		ch.wait.take(1, []messages.State{{}}, nil)
		ch.wait.take(2, nil, second)
		ch.wait.take(3, nil, refusal)
		if got := ch.lagOf(3, []sim.ProcID{1, 2, 3}); (got != "") != isLag {
			t.Errorf("if n2 has the error %v, n3 has the lag %q", second, got)
		}
	}
}

func TestReplicasNeedNotCatchUpIfTheMembersAreUnknown(t *testing.T) {
	for _, c := range []struct{ isOperator, isFinal, isSilent, want bool }{
		{isOperator: true, isSilent: true, want: true},
		{isOperator: true},
		{isOperator: true, isSilent: true, isFinal: true},
		{isSilent: true},
	} {
		run := &runState{clients: make([]client, 1)}
		run.config.Inspection = &Inspection{MayRemove: func(sim.ProcID) bool { return c.isSilent }}
		if c.isOperator {
			run.clients[0].kind.Only = []int{0}
		}
		ch := &replicaCheck{idleCheck: idleCheck{run}}
		if got := ch.mayRemoveMember(&history.Operation{ClientID: 1, Op: messages.Op{Final: c.isFinal}}); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
