package main

import (
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// The jobs get the arguments that select the subject.
func TestInitCI(t *testing.T) {
	t.Setenv("PATH", "") // so a build would fail
	for arguments, want := range map[string]string{
		"":                  `{ exec env "$program" "$@"; }`,
		"--program sim/src": `{ exec env "$program" --program sim/src "$@"; }`,
	} {
		t.Chdir(t.TempDir())
		must(0, os.Mkdir(".git", 0o777))
		hostedCommand(t, cli.ExitUsage, "init", "the word ci")
		hostedCommand(t, cli.ExitUsage, "init ci github", "has no Go files")
		must(0, os.MkdirAll("sim/src", 0o777))
		must(0, os.WriteFile("sim/src/main.go", nil, 0o666))
		must(0, os.WriteFile("main.go", nil, 0o666))
		hostedCommand(t, cli.ExitUsage, arguments+" init ci github", "add --source URL")
		hostedCommand(t, cli.ExitPass, arguments+" init ci github --source https://git.example.com/raftsim.git", "wrote ci/simrun.sh")
		const scenarios = "scenarios='' "
		if script := string(must(os.ReadFile("ci/simrun.sh"))); !strings.Contains(script, want) || !strings.Contains(script, scenarios) {
			t.Errorf("%s: want %s and %s in:\n%s", arguments, want, scenarios, script)
		}
	}
}
