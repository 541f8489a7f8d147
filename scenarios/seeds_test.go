package scenarios_test

import (
	"errors"
	"os"
	"strings"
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

// In these runs the Raft is correct, and comes close to the limit of a rule.
func TestNoFalseAlarms(t *testing.T) {
	cat := catalogue(t)
	simtest.Corpus(t, cat, "testdata/correct")
	for _, run := range []struct {
		about, options string
		seed           uint64
	}{
		{
			about: "the copy of an old refusal arrives after a newer one", seed: 8806330,
			options: "cluster.nodes=6 cluster.check_quorum=false cluster.lease_reads=false cluster.pre_vote=true network.doubled=1/3 network.doubled_delay=1s",
		},
		{
			about: "many reads, and a network that reorders", seed: 8800465,
			options: "cluster.max_entries_per_message=1 cluster.max_inflight=256 cluster.pipeline=true network.fifo=false network.late=1/2 " +
				"network.late_mean=10ms workload.pause=2ms workload.window=4",
		},
	} {
		c, err := cat.Case("mixed", run.seed)
		for assignment := range strings.FieldsSeq(run.options) {
			err = errors.Join(err, c.Options.Set(assignment))
		}
		if err != nil {
			t.Fatal(err)
		}
		r, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
		if err != nil || r.Verdict != scenarios.Pass {
			t.Errorf("%s: %v, %v", run.about, err, r.Violations)
		}
	}
}
