package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/engine/native"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted"
)

func TestCommandsWithoutRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // so a build would fail
	hostedCommand(t, cli.ExitUsage, "--cluster nowhere list", "nowhere", "init cluster")
	hostedCommand(t, cli.ExitUsage, "--server-arg=-x list", "needs a cluster.toml")
	hostedCommand(t, cli.ExitPass, "init cluster", "campaign mixed")
	hostedCommand(t, cli.ExitUsage, "init cluster", "cluster.toml exists")
	hostedCommand(t, cli.ExitPass, "list rules", "server-not-ready")
	hostedCommand(t, cli.ExitPass, "--program . list rules", "two-leaders-in-term")
	hostedCommand(t, cli.ExitUsage, "--program . --cluster . list", "not both")
	hostedCommand(t, cli.ExitUsage, "list --server-arg=${nmae}", "--server-arg: ${nmae} is unknown")
	hostedCommand(t, cli.ExitUsage, "list --cluster", "--cluster needs a value")
	hostedCommand(t, cli.ExitUsage, "--program . powerloss", "only the built-in Raft")
	edit("cluster.toml", "count = 1", "count = many")
	hostedCommand(t, cli.ExitPass, "--help", "init cluster")
	if out := hostedCommand(t, cli.ExitUsage, "campaign mixed", "cluster.toml:9: "); strings.Count(out, "\n") != 1 {
		t.Errorf("more than one line: %s", out)
	}
}

// A Go test gets the same scenarios as the command.
func TestClusterScenarios(t *testing.T) {
	t.Chdir(t.TempDir())
	hostedCommand(t, cli.ExitPass, "init cluster")
	all, err := hosted.ClusterScenariosWith(t.Context(), ".", []string{"--disk-model=ext4"}, "-cache=true")
	if unsupported := native.Supported(); unsupported != nil && err != nil {
		return
	}
	cat := must(scenarios.NewCatalogue(must(all, err)...))
	res := must(scenarios.NewRunner(cat).Run(must(cat.Case("calm", 2)), scenarios.RunOptions{}))
	hostedCommand(t, cli.ExitPass, "run calm --seed 2 --disk-model ext4 --server-arg -cache=true", scenarios.FormatDigest(res.Digest))
}

// bisect builds the WebAssembly program of each commit, and not that of the checkout.
func TestBisectBuildsTheProgram(t *testing.T) {
	const seed = "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'calm'\n[workload]\napplication = 'hosted'\n-- overrides --\n" +
		"-- expect --\nverdict = 'violation'\nsignature = 'LIVE/no-progress'\ndigest = '0000000000000001'\nsteps = 1\n"
	enterModule(t, map[string]string{"a.seed": seed, "node/main.go": "package main\n\nfun main() {}\n"})
	for _, name := range strings.Fields(string(must(exec.Command("git", "rev-parse", "--local-env-vars").Output()))) {
		t.Setenv(name, "")
		os.Unsetenv(name)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	const commit = "-c user.name=a -c user.email=a@example.com commit --allow-empty -m a"
	for _, line := range []string{"init", "add .", commit, commit} {
		must(exec.Command("git", strings.Fields(line)...).Output())
	}
	edit("node/main.go", "fun main", "func main")
	hostedCommand(t, cli.ExitUsage, "--program node bisect a.seed --good HEAD~1", "cannot be tried at HEAD", "syntax error")
}
