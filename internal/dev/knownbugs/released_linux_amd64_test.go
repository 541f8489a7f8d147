package main

import (
	"hash/crc32"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Earlier commits have written these cases for the correct small server. Most have random faults, and lack their lines. So they must
// keep their profiles and their families of faults, but not their steps. Do not renew the files or the checksum.
func TestReleasedCasesKeepTheirSearch(t *testing.T) {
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
	var chosen []string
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
		chosen = append(chosen, server.system.Describe().Drawn(file.Case)...)
	}
	const released uint32 = 0x9d7b87fb
	if got := crc32.ChecksumIEEE([]byte(strings.Join(chosen, "\n"))); got != released {
		t.Errorf("the checksum is %#x, want %#x, of\n%s", got, released, strings.Join(chosen, "\n"))
	}
}
