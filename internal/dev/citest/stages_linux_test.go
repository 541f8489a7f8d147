// Package citest tests the scripts in .ci.
package citest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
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

const commit = "git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m next"

// stagesFile returns the path of .ci/stages.sh. It skips the test without git.
func stagesFile(t *testing.T) string {
	if _, err := exec.LookPath("git"); err != nil {
		testlevel.Lacks(t, err.Error())
	}
	stages, err := filepath.Abs("../../../.ci/stages.sh")
	if err != nil {
		t.Fatal(err)
	}
	return stages
}

func TestChecksGoOnAfterAnInterruption(t *testing.T) {
	stages := stagesFile(t)
	binary, err := os.Executable() // without git in its PATH, it skips this test
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	for _, step := range []struct {
		name, before, second, ran string
		code                      int
	}{
		{name: "no commit", before: "git init -q", code: 2},
		{name: "interrupted", before: commit, second: "kill $$", ran: "first second", code: 1},
		{name: "failing", second: "false", ran: "second third", code: 1},
		{name: "skipping", second: "skip it because", ran: "second", code: 3},
		{name: "a test skips", second: "PATH= '" + binary + "' -test.run TestChecksGoOn", ran: "second", code: 3},
		{name: "edited meanwhile", second: "touch new", ran: "second", code: 1},
		{name: "edited before", code: 2},
		{name: "passing", before: "rm new", ran: "second"},
		{name: "passed"},
		{name: "next commit", before: commit, ran: "first second third"},
	} {
		output, code := bash(folder, step.before+"\n"+script, "STAGES="+stages, "SECOND="+step.second)
		var ran []string
		for line := range strings.Lines(output) {
			if name, ok := strings.CutPrefix(strings.TrimSpace(line), "ran "); ok {
				ran = append(ran, name)
			}
		}
		if code != step.code || strings.Join(ran, " ") != step.ran {
			t.Fatalf("%s: exit code %d, want %d after the stages %q:\n%s", step.name, code, step.code, step.ran, output)
		}
	}
}

// Each of the first two stages waits for the other, so they pass only side by side.
func TestStagesRunSideBySide(t *testing.T) {
	const script = `set -euo pipefail; source "$STAGES"; stages=(a b c d); at_once=2
		meet() { touch "$1"; timeout 60 sh -c "until [ -e $2 ]; do sleep 0.01; done"; }
		stage_a() { meet a b; skip it because; }
		stage_b() { meet b a; }
		stage_c() { [ -e c ] || { touch c; false; }; true; }
		stage_d() { eval "$LAST"; }
		run_stages a b c c d`
	for last, want := range map[string][]string{
		"true":               {"a skipped a check", "b passed", "c FAILED with exit code 1", "d passed", "To repeat: bash c |"},
		"kill $$; sleep 600": {"d FAILED: ended by a signal"},
	} {
		output, code := bash(t.TempDir(), script, "STAGES="+stagesFile(t), "LAST="+last)
		words := strings.Join(strings.Fields(output), " ") + " |"
		for _, part := range want {
			if code != 1 || !strings.Contains(words, part) {
				t.Errorf("exit code %d, want 1 and %q:\n%s", code, part, output)
			}
		}
	}
}

// The second stage needs the end of the first, and the third needs the end of the second.
func TestAStageCanRunAlone(t *testing.T) {
	const script = `set -euo pipefail; source "$STAGES"; stages=(a b c); at_once=2; alone=(b)
		stage_a() { sleep 0.2; touch a; }
		stage_b() { [ -e a ]; sleep 0.2; touch b; }
		stage_c() { [ -e b ]; }
		run_stages`
	if output, code := bash(t.TempDir(), script, "STAGES="+stagesFile(t)); code != 0 {
		t.Errorf("exit code %d, want 0:\n%s", code, output)
	}
}

// A test that has asked for the level must run again with RAFTSIM_FULL=1, and no other test.
func TestOnlyTestsThatWereLeftOutRunAgain(t *testing.T) {
	if os.Getenv("AS_SAMPLE") != "" {
		t.Run("subtest", func(t *testing.T) { testlevel.Costly(t, "is a sample") })
		return
	}
	list := filepath.Join(t.TempDir(), "list")
	for level, want := range map[string]string{"0": t.Name() + "\n", "1": ""} {
		script := fmt.Sprintf(`: >"$RAFTSIM_LEFT_OUT"; %q -test.run '^%s$' >/dev/null; cat "$RAFTSIM_LEFT_OUT"`, os.Args[0], t.Name())
		if got, _ := bash(".", script, "AS_SAMPLE=1", "RAFTSIM_LEFT_OUT="+list, "RAFTSIM_FULL="+level); got != want {
			t.Errorf("with RAFTSIM_FULL=%s the list has %q, want %q", level, got, want)
		}
	}
}

// bash runs a script in a folder. It gets these variables, and none that selects a level or a repository.
func bash(folder, script string, variables ...string) (output string, code int) {
	shell := exec.Command("bash", "-c", script)
	shell.Dir = folder
	shell.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "RAFTSIM_") || strings.HasPrefix(v, "GIT_") })
	shell.Env = append(append(shell.Env, "GIT_CONFIG_GLOBAL=/dev/null"), variables...)
	text, _ := shell.CombinedOutput() // after a failed start, the code is -1
	return string(text), shell.ProcessState.ExitCode()
}
