package workload

import (
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Each word is a server, a position and a digest. Its place in the list is its time. A "+" means the second life.
func sightingOf(place int, word string) sighting {
	life := uint64(1 + strings.Count(word, "+"))
	return sighting{server: sim.ProcID(word[0] - '0'), life: life, State: messages.State{Position: uint64(word[1] - '0'), Digest: word[2:3]}, at: sim.Time(place + 1)}
}

// reportsOf returns the violations of a run with these rounds, which commas separate.
func reportsOf(t *testing.T, rounds string) []checker.Violation {
	b := newBench(t, workplan.Settings{Model: "kv"})
	for i, word := range strings.Fields(rounds) {
		b.Replicas.states.add(sightingOf(i, word))
		if strings.HasSuffix(word, ",") {
			b.Replicas.judgeStates()
		}
	}
	b.Replicas.EndInspections()
	return b.run.Findings.All()
}

func TestOneReportHidesNoOther(t *testing.T) {
	const first = "11a 21a 31a, 12b 22b 32x+, "
	for later, want := range map[string]string{
		"13y 23c 33c+,":                     "; n1 without a restart",
		"13y 23c 33x+,":                     "; n2 without a restart", // no majority
		"13c 23c 33x+, 34x+ 14d, 35x+":      "",
		"13c 23c 33c+, 14d 24d 34x+,":       "; n3 without a restart", // it has agreed again
		"13y+ 23c 33c+,":                    "",                       // the same mark
		"13y+ 23c 33c+, 14d+ 24z 34d+,":     "; n2 without a restart",
		"13y 23c 33c+, 14d 24z 34d+, 25z+,": "; n1 without a restart",
	} {
		var got []string
		for _, v := range reportsOf(t, first+later) {
			got = append(got, v.Detail[:3]+v.Mark)
		}
		if strings.Join(got, "; ") != "n3 after a restart"+want {
			t.Errorf("%s: %q", later, got)
		}
	}
}

func TestServerThatDiffersFromItself(t *testing.T) {
	for seen, who := range map[string]string{
		"12a 22a 32x":      "n1 and n2",
		"32a 12a 22a 32x+": "n1, n2 and n3 itself (before its restart)",
		"12a 32x 32a+":     "n1 and n3 itself (after its restart)",
		"32a 32x":          "n3 itself (earlier)",
		"12a 32x 32a":      "n1 and n3 itself (later)",
	} {
		if got := reportsOf(t, seen)[0].Detail; !strings.HasPrefix(got, `n3 has "x" at position 2, where `+who+` had "a". n3 showed`) {
			t.Errorf("%s: %s", seen, got)
		}
	}
}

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
			all.add(sightingOf(i, word))
		}
		d, _ := all.nextDispute()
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
