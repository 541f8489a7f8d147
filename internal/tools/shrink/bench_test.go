package shrink

import (
	"context"
	"testing"

	"raftsim/scenarios"
)

// BenchmarkDo shrinks failures with one worker.
func BenchmarkDo(b *testing.B) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		b.Fatal(err)
	}
	runs, seed := uint64(0), uint64(0)
	for b.Loop() {
		seed++
		c, err := cat.Case("canary", 1+seed%20)
		if err != nil {
			b.Fatal(err)
		}
		res, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Workers: 1})
		if err != nil {
			b.Fatal(err)
		}
		runs += res.Runs
	}
	b.ReportMetric(float64(runs)/float64(seed), "runs/op")
}
