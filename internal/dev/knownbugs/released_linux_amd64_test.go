package main

import (
	"path/filepath"
	"testing"

	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Earlier commits have written these cases for the correct small server. Most have random faults, so they also keep the search.
// A failure means that users' files get other runs: give the change a field in package behaviour, and do not renew the files.
func TestReleasedCasesKeepTheirSteps(t *testing.T) {
	enterRoot(t)
	server := must(buildSubject(t.Context(), must(allSuites()[0].load(t.Context(), noBug))))
	// In runtime 1, an edit of the server changes its random numbers. So that case has its own copy of the server: do not edit it.
	inRuntime1 := filepath.Join(benchData, "57fe1b96", "runtime-1")
	frozen := must(buildSubject(t.Context(), must(programs.LoadFile(filepath.Join(inRuntime1, "cluster.toml")))))
	var names []string
	for _, commit := range []string{"57fe1b96", "a7cda2a8", "a2c235d3", "6242ed6b", "5651c884", "6f751d4e"} {
		cases := must(filepath.Glob(filepath.Join(benchData, commit, "*.seed")))
		if len(cases) == 0 {
			t.Fatalf("the cases of %s are missing", commit)
		}
		names = append(names, cases...)
	}
	var steps uint64
	for _, name := range names {
		server := server
		if name == inRuntime1+".seed" {
			server = frozen
		}
		file := must(campaign.Read(server.catalogue, name))
		got, want := must(server.run(file.Case, scenarios.RunOptions{NoRemarks: true})).result, file.Expect
		if got.Verdict != want.Verdict {
			t.Errorf("%s: %v, want %v", name, got.Verdict, want.Verdict)
		}
		steps += got.Steps
	}
	const stepsWithGo127 = 250_106 // the files have the steps with Go 1.26, whose standard library makes other calls
	if steps != stepsWithGo127 {
		t.Errorf("the cases have %d steps together, want %d", steps, stepsWithGo127)
	}
}
