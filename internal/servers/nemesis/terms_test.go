package nemesis

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// inject passes the timed faults of an event back, as a cluster does, and demands these ones. It lets 10 ms pass.
func (r *fakeRun) inject(t *testing.T, timed []sim.Disturbance, want ...string) {
	t.Helper()
	var got []string
	for _, d := range timed {
		r.Injected(d)
		side := faults.SideOf(d.Key.Subject().A)
		if d.Key.Purpose() == PurposeRepartition {
			side = faults.Side(d.Value.N)
		}
		if side != 0 {
			got = append(got, fmt.Sprint(r.vocabulary.Spec(d.Key.Purpose()).Name, " ", side))
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("at %v: got the faults %q, want %q", r.now, got, want)
	}
	r.now = r.now.Add(10 * time.Millisecond)
}

func (r *fakeRun) responds(server sim.ProcID) []sim.Disturbance {
	return r.Sent(Send{From: server, To: stage.ClientBase + 1})
}

// The later lines follow the elections, whatever their times are.
func TestLinesForFigure8(t *testing.T) {
	r := writtenRun(t, "depose #1 = at 0s for 0s at-sync cut", "depose #2 = at 5s for 0s at-once cut",
		"depose #3 = at 6s for 0s in-repair cut", "depose #5 = at 7s for 0s at-once kill")
	r.Listed()
	r.inject(t, r.Leads(1))
	r.inject(t, r.SyncBegins(1)) // of the entry that begins its term
	r.inject(t, r.responds(1))
	r.inject(t, r.SyncBegins(1), "repartition n1")
	r.inject(t, r.Leads(3), "repartition n3")
	r.inject(t, r.Leads(1))
	r.inject(t, r.SyncBegins(3)) // it is cut off
	r.inject(t, r.Sent(Send{From: 1, To: 2}))
	r.inject(t, r.SyncBegins(2))
	r.inject(t, r.Sent(Send{From: 1, To: 2}), "repartition n1")
	r.inject(t, r.Leads(3)) // no line has the number 4
	if l := r.Leaders(); l != (workload.Leaders{Changes: 4, Newest: 3, Deposed: 1, Serves: true}) {
		t.Errorf("the clients learn %+v", l)
	}
	r.now = sim.Time(7 * time.Second)
	r.inject(t, r.responds(3), "crash-at n3")
}

func TestEachActionInjectsItsFault(t *testing.T) {
	// n1 is cut off, and n2 leads.
	for action, want := range map[actions][]string{
		slowStart: {"stall n1", "stall n3"}, resetFormer: {"reset n1"}, killFormer: {"crash-at n1"},
		healCut: {"repartition n1"}, cutFollower: {"repartition n3"},
		slowFollowers: {"stall n1", "stall n3"}, slowLeader: {"stall n2"}, lagLeader: {"lag n2"},
		swapFollowers: {"repartition n3"}, stallFollower: {"stall n3"},
		cutLeader: {"repartition n2"}, cutLeaderLate: {"repartition n2"}, pauseLeader: {"pause n2"},
		killLeader: {"crash-at n2"}, powerLeader: {"power-at n2"}, restartLeader: {"crash-at n2"}, rebootLeader: {"power-at n2"},
		restartOthers: {"crash-at n1", "crash-at n3"}, rebootOthers: {"power-at n1", "power-at n3"},
		cutVoter: {"repartition n3"}, keepCut: {"repartition n1"}, slowClock: {"clock-rate n2"}, resetClients: {"reset n2"},
		cutCandidate: {"repartition n3"},
	} {
		name := action.names()[0]
		t.Run(name, func(t *testing.T) {
			r := writtenRun(t, "depose #1 = at 0s for 0s at-once cut", "depose #2 = at 0s for 0s at-response "+name)
			r.Listed()
			r.inject(t, r.Leads(1), "repartition n1")
			timed := slices.Concat(r.Leads(2), r.responds(2), r.SyncBegins(2), r.responds(2))
			r.now = sim.Time(time.Second)
			r.inject(t, slices.Concat(timed, r.SyncBegins(3), r.SyncBegins(2)), want...)
		})
	}
}
