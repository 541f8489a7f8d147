//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/sim"
)

func TestRepartitionEndsTheOneBefore(t *testing.T) {
	const long = "repartition #0 = at 200ms for 1h side n2"
	healed := func(lines ...string) sim.Time {
		r := playFor(t, systemOf(t, "gossip"), time.Second, append(lines, "formed = yes")...)
		r.ends(t, "", "")
		for _, e := range r.events("n1", kind.Log, "heard") {
			if e.At > sim.Time(210*ms) {
				return e.At
			}
		}
		return sim.Never
	}
	if at := healed(long); at < sim.Time(time.Second) || at > sim.Time(1030*ms) {
		t.Errorf("n1 hears n2 again at %v, want just after the window", at)
	}
	if at := healed(long, "repartition #1 = at 400ms for 100ms side n1"); at < sim.Time(500*ms) || at > sim.Time(530*ms) {
		t.Errorf("n1 hears n2 again at %v, want just after the second line ends", at)
	}
}

func TestOperationWaitsForALeader(t *testing.T) {
	s := systemOf(t, "", "#server", "leads = { log = 'serves' }")
	lines := []string{"crash-at n2 #0 = at 100ms for 10ms", "repartition #0 = at 200ms for 400ms side n2"} // n2 logs the line last
	for role, want := range map[string]sim.Time{"leader": sim.Time(600 * ms), "last-leader": sim.Time(300 * ms)} {
		r := play(t, s, append(lines, "op c1 t0 = put k1 at "+role+" or n1 from 300ms")...)
		if e := r.first(t, "c1", kind.Invoked, "put"); e.At < want || e.At > want.Add(60*ms) || !strings.Contains(e.Text, " at n2") {
			t.Errorf("%s: at %v, c1 %s", role, e.At, e.Text)
		}
	}
}

func TestPlanThatDeposesNoLeaderIsNoEvidence(t *testing.T) {
	const n1LeadsLast = "crash-at n1 #0 = at 50ms for 10ms" // only n1 sends
	s := systemOf(t, "", "#server", "leads = { log = 'serves' }")
	for plan, want := range map[string]uint64{"0s at-once restart": 0, "1h at-once restart": 1, "0s at-once keep-cut": 1} {
		if got := play(t, s, n1LeadsLast, "depose #1 = at 200ms for "+plan).Evidence.Unfelt.Of("depose"); got != want {
			t.Errorf("%s: %d plans without an effect, want %d", plan, got, want)
		}
	}
}
