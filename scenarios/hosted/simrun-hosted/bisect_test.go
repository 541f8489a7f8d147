package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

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
