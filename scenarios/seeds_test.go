package scenarios_test

import (
	"os"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
	"raftsim/scenarios/simtest"
)

var simFlags = simtest.Register()

func catalogue(t testing.TB) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// TestSeeds runs the first seeds of every scenario within the contract, or those in -sim.seed,
// -sim.runs and -sim.replay.
//
// The short form runs only a few, unless their number is given.
func TestSeeds(t *testing.T) {
	if !testlevel.Long() && os.Getenv("SIM_RUNS") == "" {
		t.Setenv("SIM_RUNS", "2") // -sim.runs goes before it
	}
	cat := catalogue(t)
	simFlags.Seeds(t, cat, cat.Names(false)...)
}

// TestCorpus replays the seed files of past failures.
func TestCorpus(t *testing.T) { simtest.Corpus(t, catalogue(t), "../testdata/seeds") }
