package main

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
)

// Commit 57fe1b96 has written these cases for the correct small server. Most have random faults, so they also keep the search.
// A failure means that users' files get other runs: give the change a field in package behaviour, and do not renew the files.
func TestReleasedCasesKeepTheirSteps(t *testing.T) {
	enterRoot(t)
	server := must(buildSubject(t.Context(), must(allSuites()[0].load(t.Context()))))
	names := must(filepath.Glob(filepath.Join(benchData, "57fe1b96", "*.seed")))
	if len(names) == 0 {
		t.Fatal("the cases are missing")
	}
	hasSameGo := strings.HasPrefix(runtime.Version(), "go1.26") // another standard library makes other calls
	for _, name := range names {
		file := must(campaign.Read(server.catalogue, name))
		got, want := must(server.run(file.Case, scenarios.RunOptions{NoRemarks: true})).result, file.Expect
		if got.Verdict != want.Verdict || hasSameGo && got.Steps != want.Steps {
			t.Errorf("%s: %v after %d steps, want %v after %d", name, got.Verdict, got.Steps, want.Verdict, want.Steps)
		}
	}
}
