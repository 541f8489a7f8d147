package main

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
)

// Earlier commits have written these cases for the correct small server. Most have random faults, so they also keep the search.
// A failure means that users' files get other runs: give the change a field in package behaviour, and do not renew the files.
func TestReleasedCasesKeepTheirSteps(t *testing.T) {
	enterRoot(t)
	server := must(buildSubject(t.Context(), must(allSuites()[0].load(t.Context()))))
	var names []string
	for _, commit := range []string{"57fe1b96", "a7cda2a8", "a2c235d3", "6242ed6b"} {
		cases := must(filepath.Glob(filepath.Join(benchData, commit, "*.seed")))
		if len(cases) == 0 {
			t.Fatalf("the cases of %s are missing", commit)
		}
		names = append(names, cases...)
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
