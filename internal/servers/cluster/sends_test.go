//go:build linux && amd64

package cluster

import (
	"slices"
	"testing"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

func TestFaultAtASend(t *testing.T) {
	r := play(t, systemOf(t, "gossip"), "at-send #0 = at 500ms for 200ms kill itself after 0s", "at-send #1 = at 510ms for 50ms pause others after 0s")
	r.ends(t, "", "")
	// n2 sends all the time, but only n1 reacts to a packet.
	kill := r.first(t, "", kind.Fault, "when n1 has sent data, n1 is killed, and is back after 200ms")
	if !slices.ContainsFunc(r.events("c1", kind.Completed, ""), func(e record.Event) bool { return e.At > kill.At && e.At < kill.At.Add(5*ms) }) || kill.At < sim.Time(500*ms) {
		t.Errorf("the kill at %v must come while an answer is on its way", kill.At)
	}
	if pause := r.first(t, "n2", kind.Paused, ""); pause.At < kill.At.Add(200*ms) {
		t.Errorf("the second fault at %v must wait for the end of the first one", pause.At)
	}
	r = play(t, systemOf(t, "", "#server", "leads = { log = 'never' }"), "at-send #0 = at 500ms for 200ms kill itself after 0s")
	if r.Counts.Crashes > 0 {
		t.Error("the fault strikes a server that does not lead")
	}
}

func TestFreezeDelaysThePast(t *testing.T) {
	for blow, delays := range map[string]bool{"pause": false, "freeze": true} {
		r := play(t, systemOf(t, "gossip"), "at-send #0 = at 500ms for 300ms "+blow+" itself after 0s")
		r.ends(t, "", "")
		resumed := r.first(t, "n1", kind.Resumed, "").At
		heard := slices.DeleteFunc(r.events("n1", kind.Log, "heard"), func(e record.Event) bool { return e.At < resumed })
		if last := heard[13].At; (last > resumed) != delays || last > resumed.Add(4*ms) {
			t.Errorf("%s: n1 goes on at %v, and has the packets of that time at %v", blow, resumed, last)
		}
	}
}

// Each focus gives its faults, in a longer window.
func TestFocusOfAProfile(t *testing.T) {
	s := systemOf(t, "locks")
	cat := catalogueOf(t, s)
	for focus, words := range map[string]string{"log": "logs a line like", "leader": "has sent data", "requests": "a client asks"} {
		found := 0
		for seed, runs := uint64(1), 0; runs < 80 && found == 0; seed++ {
			c, err := cat.Case("mixed", seed)
			if err != nil {
				t.Fatal(err)
			}
			d := nemesis.Of(s.File, seed, nemesis.WayIn(c.Overrides))
			if d.Name != focus {
				continue
			}
			runs++
			drawn := d.Mixed()
			c.Options.Run.Window, c.Options.Faults = drawn.Run.Window, drawn.Faults
			if c.Options.Run.Window < 4*time.Second {
				t.Fatalf("seed %d has a short window", seed)
			}
			rec, res, err := scenarios.NewRunner(cat).Record(c, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			found += len(trial{res, rec}.events("", kind.Fault, words))
		}
		if found == 0 {
			t.Errorf("profile %s: no fault with %q", focus, words)
		}
	}
	few := systemOf(t, "", "#faults", "survives = ['power']")
	for seed := range uint64(50) {
		name := nemesis.Of(few.File, seed, nemesis.WayOf(few.File, seed)).Name
		if !slices.Contains([]string{"plain", "dense", "snapshots", "long-history"}, name) { // these need none
			t.Fatalf("seed %d has a focus, but the file permits no aimed faults", seed)
		}
	}
}
