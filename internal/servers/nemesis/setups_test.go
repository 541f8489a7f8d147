package nemesis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

func TestSetupsUseOnlyPermittedFaults(t *testing.T) {
	for _, keys := range []string{
		`except = ["clock", "suspend"]`, `except = ["kill", "pause"]`, `except = ["power", "slow-disk"]`,
		`survives = ["aimed", "partition"]`, `survives = ["aimed", "pause"]`, `survives = ["aimed", "suspend"]`,
	} {
		f, count := fileWith(t, keys), 0
		for seed := range uint64(200) {
			r := runOf(t, f, MixedCase(f, seed))
			r.Begin()
			r.Serving()
			for _, d := range r.fates.Recorded() {
				if !IsSetup(d.Key.Purpose()) {
					continue
				}
				count++
				if slices.ContainsFunc(Becomes(d), func(p sim.Purpose) bool { return !Permits(f, p) }) {
					t.Errorf("seed %d with %s has %s", seed, keys, r.vocabulary.Line(d))
				}
				if again, err := r.vocabulary.ParseLine(r.vocabulary.Line(d)); err != nil || again.Value != d.Value {
					t.Errorf("%s does not parse: %v", r.vocabulary.Line(d), err)
				}
			}
		}
		if count == 0 {
			t.Errorf("no seed with %s has a setup", keys)
		}
	}
}

func TestSetupsFollowEachOther(t *testing.T) {
	r := writtenRun(t, "elect #2 = at 1s k0 times 1", "ask-old-leader #1 = at 1s k0 times 1 pause", "elect #0 = at 5s k1 times 2 serve", "take-holders = from 3s")
	r.wants(t, r.Listed(), "ask-old-leader #1 = at 1s k0 times 1 pause")
	r.now = sim.Time(2 * time.Second)
	r.wants(t, r.LacksSupport())
	r.wants(t, r.SetupEnded(), "elect #2 = at 2.000000001s k0 times 1")
	r.wants(t, r.SetupEnded(), "elect #0 = at 5s k1 times 2 serve")
	r.wants(t, r.SetupEnded())
	r.now = sim.Time(4 * time.Second)
	r.wants(t, r.LacksSupport(), "take-holders = from 4.000000001s")
	r.wants(t, r.LacksSupport())
}

func TestWrongSetupsAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		"elect #0 = at 1s serve":                     "it lacks a time, a key or a count",
		"elect #0 = at 1s k0 times 100":              "its time, key or count is wrong",
		"elect #0 = at -1s k0 times 1":               "its time, key or count is wrong",
		"elect #0 = at 1s k0 times 1 suspend":        `"suspend" does not fit there`,
		"elect #0 = at 1s k0 times 1 former behind":  "only one of previous, former, behind, same",
		"ask-old-leader #0 = at 1s k0 times 1 serve": `"serve" does not fit there`,
		"take-holders = at 1s":                       "must be like from 1.2s",
	} {
		if _, err := writtenRun(t).vocabulary.ParseLine(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
}

func TestOwnModelNeedsKeysForSetups(t *testing.T) {
	const text = "version = 1\n[[server]]\npackage = '.'\ncount = 3\nleads.log = 'leads'\n[[client]]\npackage = './client'\n" +
		"[workload]\nmodel = 'own'\noperations = { balance = 1, deposit = 1 }\n"
	const holders = "{[take-holders] needs the model kv, register or log, and one Raft group}"
	for keys, want := range map[string]string{
		"":                     "[{[ask-old-leader elect hold-goroutine] set current_reads and writes under [workload]} " + holders,
		"writes = ['deposit']": "[{[ask-old-leader] set current_reads and writes under [workload]} " + holders,
		"writes = ['deposit']\ncurrent_reads = ['balance']": "[" + holders,
		"writes = ['pay']": "has pay, but there are only the operations balance, deposit",
		"writes = ['balance']\ncurrent_reads = ['balance']": "is also in current_reads",
	} {
		f, err := clusterfile.Parse("cluster.toml", []byte(text+keys), clusterfile.Faults{Names: FaultNames(), Check: CheckFault})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(UntriedSetups(f))
		}
		if !strings.Contains(got, want) {
			t.Errorf("with %q: got %s, want %s", keys, got, want)
		}
	}
}

// A short campaign has each profile about as often as the table says.
func TestEachHundredSeedsHaveTheShares(t *testing.T) {
	f, weights := fileWith(t, ""), map[string]int64{}
	for _, row := range shares() {
		weights[row.profile.Name] += row.weight
	}
	for first := uint64(0); first < 3000; first += 100 {
		runs := map[string]int64{}
		for seed := first; seed < first+100; seed++ {
			runs[knobs(seed).profileByShares(f).Name]++
		}
		for name, weight := range weights {
			if max(runs[name]-weight, weight-runs[name]) > 3 {
				t.Errorf("%d of the seeds from %d on have %s, want about %d", runs[name], first, name, weight)
			}
		}
	}
}
