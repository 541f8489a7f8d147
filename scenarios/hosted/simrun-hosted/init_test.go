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
		"--server-arg=-x":   `{ exec env "$program" --server-arg=-x "$@"; }`,
		"--cluster other":   `{ exec env "$program" --cluster other "$@"; }`,
		"--program sim/src": `{ exec env "$program" --program sim/src "$@"; }`,
		"--program .":       `{ exec env "$program" --program . "$@"; }`,
	} {
		t.Chdir(t.TempDir())
		must(0, os.Mkdir(".git", 0o777))
		hostedCommand(t, cli.ExitUsage, "init", "the word ci", "the word cluster")
		hostedCommand(t, cli.ExitUsage, "init ci github", "has no Go files")
		hostedCommand(t, cli.ExitPass, "init cluster")
		hostedCommand(t, cli.ExitPass, "init cluster other")
		must(0, os.Mkdir("sim/src", 0o777))
		must(0, os.WriteFile("sim/src/main.go", nil, 0o666))
		must(0, os.WriteFile("main.go", nil, 0o666))
		hostedCommand(t, cli.ExitUsage, arguments+" init ci github", "add --source URL")
		hostedCommand(t, cli.ExitPass, arguments+" init ci github --source https://git.example.com/raftsim.git", "wrote ci/simrun.sh")
		scenarios := "scenarios=mixed "
		if strings.HasPrefix(arguments, "--program") {
			scenarios = "scenarios='' "
		}
		if script := string(must(os.ReadFile("ci/simrun.sh"))); !strings.Contains(script, want) || !strings.Contains(script, scenarios) {
			t.Errorf("%s: want %s and %s in:\n%s", arguments, want, scenarios, script)
		}
	}
}
