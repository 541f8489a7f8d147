//go:build linux && amd64

package cluster

import (
	"reflect"
	"slices"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
	"raftsim/sim"
)

func mustRun(t *testing.T, r *scenarios.Runner, c *scenarios.Case, o scenarios.RunOptions) *scenarios.Result {
	t.Helper()
	res, err := r.Run(c, o)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// compareVariants makes the mixed runs of seeds, and for each some variants that lack a part of its disturbances.
// It makes each of them twice. It takes more seeds until it has seen the wanted faults.
func compareVariants(t *testing.T, system *System, seeds, variants int, wanted ...string) {
	cat, err := scenarios.NewCatalogue(system.Scenarios()...)
	if err != nil {
		t.Fatal(err)
	}
	runner, sums, digests := scenarios.NewRunner(cat), make(map[string]uint64), make(map[uint64]bool)
	for seed := uint64(0); seed < uint64(seeds) || slices.ContainsFunc(wanted, func(name string) bool { return sums[name] == 0 }); seed++ {
		c, err := cat.Case("mixed", seed+1)
		if err != nil || seed > 100 {
			t.Fatal(err, sums)
		}
		all := cat.ExplicitOperations(c, mustRun(t, runner, c, scenarios.RunOptions{Record: true, RecordCalm: true}).Recorded)
		for i := range variants {
			variant, n := *all, uint64(i)
			variant.Overrides = slices.DeleteFunc(slices.Clone(all.Overrides), func(d sim.Disturbance) bool {
				words := sim.KeyedWords(n, d.Key)
				return n > 0 && words.Between(0, int64(len(all.Overrides))) < 3
			})
			want := mustRun(t, runner, &variant, scenarios.RunOptions{})
			if got := mustRun(t, runner, &variant, scenarios.RunOptions{Similar: true}); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, variant %d the second time:\n%+v\nthe first time:\n%+v", seed+1, i, got, want)
			}
			digests[want.Digest] = true
			sums["kills"] += want.Counts.Crashes
			sums["power losses"] += want.Counts.PowerLosses
			for _, count := range want.Own {
				sums[count.Name] += count.Count
			}
		}
	}
	if len(digests) < seeds*variants/2 {
		t.Errorf("only %d runs are different", len(digests))
	}
}

func TestRunsRepeat(t *testing.T) {
	compareVariants(t, systemOf(t, "mapped locks"), testlevel.Size(1, 20), testlevel.Size(2, 6), "kills", "power losses", "sigterms", "goroutine_pauses")
}
