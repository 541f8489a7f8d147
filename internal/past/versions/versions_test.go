package versions

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/run/behaviour"
	"raftsim/sim"
)

func lineOf(p sim.Purpose, n int64) sim.Disturbance {
	return sim.Disturbance{Key: sim.MakeKey(p, sim.Subject{}), Value: sim.Value{N: n}}
}

// Stored cases have these keys, so no row may change.
func TestReleasedKeysKeepTheirMeaning(t *testing.T) {
	switches := []sim.Disturbance{lineOf(purposeTriggers, 1), lineOf(behaviour.PurposeFormed, 1), lineOf(purposeDrawnClock, 1)}
	calm := behaviour.Behaviour{Triggers: true, Formed: true}
	search3 := calm
	search3.Elections, search3.FamiliesInTurn, search3.EarlyUpgrades, search3.SureFaults, search3.BroadSweep = true, true, true, true, true
	search2 := search3
	search2.StallsFollower = true
	want := search3
	want.Formed = false
	for version, change := range []func(){
		1: func() {},
		2: func() { want.WritePoints, want.Snapshots = true, true },
		3: func() { want.WritePointsInC, want.Yields = true, true },
		4: func() {},
		5: func() { want.AimsInBursts = true },
		6: func() { want.AimsAtDiscards = true },
		7: func() { want.SplitsWrites = true },
		8: func() { want.Setups = true },
		9: func() {},
	}[1:] {
		change()
		want.Version = version + 1
		if diff := cmp.Diff(want, Of(Implied(want.Version))); diff != "" {
			t.Errorf("version %d (-want +got):\n%s", want.Version, diff)
		}
	}
	for _, c := range []struct {
		keys Keys
		want behaviour.Behaviour
	}{
		{Keys{}, behaviour.Behaviour{Runtime1: true, OuterGodebug: true, FixedClock: true}},
		{Keys{Runtime: 1, Lines: switches[:1]}, behaviour.Behaviour{Runtime1: true, OuterGodebug: true, FixedClock: true, Triggers: true}},
		{Keys{Runtime: 2}, behaviour.Behaviour{OuterGodebug: true, FixedClock: true}},
		{Keys{Runtime: 2, Revision: 1}, behaviour.Behaviour{FixedClock: true}},
		{Keys{Runtime: 2, Revision: 2, Lines: switches}, calm},
		{Keys{Runtime: 2, Revision: 2, Lines: append(switches, lineOf(purposeSearch, 2))}, search2},
		{Keys{Runtime: 2, Revision: 2, Lines: append(switches, lineOf(purposeSearch, 3))}, search3},
		{Keys{Version: 1, Runtime: 2, Revision: 2, IsCalm: true}, behaviour.Behaviour{Version: 1, Triggers: true}},
		{Implied(behaviour.Newest), behaviour.Current()},
	} {
		if diff := cmp.Diff(c.want, Of(c.keys)); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", c.keys, diff)
		}
	}
}

func TestOnlyNewCasesChooseANewFault(t *testing.T) {
	const released, added sim.Purpose = 94, 193
	old := Of(Implied(9))
	if Lacks(old, released) || !Lacks(old, added) || Lacks(behaviour.Current(), added) {
		t.Error("a case of version 9 must keep its faults, and get no others")
	}
}

func TestNewerSearchIsRefused(t *testing.T) {
	for version, known := range map[int64]bool{behaviour.LastSearch: true, behaviour.LastSearch + 1: false, -1: false} {
		if err := CheckLine(lineOf(purposeSearch, version)); (err == nil) != known {
			t.Errorf("version %d: %v", version, err)
		}
	}
}
