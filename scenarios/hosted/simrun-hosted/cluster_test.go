package main

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/servers/native"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted"
)

var rewrite = flag.Bool("rewrite", false, "copy the module simclient into the folder start")

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestCopyOfSimclient(t *testing.T) {
	var want []string
	for _, name := range must(filepath.Glob("../simclient/*.*")) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		copied, content := filepath.Join("start", "sim", "simclient", filepath.Base(name)+".txt"), must(os.ReadFile(name))
		if want = append(want, copied); *rewrite {
			must(0, os.WriteFile(copied, content, 0o644))
		} else if has, _ := os.ReadFile(copied); string(has) != string(content) {
			t.Errorf("%s differs from %s: run this test with -rewrite", copied, name)
		}
	}
	if got := must(filepath.Glob("start/sim/simclient/*")); !slices.Equal(got, want) {
		t.Errorf("the copy has %v, want %v", got, want)
	}
}

// command runs simrun-hosted, which must end with this exit code and write these parts.
func command(t *testing.T, code int, line string, parts ...string) string {
	t.Helper()
	var out strings.Builder
	got := run(strings.Fields(line), &out, &out)
	for _, part := range append(parts, "") {
		if got != code || !strings.Contains(out.String(), part) {
			t.Fatalf("%s: exit code %d, want %d and %q\n%s", line, got, code, part, &out)
		}
	}
	return out.String()
}

func edit(name, old, with string) {
	must(0, os.WriteFile(name, []byte(strings.Replace(string(must(os.ReadFile(name))), old, with, 1)), 0o644))
}

func TestCommandsWithoutRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // so a build would fail
	command(t, cli.ExitUsage, "--cluster nowhere list", "nowhere", "init cluster")
	command(t, cli.ExitUsage, "--server-arg=-x list", "needs a cluster.toml")
	command(t, cli.ExitPass, "init cluster", "campaign mixed")
	command(t, cli.ExitUsage, "init cluster", "cluster.toml exists")
	command(t, cli.ExitPass, "list rules", "server-not-ready")
	command(t, cli.ExitPass, "--program . list rules", "two-leaders-in-term")
	command(t, cli.ExitUsage, "--program . --cluster . list", "not both")
	command(t, cli.ExitUsage, "list --server-arg=${nmae}", "--server-arg: ${nmae} is unknown")
	command(t, cli.ExitUsage, "list --cluster", "--cluster: name a cluster.toml")
	edit("cluster.toml", "count = 1", "count = many")
	command(t, cli.ExitPass, "--help", "init cluster")
	if out := command(t, cli.ExitUsage, "campaign mixed", "cluster.toml:9: "); strings.Count(out, "\n") != 1 {
		t.Errorf("more than one line: %s", out)
	}
}

// The start passes. Its hints keep the flags of the command.
func TestStartRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster mine", "--cluster mine")
	if err := native.Supported(); err != nil {
		command(t, cli.ExitUsage, "--cluster mine run calm", err.Error())
		return
	}
	command(t, cli.ExitPass, "--cluster mine campaign mixed --seeds 1-3 --workers 1")
	command(t, cli.ExitViolation, "--cluster mine --server-arg=-data=/nowhere run calm", "chdir /nowhere", "simrun-hosted --cluster mine", "--server-arg=-data=/nowhere")
}

// A Go test gets the same scenarios as the command.
func TestClusterScenarios(t *testing.T) {
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	all, err := hosted.ClusterScenarios(t.Context(), ".")
	if unsupported := native.Supported(); unsupported != nil && err != nil {
		return
	}
	cat := must(scenarios.NewCatalogue(must(all, err)...))
	res := must(scenarios.NewRunner(cat).Run(must(cat.Case("calm", 2)), scenarios.RunOptions{}))
	command(t, cli.ExitPass, "run calm --seed 2", scenarios.FormatDigest(res.Digest))
}

// A fault that is permitted alone strikes in many runs. The report names a permitted fault that never struck.
func TestFewPermittedFaults(t *testing.T) {
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	if err := native.Supported(); err != nil {
		command(t, cli.ExitUsage, "run calm", err.Error())
		return
	}
	edit("cluster.toml", `except = ["rot"]`, "window = '2s'\nsurvives = ['failed-sync', 'upgrade']") // it has no second build
	campaign := func(flags string) (report cli.Report) {
		out := command(t, cli.ExitPass, "campaign mixed --seeds 1-20 --workers 1 --format json --quiet"+flags)
		must(0, json.Unmarshal([]byte(out[strings.Index(out, "{\n"):]), &report))
		return report
	}
	if r := campaign(""); r.Counts["syncs_failed"] < 5 || r.Campaign.NeverFired != nil {
		t.Errorf("%d syncs failed, and these faults never struck: %v", r.Counts["syncs_failed"], r.Campaign.NeverFired)
	}
	if idle := campaign(" --set disk.fails=1/1000000").Campaign.NeverFired; !slices.Equal(idle, []string{"sync-fails"}) {
		t.Errorf("these faults never struck: %v", idle)
	}
}
