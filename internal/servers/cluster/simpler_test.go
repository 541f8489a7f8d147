//go:build linux && amd64

package cluster

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/run/kind"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/tools/shrink"
	"raftsim/sim"
)

// The bug needs a power loss of any server. It is left alone, on one server, whatever fault had it inside.
func TestShrinkFindsThePartOfAFault(t *testing.T) {
	s := withOperator(t, "", "count = 2\nready", "count = [3, 1]\nready", `["client"]`, `["client", "judge-promises"]`)
	cat, c := listedCase(t, s, "blackout #0 = at 300ms for 10ms side n1,n2,n3", "op c1 t0 = put k0 at n3 after 10ms")
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: c, Signature: "LIN/own-judge", Identity: "LIN/own-judge: after-power", Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	v, _ := cat.Vocabulary(c.Scenario)
	lines := small.Case.Overrides
	if len(lines) != 1 || v.Spec(lines[0].Key.Purpose()).Name != "power-at" || small.After.Servers != 1 || !small.Whole {
		t.Errorf("%+v has the lines %v", small, lines)
	}
}

func TestSimplerFaults(t *testing.T) {
	s := withOperator(t, "")
	for fault, want := range map[string][]string{
		"crash-at n1 #0 = at 1s for 10ms":            nil,
		"power-at n2 #0 = at 1s for 10ms":            {"crash-at n2 #0 = at 1.2s for 10ms"},
		"blackout #0 = at 1s for 10ms side n1,n2":    {"power-at n1 #0 = at 1.2s for 10ms", "power-at n2 #0 = at 1.2s for 10ms"},
		"damage n2 #0 = at 1s for 100ms rot 0 10 01": {"power-at n2 #0 = at 1.2s for 100ms"},
	} {
		cat, c := listedCase(t, s, fault)
		v, _ := cat.Vocabulary(c.Scenario)
		var got []string
		for _, d := range nemesis.SimplerFaults(c, c.Overrides[0], sim.Time(1200e6)) {
			got = append(got, v.Line(d))
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", fault, diff)
		}
	}
}

// An operation with a time begins then, also without the one before it. One with a pause moves.
func TestOperationsWithTimesStay(t *testing.T) {
	s := withOperator(t, "")
	begins := func(lines ...string) int64 {
		return int64(operate(t, s, lines...).first(t, "c1", kind.Invoked, "put").At)
	}
	const get, timed, paused = "op c1 t0 = get k0 at n1 after 300ms", "op c1 t1 = put k0 at n1 from 800ms", "op c1 t1 = put k0 at n1 after 500ms"
	if with, without := begins(get, timed), begins(timed); with != without {
		t.Errorf("it begins at %d ns, and alone at %d ns", with, without)
	}
	if begins(get, paused) == begins(paused) {
		t.Error("the operation with a pause has not moved")
	}
}
