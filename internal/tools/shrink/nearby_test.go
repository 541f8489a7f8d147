package shrink

import (
	"context"
	"errors"
	"testing"

	"raftsim/scenarios"
	"raftsim/sim"
)

// A case whose disturbances name subjects beside those that matter is moved to where it shows the
// violation again.
func TestNearbyFindsWhatMoved(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("canary", 1)
	if err != nil {
		t.Fatal(err)
	}
	small, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	moved := *small.Case
	moved.Overrides = []sim.Disturbance{small.Case.Overrides[0]}
	moved.Overrides[0].Value.At = 1_125_000_000 // before the first election
	config := Config{Catalogue: cat, Case: &moved, Signature: small.Signature, Runs: 50, Workers: 1}
	found, err := Nearby(context.Background(), config)
	if err != nil {
		t.Fatal(err)
	}
	if found.Runs > 20 || found.Case.Overrides[0].Value.At == moved.Overrides[0].Value.At {
		t.Errorf("found after %d runs: %v", found.Runs, found.Case.Overrides)
	}
	moved.Overrides[0].Value.At = 100_000_000
	if _, err := Nearby(context.Background(), config); !errors.Is(err, ErrPasses) {
		t.Errorf("far away: %v", err)
	}
}
