// Package citest tests the scripts in .ci.
package citest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// script has three stages. The second one runs the command in $SECOND.
const script = `set -euo pipefail
source "$STAGES"
stages=(first second third)
stage_first() { echo "ran first"; }
stage_second() { echo "ran second"; eval "${SECOND:-}"; }
stage_third() { echo "ran third"; }
remember_passes test
run_stages
`

func TestChecksGoOnAfterAnInterruption(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	stages, err := filepath.Abs("../../../.ci/stages.sh")
	if err != nil {
		t.Fatal(err)
	}
	const commit = "git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m next"
	folder := t.TempDir()
	for _, step := range []struct {
		name, before, second, ran string
		code                      int
	}{
		{name: "no commit", before: "git init -q", code: 2},
		{name: "interrupted", before: commit, second: "kill $$", ran: "first second", code: 1},
		{name: "failing", second: "false", ran: "second third", code: 1},
		{name: "skipping", second: "skip it because", ran: "second", code: 3},
		{name: "edited meanwhile", second: "touch new", ran: "second", code: 1},
		{name: "edited before", code: 2},
		{name: "passing", before: "rm new", ran: "second"},
		{name: "passed"},
		{name: "next commit", before: commit, ran: "first second third"},
	} {
		shell := exec.Command("bash", "-c", step.before+"\n"+script)
		shell.Dir = folder
		shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "GIT_CONFIG_GLOBAL=/dev/null", "STAGES=" + stages, "SECOND=" + step.second}
		output, _ := shell.CombinedOutput()
		var ran []string
		for line := range strings.Lines(string(output)) {
			if name, ok := strings.CutPrefix(strings.TrimSpace(line), "ran "); ok {
				ran = append(ran, name)
			}
		}
		if code := shell.ProcessState.ExitCode(); code != step.code || strings.Join(ran, " ") != step.ran {
			t.Fatalf("%s: exit code %d, want %d after the stages %q:\n%s", step.name, code, step.code, step.ran, output)
		}
	}
}
