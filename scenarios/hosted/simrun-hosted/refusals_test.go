package main

import (
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/scenarios"
)

// refused runs a command that must end with one line.
func refused(t *testing.T, line string, parts ...string) {
	t.Helper()
	if out := hostedCommand(t, cli.ExitUsage, line, parts...); strings.Count(out, "\n") != 1 {
		t.Errorf("%s: more than one line: %s", line, out)
	}
}

func TestSeedFileOfAnotherEngine(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // so a build would fail
	builtin := must(scenarios.NewCatalogue(scenarios.Builtin()...))
	commands := map[string]string{"native": "simrun --cluster cluster.toml", "hosted": "simrun-hosted --program FOLDER", "kv": "simrun without --cluster"}
	for application, right := range commands {
		text := "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'calm'\n[workload]\napplication = '" + application + "'\n-- overrides --\n"
		must(0, os.WriteFile("a.seed", []byte(text), 0o644))
		for _, tool := range []string{"replay", "shrink", "explain", "likelihood", "view"} {
			if application != "hosted" {
				refused(t, tool+" a.seed", "a.seed:7: the file is for ", ": use "+right+"\n")
			}
		}
		var out strings.Builder
		if application != "kv" && (cli.Main(builtin, []string{"replay", "a.seed"}, &out, &out) != cli.ExitUsage || !strings.HasSuffix(out.String(), ": use "+right+"\n")) {
			t.Errorf("simrun says: %s", &out)
		}
	}
}

// A script for real servers must not test the working directory as WebAssembly.
func TestRealServersAreRefused(t *testing.T) {
	enterModule(t, map[string]string{"cluster.toml": "version = 1\n"})
	t.Setenv("PATH", "") // so a build would fail
	refused(t, "campaign mixed", "use simrun --cluster .", "--program FOLDER")
	refused(t, "--cluster . campaign mixed", "unknown flag: --cluster")
	refused(t, "test --native", "unknown flag: --native")
	refused(t, "test -json", "unknown flag: --json")
	refused(t, "--program . bundle -o b.tar.gz", "use simrun")
	refused(t, "--program . powerloss", "only the built-in Raft")
	hostedCommand(t, cli.ExitPass, "--program . list rules", "two-leaders-in-term")
}
