package workload

import (
	"strings"
	"testing"

	"raftsim/sim"
)

// Each word is a server, a position and a digest. Its place in the list is its time. A "+" means the second life.
func TestDisputes(t *testing.T) {
	for _, c := range []struct {
		seen    string
		odd     sim.ProcID
		decided bool
		since   sim.Time
	}{
		{seen: "11a 21a 32b 12b"},
		{seen: "11a 21a 12x 22b 32b", odd: 1, decided: true, since: 1},
		{seen: "11a 21a 12b 22x", odd: 2, since: 2},
		{seen: "11a 21b 21b 21b 31a", odd: 2, decided: true},
		{seen: "11a 11x", odd: 1, decided: true},
		{seen: "11a 21a 22c 13b 33b 23x", odd: 2, decided: true, since: 2},
		{seen: "11a 21a 11a 12x 22b 32b", odd: 1, decided: true, since: 3},
		{seen: "11a 21a 11a+ 12x+ 22b 32b", odd: 1, decided: true, since: 1},
		{seen: "21a 22b 32b 13c 23c 11a 12x", odd: 1, decided: true, since: 4},
	} {
		var all states
		for i, word := range strings.Fields(c.seen) {
			life := uint64(1 + strings.Count(word, "+"))
			all.add(sighting{server: sim.ProcID(word[0] - '0'), life: life, State: State{Position: uint64(word[1] - '0'), Digest: word[2:3]}, at: sim.Time(i + 1)})
		}
		var d dispute
		if len(all.disputed) > 0 {
			d = all.disputeAt(all.disputed[0])
		}
		if since := all.lastAgreed(d.odd).at; d.odd.server != c.odd || d.decided != c.decided || since != c.since {
			t.Errorf("%s: %+v since %d", c.seen, d, since)
		}
	}
}

func TestLongDigestsShowTheirDifference(t *testing.T) {
	same := strings.Repeat("k", 500)
	if a, b := differingParts(same+"x"+same, same+"y"+same); a == b || len(a) > 160 {
		t.Errorf("%q and %q", a, b)
	}
}
