//go:build linux && amd64

package enginecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// The Raft of testdata/states runs in two parallel tests, and stores later in one of them.
func TestARaftReportsItsStateInItsTests(t *testing.T) {
	testlevel.Costly(t, "it builds tests, with a runtime for reports")
	folder := t.TempDir()
	must(0, os.CopyFS(folder, os.DirFS("testdata/states")))
	must(0, os.CopyFS(filepath.Join(folder, "raftstate"), os.DirFS("../../../scenarios/hosted/simclient/raftstate")))
	must(0, os.WriteFile(filepath.Join(folder, "go.mod"), []byte("module mine\n\ngo 1.15\n"), 0o644))
	t.Chdir(folder)
	const test, stores = "test . --workers 1 -count 3 -run TestStores", "r.persist() // of the vote"
	simrun(t, cli.ExitPass, test, "Raft's rules checked on")

	// clusters_test.go has the other forms.
	const forms = "test . --workers 1 -count 1 --shrink 0 --out forms -run Form --env VARIANT="
	simrun(t, cli.ExitPass, forms, "with 5 elections")
	simrun(t, cli.ExitViolation, forms+"cluster", "s101: term 1: the vote for s100 was stored")
	simrun(t, cli.ExitViolation, forms+"group", `in the group "first": term 0 after term 1`)
	simrun(t, cli.ExitViolation, forms+"timer", "s1: term 0 after term 1")
	simrun(t, cli.ExitUsage, forms+"no-use", `two Rafts of one cluster have the ID "1"`)

	edit("raft.go", stores, "// of the vote")
	out := simrun(t, cli.ExitViolation, test, "== Violations of Raft's rules", "has not stored that vote", "(raft.go:")
	if !strings.Contains(out, "0 completed tests") {
		t.Errorf("the runs go on after their violation:\n%s", out)
	}
	file := must(filepath.Glob("simrun-out/*-small.seed"))[0]
	simrun(t, cli.ExitViolation, "replay "+file, "this is the same run")
	simrun(t, cli.ExitPass, "explain "+file, "stands for election in term 1", "votes for s", "THIS BREAKS THE RULE")

	edit("raft_test.go", "raftstate.NewCluster(3)", "")
	simrun(t, cli.ExitInconclusive, test, "no Raft was in a cluster")
	simrun(t, cli.ExitInconclusive, "replay "+file, "A Raft must still report its state")

	edit("raft_test.go", "t.Parallel()", "t.Parallel(); raftstate.NewCluster(3)")
	edit("raft.go", "// of the vote", stores)
	simrun(t, cli.ExitPass, "replay "+file, "passes now")
}
