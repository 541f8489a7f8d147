package main

import (
	"path/filepath"
	"runtime"
	"testing"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// A file that is renewed gets today's version. So copy one of these before you renew it.
func TestEachVersionHasASampleThatOpens(t *testing.T) {
	t.Chdir("../../..")
	const own, examples = benchData + "/", "scenarios/hosted/examples/"
	samples := [...]string{
		0:  own + "57fe1b96/search-1.seed",
		1:  own + "cases/ekv/votesync.seed",
		2:  examples + "etcd/findings/wal-folder.seed",
		3:  examples + "dqlite/failed-write.seed",
		4:  own + "a7cda2a8/explicit.seed",
		5:  own + "a2c235d3/sweep.seed",
		6:  own + "6242ed6b/places.seed",
		7:  own + "5651c884/forwards.seed",
		8:  examples + "etcd/bugs/E7.seed",
		9:  own + "6f751d4e/7.seed",
		10: own + "cases/lab/save.seed",
	}
	if len(samples) <= seedflags.NewestBehaviour {
		t.Error("the newest version has no sample")
	}
	for version, name := range samples {
		f := readUncompiled(name)
		isOlder := version < seedflags.NewestBehaviour
		if got := f.Case.Options.Run.Behaviour; got != version || f.Case.IsOlder() != isOlder {
			t.Errorf("%s has version %d, want %d", name, got, version)
		}
		if isOlder && f.Expect.Similar.Runs > 0 {
			t.Errorf("%s: the count %v of an older search can show a fix", name, f.Expect.Similar)
		}
	}
	if f := readUncompiled(own + "57fe1b96/runtime-1.seed"); f.Case.Options.Run.Runtime != 1 {
		t.Errorf("the sample of runtime 1 has runtime %d", f.Case.Options.Run.Runtime)
	}
}

// readUncompiled reads a seed file that names its cluster.toml.
func readUncompiled(name string) *scenarios.SeedFile {
	clusterFiles, flags := programs.TakeFlag(flagsIn(name), programs.FlagCluster)
	system := cluster.NewSystem(must(programs.Open(clusterFiles[0], flags)))
	return must(campaign.Read(must(scenarios.NewCatalogue(system.Scenarios()...)), name))
}

// Earlier commits have written these cases for the correct small server. Do not renew them.
func TestReleasedCasesOfACorrectServerStillPass(t *testing.T) {
	enterRoot(t)
	if runtime.GOARCH != "amd64" {
		t.Skip("the cases are from amd64")
	}
	server := must(buildSubject(t.Context(), must(allSuites()[0].load(t.Context(), noBug))))
	names := must(filepath.Glob(filepath.Join(benchData, "[0-9a][0-9a-f]??????", "*.seed")))
	if len(names) == 0 {
		t.Fatal("the cases are missing")
	}
	for _, name := range names {
		file := must(campaign.Read(server.catalogue, name))
		if got := must(server.run(file.Case, scenarios.RunOptions{NoRemarks: true})).result; got.Verdict != scenarios.Pass {
			t.Errorf("%s: %v %s", name, got.Verdict, got.Identity())
		}
	}
}
