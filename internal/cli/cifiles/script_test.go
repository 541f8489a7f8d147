//go:build unix

package cifiles

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// shell runs commands beside the script, and returns their output. Among them, "pack TEXT" writes a bundle whose
// program runs that text.
func shell(t *testing.T, commands string) string {
	t.Helper()
	root := repository(t, "go.mod", "module shop\n")
	if _, err := Engines()[0].Write(root, shopJob()); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", `mkdir bin simrun-ci
		program() { printf '#!/bin/sh\n%s\n' "$2" >bin/$1; chmod +x bin/$1; }
		pack() { program simrun "$1"; tar -czf simrun-ci/bundle.tar.gz -C bin simrun; }
		step() { sh ci/simrun.sh "$@"; echo "$1: $?"; }
		`+commands)
	cmd.Dir, cmd.Env = root, []string{"PATH=" + filepath.Join(root, "bin") + ":" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

func TestNightKeepsItsBundle(t *testing.T) {
	out := shell(t, `pack 'echo old $2 $(cat $2/../known.toml)'; echo first >known.toml; step pin a
		pack 'echo new $2'; echo second >known.toml; step shard a 1 1; step shard b 1 1`)
	contains(t, out, "old simrun-ci/bundles/a/files first\n", "keeps its first bundle", "new simrun-ci/bundles/b/files\n")
}

func TestNewBuildCannotStartUnderAnOldName(t *testing.T) {
	out := shell(t, `pack old; step pin a; step pin a; pack new; step pin a; rm simrun-ci/bundle.tar.gz; step pin a`)
	contains(t, out, "pin: 0\npin: 0\n", "the name a is taken", "pin: 2\npin: 0\n")
}

func TestNewNightNeedsABuildOfItsCommit(t *testing.T) {
	out := shell(t, `eval "$(grep ^program= ci/simrun.sh)"
		program builder 'tar -czf simrun-ci/bundle.tar.gz -C bin git'; program go "cp $PWD/bin/builder $PWD/$program"
		program git 'echo one'; step build; step pin a
		program git 'echo two'; step pin a; step pin b; step build; step pin b
		program git 'echo three'; pack elsewhere; step pin c`)
	contains(t, out, "build: 0\npin: 0\npin: 0\nthe last build is not from", "pin: 2\nbuild: 0\npin: 0\npin: 0\n")
}

func TestGreenRaceReportIsNotTheLastLine(t *testing.T) {
	out := shell(t, `sed -i.old 's/^race_night_time=.*/race_night_time=1s/' ci/simrun.sh
		pack 'test $3 = --race && echo green'; step pin a; step watch a; step report a`)
	contains(t, out, "is not green.\nwatch: 1\n", "is not green.\nreport: 1\n")
}

func TestTrialNightHasItsOwnStore(t *testing.T) {
	out := shell(t, `pack 'echo "$@"; test $3 != report'; program rclone false
		export SIMRUN_DATA=real SIMRUN_REMOTE=s3:bucket; step try a; test ! -e real`)
	contains(t, out, "--shard 1/1 --time 2m", "report simrun-ci/try/store --night a", "try: 1\n")
}

func TestFailedBuildLeavesNoOlderBundle(t *testing.T) {
	contains(t, shell(t, `pack true; program go false; step build; step shard a 1 1`), "build: 1\n", "has no bundle", "shard: 2\n")
}

func TestShardPassesSIGTERMOn(t *testing.T) {
	out := shell(t, `pack 'trap "echo saved; exit 130" TERM; kill $PPID; for i in $(seq 100); do sleep 0.1; done'
		step shard a 1 1; test ! -e simrun-ci/shards/a/1.ended`)
	contains(t, out, "saved\nshard: 143\n")
}

func TestFailedUploadIsNoVerdict(t *testing.T) {
	out := shell(t, `pack 'touch $5/shard-1.dat'; program rclone 'test "$2" != --no-traverse'
		export SIMRUN_REMOTE=s3:bucket; step shard a 1 1; test ! -e simrun-ci/shards/a/1.ended`)
	contains(t, out, "shard: 75\n")
}

func TestLoginReachesOnlyGit(t *testing.T) {
	out := shell(t, `program go 'git ls-remote --get-url https://git.example.test/a | tr a-z A-Z'
		export SIMRUN_GIT_LOGIN=https://me:sesame@git.example.test; step program; ! grep -r sesame .`)
	contains(t, out, "HTTPS://ME:SESAME@GIT.EXAMPLE.TEST/A\n")
	if strings.Contains(out, "sesame") {
		t.Errorf("the script prints the secret:\n%s", out)
	}
}

// builds lets the step build make a program that runs a text.
func builds(text string) string {
	return `program built 'case $1 in bundle) tar -czf $3 -C bin simrun ;; esac; ` + text + `'; cp bin/built bin/simrun
		program go 'echo "$GOTOOLCHAIN" >toolchain; cp bin/built simrun-ci/simrun'
		`
}

func TestJobsReplaySeedFiles(t *testing.T) {
	out := shell(t, builds(`test $1 != replay || { echo "$@"; exit 1; }`)+`step build; step change a
		mkdir -p testdata/seeds kept vendor/testdata; touch 'testdata/seeds/a b.seed' kept/c.seed vendor/testdata/d.seed untracked.seed
		rm .git/HEAD; git init -q; git add kept; step change b; step build; step try a; rm simrun-ci/simrun; step report a; step change c`)
	contains(t, out, "change: 0\n", " ./kept/c.seed", "/testdata/seeds/a b.seed\n", "change: 1\nbuild: 0\n", "try: 1\n", "report: 1\n")
	if strings.Contains(out, "d.seed") || !strings.HasSuffix(out, "change: 1\n") {
		t.Error(out)
	}
}

func TestChangeSaysThatNoJobGoesOnWithItsSearch(t *testing.T) {
	const advice = "no later job goes on with its search"
	reports := func(text string) string {
		return builds(`test $1 = report || exit 0; test $6 != json || echo "`+text+`" >$8; exit 3`) + "step build; step change a"
	}
	contains(t, shell(t, reports(`  \"search_unfinished\": true,`)), advice, "change: 3\n")
	if out := shell(t, reports("{}")); strings.Contains(out, advice) {
		t.Error(out)
	}
}

func TestModulesChooseTheirGo(t *testing.T) {
	contains(t, shell(t, builds("true")+`export GOTOOLCHAIN=local; step build; cat toolchain`), "build: 0\nauto\n")
}

func TestFailedStepLeavesNoOlderReport(t *testing.T) {
	shell(t, `program go false; for name in build 'report a'; do mkdir simrun-ci/report; step $name; test ! -e simrun-ci/report || exit; done`)
}
