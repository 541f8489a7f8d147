//go:build linux && amd64

package cluster

import (
	"fmt"
	"testing"

	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// withPuts returns a fault and 30 writes, each with one sync.
func withPuts(fault string) []string {
	lines := []string{fault}
	for i := range 30 {
		lines = append(lines, fmt.Sprintf("op c1 t%d = put k0 at n1 after 20ms", i))
	}
	return lines
}

// The fault is at the 30th sync, which a run without the earlier writes does not have.
func TestShrinkKeepsACountedFaultAtItsTime(t *testing.T) {
	cat, c := listedCase(t, withOperator(t, "panic-at-error"), withPuts("sync-fails n1 #30 = yes")...)
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: c, Workers: 2, Runs: 60})
	if err != nil {
		t.Fatal(err)
	}
	replayed, err := scenarios.NewRunner(cat).Run(small.Case, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if small.After.Faults != 1 || small.After.Operations != 1 || replayed.Identity() != small.Identity {
		t.Errorf("the case has %v, and its replay has %v", small.After, replayed.Violations)
	}
}

// The number of the file stands for a fifth of all bytes. With few writes, that ends in another file than the log.
func TestShrinkKeepsADamageInItsFile(t *testing.T) {
	s := withOperator(t, "marker", `["client"]`, `["client", "judge-rejects"]`)
	cat, c := listedCase(t, s, withPuts("damage n1 #0 = at 1.4s rot 154 10 01")...)
	damagesLog := func(c *scenarios.Case) bool {
		rec, res, err := scenarios.NewRunner(cat).Record(c, nil, nil)
		return err == nil && len(trial{res, rec}.events("n1", kindDamaged, "/log")) == 1
	}
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: c, Workers: 1, Runs: 60, Accepts: damagesLog})
	if err != nil {
		t.Fatal(err)
	}
	if small.After.Operations != 1 || !damagesLog(small.Case) {
		t.Errorf("the case has %v", small.After)
	}
}
