package citest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// smallChecks replaces .ci/checks.sh. Each piece logs its name and seed, and then runs the script of its name, if the commit has one.
const smallChecks = `source .ci/stages.sh
last_release=$(git rev-list --max-parents=0 HEAD)
commit_checks=(quick) night_checks=(one)
pieces_of() { printf 'one/%s\n' a b c; }
stage_one() { echo "$1 $RAPID_SEED" >>"$LOG"; [ ! -e "$1" ] || source "./$1"; }
stage_quick() { :; }
`

// smallProject returns a repository with the real scripts and smallChecks.
func smallProject(t *testing.T) string {
	folder := t.TempDir()
	script := `git init -q && cp -r "$CI_FOLDER" . && printf %s "$CHECKS" >.ci/checks.sh && git add . && ` + commit
	if output, code := bash(folder, script, "CI_FOLDER="+filepath.Dir(stagesFile(t)), "CHECKS="+smallChecks); code != 0 {
		t.Fatal(output)
	}
	return folder
}

func TestNightsKeepTheirResultsAcrossCommits(t *testing.T) {
	testlevel.Costly(t, "makes many small nights")
	folder, state := smallProject(t), t.TempDir()
	const (
		night   = "exec .ci/nightly --time 1h"
		release = ".ci/prerelease night"
		save    = "; git add -A; " + commit + "; "
		// ages dates the results of a, b and c to the years 2003, 2001 and 2002.
		ages = `sed -i -E -e '/^one.a/s/ 2...-/ 2003-/' -e '/^one.b/s/ 2...-/ 2001-/' -e '/^one.c/s/ 2...-/ 2002-/' "$RAFTSIM_NIGHT/results.txt"; `
	)
	failedSeed := ""
	for _, step := range []struct {
		name, script, ran string
		code              int
		shows             string // a regular expression
	}{
		{name: "no night yet", script: release, shows: `results.txt does not exist.\s+3 of 3 pieces have not passed since the release \w+:\s+one/a one/b one/c`},
		{name: "a pass on the release itself", script: night + " one/c", ran: "c", shows: "3 of 3 pieces"},
		{name: "interrupted", script: "echo 'kill $NIGHT; sleep 600' >b" + save + "export NIGHT=$$; " + night, ran: "a b", code: 130},
		{name: "after it", script: release, shows: `2 of 3 pieces .*\s+one/b one/c`},
		{name: "a piece that never ran comes first", script: "echo 'touch left; false' >b" + save + night + " one/c one/b", ran: "b c", code: 1},
		{name: "its files are kept", script: `tar tzf "$RAFTSIM_NIGHT/logs/one-b.tar.gz"`, shows: "^left\n$"},
		{
			name:   "a pass on another branch leaves the failure",
			script: "git checkout -q HEAD~2; .ci/nightly --time 1s one/b; code=$?; git checkout -q -; exit $code", ran: "b", code: 1, shows: "passed, but the failure",
		},
		{
			name:   "a pass before a commit without a branch leaves it too",
			script: `git clone -q . "$LOG.clone"; cd "$LOG.clone"; branch=$(git branch --show-current); git checkout -q HEAD~2; git branch -qD "$branch"; .ci/nightly --time 1s one/b`,
			ran:    "b", code: 1, shows: "but the failure",
		},
		{name: "a file from Windows", script: `sed -i -e '1d' -e '2s/^/\xef\xbb\xbf/' -e 's/$/\r/' "$RAFTSIM_NIGHT/results.txt"; .ci/nightly --status`, code: 1, shows: "--time 1s one/b"},
		{name: "a failure stops a release", script: "rm b" + save + release, code: 1, shows: `FAILED on \w+: one/b\s+its log: .*\s+to repeat it: +RAPID_SEED=\d+`},
		{name: "a piece that skips a check does not pass", script: "echo 'skip it because' >b" + save + night + " one/b", ran: "b", code: 1, shows: "SKIPPED it"},
		{name: "changes without a commit are not tested", script: "rm b; " + night + " one/b", ran: "b", code: 1},
		{name: "the failed piece comes first", script: "true" + save + ages + `sed -i s/2001-/2009-/ "$RAFTSIM_NIGHT/results.txt"; ` + night, ran: "b a c"},
		{name: "a broken commit does not end a night", script: ages + `echo "(cd '$PWD' && echo 'if' >>.ci/checks.sh && git add . && ` + commit + `)" >b` + save + night, ran: "b c a"},
		{name: "its revert", script: "git checkout -q HEAD~ .ci && rm b" + save},
		{name: "a shallow clone", script: `git clone -q --depth 3 "file://$PWD" "$LOG.clone"; cd "$LOG.clone"; sed -i 's/^last_release=.*/last_release=0123456789ab/' .ci/checks.sh; .ci/nightly --status`, shows: "0 of 3"},
		{name: "all have passed", script: release, shows: "(?s)0 of 3 pieces.*have not passed on this commit: run quick"},
		{name: "the time ends a night", script: "echo 'sleep 1' >b" + save + ages + ".ci/nightly --time 1s", ran: "b"},
		{
			name:   "each piece gets the newest commit",
			script: `echo "(cd '$PWD' && echo false >a && git add a && ` + commit + `)" >c` + save + night, ran: "c a b", code: 1, shows: `FAILED on \w+: one/a`,
		},
		{name: "a corrupt line", script: `sed -i 's/ failed / faild /' "$RAFTSIM_NIGHT/results.txt"; ` + release, code: 1, shows: `results.txt:1: a piece must have`},
		{name: "a night keeps that line", script: night, code: 2, shows: `results.txt:1: a piece must have`},
		{name: "a folder of the user", script: `mkdir -p "$LOG.night/worktree"; RAFTSIM_NIGHT=$LOG.night ` + night, code: 2, shows: "the night has not made"},
		{name: "help", script: ".ci/nightly --help; .ci/prerelease -h", shows: `(?s)^Makes the long.*--status.*Checks a commit`},
		{name: "no time", script: ".ci/nightly --time 8", code: 2, shows: "such as 90m"},
	} {
		log := filepath.Join(t.TempDir(), "log")
		output, code := bash(folder, step.script, "RAFTSIM_NIGHT="+state, "LOG="+log)
		text, _ := os.ReadFile(log) // it is missing if no piece ran
		var ran []string
		for line := range strings.Lines(string(text)) {
			piece, seed, _ := strings.Cut(strings.TrimSpace(line), " ")
			ran = append(ran, piece)
			if piece == "b" && failedSeed != "" && seed != failedSeed {
				t.Errorf("%s: the failed piece has the seed %s, want %s", step.name, seed, failedSeed)
			}
		}
		if code != step.code || !slices.Equal(ran, strings.Fields(step.ran)) || !regexp.MustCompile(step.shows).MatchString(output) {
			t.Fatalf("%s: exit code %d after %q, want %d after %q, and %q:\n%s", step.name, code, ran, step.code, step.ran, step.shows, output)
		}
		results, _ := os.ReadFile(filepath.Join(state, "results.txt")) // it is missing before the first night
		failedSeed = ""
		if match := regexp.MustCompile(`one/b failed \w+ (\d+)`).FindSubmatch(results); match != nil {
			failedSeed = string(match[1])
		}
	}
}

func TestSmallFormGoesOnAndIsNoPassOfTheNight(t *testing.T) {
	testlevel.Costly(t, "makes several small nights")
	folder, state := smallProject(t), t.TempDir()
	const (
		once = "exec .ci/nightly --once"
		// prepare lets the piece a print its level, and b run the command in $SECOND.
		prepare = `echo 'echo level $RAFTSIM_NIGHTLY' >a; echo 'eval "${SECOND:-}"' >b; git add -A; ` + commit + "; "
	)
	for _, step := range []struct {
		name, script, ran string
		code              int
		shows             string // a regular expression
	}{
		{name: "interrupted", script: prepare + "SECOND='kill $$' " + once, ran: "a b", code: 1, shows: `(?s)level once.*To repeat: \S*.ci/nightly --once one/b one/c`},
		{name: "it goes on", script: `sed -i 's/.*/9 5 2/' .git/raftsim-passed/*/once-*/one-a; ` + once, ran: "b c", shows: `9s +7s +one/a +passed earlier`},
		{name: "all have passed", script: once, shows: "PASSED"},
		{name: "the night knows nothing of it", script: ".ci/nightly --status", shows: `No night has run here.*\s+3 of 3 pieces`},
		{name: "changes without a commit", script: "touch new; " + once, code: 2, shows: "without changes"},
		{name: "a named piece runs again, also with changes", script: once + " one/c", ran: "c"},
		{name: "an unknown name", script: once + " two", code: 2, shows: `"two" must be a piece`},
	} {
		log := filepath.Join(t.TempDir(), "log")
		output, code := bash(folder, step.script, "RAFTSIM_NIGHT="+state, "LOG="+log, "RAPID_SEED=")
		ran, _ := os.ReadFile(log) // it is missing if no piece ran
		hasRun := slices.Equal(strings.Fields(string(ran)), strings.Fields(step.ran))
		if code != step.code || !hasRun || !regexp.MustCompile(step.shows).MatchString(output) {
			t.Fatalf("%s: exit code %d after %q, want %d after %q, and %q:\n%s", step.name, code, ran, step.code, step.ran, step.shows, output)
		}
	}
}
