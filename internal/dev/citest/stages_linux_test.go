// Package citest tests the scripts in .ci.
package citest

import (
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

// fakeGo stands for the go command. Its test binary has three tests. Each logs its name, and the one in $FAILS fails.
const fakeGo = `go() {
	[ "$1" = test ] || return 0
	printf '%s\n' '#!/bin/sh' '[ "$1" != -test.list ] || { printf "TestA\nTestB\nTestC\n"; exit; }' \
		'name=$(echo "${3#*=}" | tr -d ^$); echo "$name" >>"$LOG"; [ "$name" != "$FAILS" ]' >"$5"
	chmod +x "$5"
}
`

func TestALongStageGoesOnWithItsOtherTests(t *testing.T) {
	stages := stagesFile(t)
	const script = `set -euo pipefail; source "$STAGES"; test_limit=1m; stages=(first long)
		stage_first() { [ "$FAILS" != TestA ] || skip it because; }
		stage_long() { [ "$FAILS" != skip ] || skip it because; in_processes . TestC; }
		remember_passes test; run_stages`
	folder := t.TempDir()
	for _, step := range []struct {
		name, before, fails, ran string
		code                     int
	}{
		{name: "failing", before: "git init -q; " + commit, fails: "TestB", ran: "TestA TestB", code: 1},
		{name: "still failing", fails: "TestB", ran: "TestB", code: 1},
		{name: "passing", ran: "TestB"},
		{name: "next commit, with a skipped check", before: commit, fails: "skip", ran: "TestA TestB", code: 3},
		{name: "without it", ran: "TestA TestB"},
		{name: "next commit, with a skipped check in an earlier stage", before: commit, fails: "TestA", ran: "TestA TestB", code: 1},
		{name: "after that", ran: "TestA"},
	} {
		log := filepath.Join(t.TempDir(), "log")
		shell := exec.Command("bash", "-c", step.before+"\n"+fakeGo+script)
		shell.Dir = folder
		shell.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_GLOBAL=/dev/null", "STAGES=" + stages, "LOG=" + log, "FAILS=" + step.fails}
		output, _ := shell.CombinedOutput()
		names, _ := os.ReadFile(log)
		ran := strings.Join(slices.Sorted(strings.FieldsSeq(string(names))), " ")
		if code := shell.ProcessState.ExitCode(); code != step.code || ran != step.ran {
			t.Fatalf("%s: exit code %d after %q, want %d after %q:\n%s", step.name, code, ran, step.code, step.ran, output)
		}
	}
}
