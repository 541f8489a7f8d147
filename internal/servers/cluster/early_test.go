//go:build linux && amd64

package cluster

import (
	"testing"

	"raftsim/internal/run/disk"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Campaigns draw early writes. A case with disk.torn = 1/2, as in all earlier seed files, has none.
func TestEarlyWritesAreDrawn(t *testing.T) {
	cat := catalogueOf(t, systemOf(t, "no-sync", "#faults", "survives = ['power', 'torn']"))
	early := func(c *scenarios.Case) (sizes, pages uint64) {
		r, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		return r.Fates[disk.EarlySize].Departed, r.Fates[disk.EarlyPages].Departed
	}
	for seed := uint64(1); seed <= 20; seed++ {
		c, err := cat.Case("mixed", seed)
		if err != nil {
			t.Fatal(err)
		}
		if sizes, pages := early(c); sizes > 0 && pages > 0 {
			c.Options.Disk.Torn = sim.Ratio{Num: 1, Den: 2}
			if sizes, pages = early(c); sizes+pages > 0 {
				t.Errorf("seed %d has %d early sizes and %d early pages with disk.torn = 1/2", seed, sizes, pages)
			}
			return
		}
	}
	t.Error("no seed has early sizes and pages")
}
