package etcdraft

import (
	"slices"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
	"raftsim/raft/server"
	"raftsim/raft/server/servertest"
	"raftsim/scenarios"
	"raftsim/scenarios/simtest"
)

// numbered is a case that runs by name and seed.
type numbered struct {
	scenario string
	seed     uint64
}

// runs are the first seeds of each scenario.
func runs(cat *scenarios.Catalogue) (list []numbered) {
	for _, name := range cat.Names(false) {
		for seed := range uint64(testlevel.Size(4, 15)) {
			list = append(list, numbered{name, seed + 1})
		}
	}
	return list
}

func catalogue(t *testing.T) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(Scenarios()...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// TestCorpus replays what an adapter has failed.
func TestCorpus(t *testing.T) { simtest.Corpus(t, catalogue(t), "testdata/seeds") }

// TestScenarios checks that etcd's core passes under the judges of this project, and that a run
// depends only on its case, and not on earlier or concurrent runs.
func TestScenarios(t *testing.T) {
	cat := catalogue(t)
	list := runs(cat)
	sequential := digests(t, cat, list)
	lists := [][]numbered{list[:len(list)/2], slices.Clone(list[len(list)/3:])}
	slices.Reverse(lists[1])
	beside := make(chan map[numbered]uint64)
	for _, part := range lists {
		go func() { beside <- digests(t, cat, part) }()
	}
	for range lists {
		for r, digest := range <-beside {
			if digest != sequential[r] {
				t.Errorf("%s seed %d: digest %016x, in parallel %016x", r.scenario, r.seed, sequential[r], digest)
			}
		}
	}
}

// digests runs a list in its order, by a runner of its own. No run may show a defect that known.toml
// does not cover.
func digests(t *testing.T, cat *scenarios.Catalogue, list []numbered) map[numbered]uint64 {
	var known campaign.Known
	if err := known.ReadKnown(cat, "known.toml"); err != nil {
		t.Error(err)
	}
	of := make(map[numbered]uint64)
	runner := scenarios.NewRunner(cat)
	var elections, restarts uint64
	for _, r := range list {
		c, err := cat.Case(r.scenario, r.seed)
		if err != nil {
			t.Error(err)
			continue
		}
		res, err := runner.Run(c, scenarios.RunOptions{})
		if err != nil {
			t.Errorf("%s seed %d: %v", r.scenario, r.seed, err)
			continue
		}
		if known.Accept(r.scenario, res, time.Now()); len(res.Violations) > 0 || res.Verdict == scenarios.Inconclusive {
			t.Errorf("%s seed %d: %v %v", r.scenario, r.seed, res.Verdict, res.Violations)
		}
		of[r] = res.Digest
		elections += res.Counts.Elections
		restarts += res.Counts.Restarts
	}
	if elections < uint64(len(list)) || restarts == 0 {
		t.Errorf("%d elections and %d restarts in %d runs", elections, restarts, len(list))
	}
	return of
}

// Behind the driver, a core with LeaderReads gets no read on a follower, and its clients find the leader on each route.
func TestReadsOnTheLeaderAlone(t *testing.T) {
	can := rawNodeAbilities()
	can.ReadIndex, can.LeaderReads = false, true
	newCore := server.Drive(startRawNode, can)
	servertest.CheckCore(t, newCore, can)
	cat, err := scenarios.NewCatalogue(scenarios.With(newCore, can)...)
	if err != nil {
		t.Fatal(err)
	}
	var list []numbered
	for seed := range uint64(testlevel.Size(12, 300)) {
		list = append(list, numbered{"mixed", seed + 1})
	}
	digests(t, cat, list)
}
