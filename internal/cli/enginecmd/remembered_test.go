//go:build linux && amd64

package enginecmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/run/recordfile"
)

func TestSeedFilesRememberFlags(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	shortenRuns()
	edit("cluster.toml", "-data=/data", `-data=${setting folder}", "${before v1.0.0 -unknown}`)
	edit("cluster.toml", "[settings]", "[settings]\nfolder = { values = ['/data'] }")
	const flags = "--disk-model ext4 --server-dir sim --setting folder=/nowhere"
	command(t, cli.ExitViolation, flags+" run calm --save a.seed", "chdir /nowhere", "--server-dir sim")
	command(t, cli.ExitViolation, "replay a.seed", "this is the same run")
	command(t, cli.ExitViolation, "--format text --search=0 replay a.seed", "this is the same run")
	must(0, os.WriteFile("text", nil, 0o644))
	command(t, cli.ExitViolation, "replay --format text a.seed", "this is the same run")
	pipe, to, err := os.Pipe()
	must(0, err)
	defer pipe.Close()
	go func(text []byte) { _, _ = to.Write(text); to.Close() }(must(os.ReadFile("a.seed")))
	command(t, cli.ExitViolation, fmt.Sprint("replay --search 0 /dev/fd/", pipe.Fd()), "this is the same run")
	command(t, cli.ExitPass, "--faults upgrade run calm", "no run upgrades")
	command(t, cli.ExitPass, "replay a.seed --search 7 --setting folder=/data", "passes now")
	command(t, cli.ExitPass, "export a.seed --go -o a_test.go")
	if text := string(must(os.ReadFile("a_test.go"))); !strings.Contains(text, `"--server-dir=sim", "--setting=folder=/nowhere"`) {
		t.Errorf("the test lacks the flags:\n%s", text)
	}

	must(0, os.WriteFile("b.seed", must(os.ReadFile("a.seed")), 0o644))
	edit("b.seed", "--setting=folder=/nowhere", "--setting=folder=/data")
	command(t, cli.ExitViolation, "replay . --search 7", "a.seed: reproduced", "b.seed: passes now")
	simrun(t, cli.ExitViolation, "replay . --search 7 --format json", `"outcome": "reproduced"`, `"outcome": "passes now"`)
	command(t, cli.ExitUsage, "replay . --search 7 --cover cover.out", "b.seed remembers other flags")
	command(t, cli.ExitPass, "replay . --search 7 --cover cover.out --setting folder=/data", "2 seed files: 2 pass")
	edit("b.seed", "--setting=folder", "--setting=place")
	command(t, cli.ExitUsage, "explain b.seed", `b.seed remembers: --setting: cluster.toml has no setting "place"`)
	edit("b.seed", "--setting=place", "--seting=place")
	head, _, _ := strings.Cut(string(must(os.ReadFile("b.seed"))), "--seting")
	command(t, cli.ExitUsage, "explain b.seed", fmt.Sprintf("b.seed:%d: --seting is not a flag", 1+strings.Count(head, "\n")), "--setting")
}

func TestTheCommandForAnOutageHasTheFlagsOfItsCampaign(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	edit("cluster.toml", "-data=/data", "-data=${setting folder}")
	edit("cluster.toml", "[settings]", "[settings]\nfolder = { values = ['/data', '/data/.'] }")
	simrun(t, cli.ExitPass, "--cluster . --setting folder=/data/. --faults kill campaign mixed --seeds 7-16 --store nights")
	const view = " --cluster=. --faults=kill --setting=folder=/data/. view mixed --seed "
	simrun(t, cli.ExitPass, "report nights", view)
	simrun(t, cli.ExitPass, "--cluster . --faults power report nights", view)
}

func TestReadersOfASeedFileBuildNoUnusedUpgrade(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	edit("cluster.toml", "-data=/data", "-data=/nowhere")
	edit("cluster.toml", "[[server]]", "[[server]]\nupgrade = { tags = ['next'] }")
	calls := logGoCommands(t)
	command(t, cli.ExitViolation, "--cluster . run calm --save a.seed", "chdir /nowhere")
	if !strings.Contains(calls(), "next") {
		t.Fatal("the log of go commands does not show the build of the upgrade")
	}
	for line, code := range map[string]int{
		"replay a.seed": cli.ExitViolation, "explain a.seed": cli.ExitPass, "view a.seed --out a.html": cli.ExitPass,
		"export a.seed --record --out a.record": cli.ExitPass, "export a.seed --folder a": cli.ExitPass,
	} {
		command(t, code, line)
		if strings.Contains(calls(), "next") {
			t.Errorf("%s builds the upgrade", line)
		}
	}
}

func TestARecordNamesTheBuildThatMadeIt(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	command(t, cli.ExitPass, "--cluster . run calm --save a.seed")
	command(t, cli.ExitPass, "export a.seed --record --out old.record")
	edit("sim/server/main.go", "check(folder.Sync())", "\ncheck(folder.Sync())")
	command(t, cli.ExitPass, "export a.seed --record --out new.record")
	before, after := must(recordfile.Read("old.record")), must(recordfile.Read("new.record"))
	if before.Digest != after.Digest || before.Build == after.Build {
		t.Errorf("want one digest and two builds; got %x of %s, and %x of %s", before.Digest, before.Build, after.Digest, after.Build)
	}
}

// logGoCommands returns a function that returns the arguments of the go commands since its last call.
func logGoCommands(t *testing.T) func() string {
	folder := t.TempDir()
	log := filepath.Join(folder, "log")
	script := fmt.Sprintf("#!/bin/sh\necho \"$@\" >>'%s'\nexec '%s' \"$@\"\n", log, must(exec.LookPath("go")))
	must(0, os.WriteFile(filepath.Join(folder, "go"), []byte(script), 0o755))
	t.Setenv("PATH", folder+":"+os.Getenv("PATH"))
	return func() string {
		text, _ := os.ReadFile(log)
		os.Remove(log)
		return string(text)
	}
}
