//go:build linux && amd64

package main

import (
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestSeedFilesRememberFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	edit("cluster.toml", "-data=/data", `-data=${setting folder}", "${before v1.0.0 -unknown}`)
	edit("cluster.toml", "[settings]", "[settings]\nfolder = { values = ['/data'] }")
	const flags = "--disk-model ext4 --server-dir sim --setting folder=/nowhere"
	command(t, cli.ExitViolation, flags+" run calm --save a.seed", "chdir /nowhere", "--server-dir sim")
	command(t, cli.ExitViolation, "replay a.seed", "this is the same run")
	command(t, cli.ExitPass, "replay a.seed --setting folder=/data", "passes now")
	command(t, cli.ExitPass, "export a.seed --go -o a_test.go")
	if text := string(must(os.ReadFile("a_test.go"))); !strings.Contains(text, `"--server-dir=sim", "--setting=folder=/nowhere"`) {
		t.Errorf("the test lacks the flags:\n%s", text)
	}

	must(0, os.WriteFile("b.seed", must(os.ReadFile("a.seed")), 0o644))
	edit("b.seed", "--setting=folder=/nowhere", "--setting=folder=/data")
	command(t, cli.ExitViolation, "replay . --search 0", "a.seed: reproduced", "b.seed: passes now")
	edit("b.seed", "--setting=folder", "--setting=place")
	command(t, cli.ExitUsage, "replay . --format json", "a.seed and b.seed remember different flags")
	command(t, cli.ExitUsage, "explain b.seed", `b.seed remembers: --setting: cluster.toml has no setting "place"`)
	command(t, cli.ExitUsage, "--program . --faults kill list", "--faults needs a cluster.toml")
}
