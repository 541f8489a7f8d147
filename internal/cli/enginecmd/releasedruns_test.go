//go:build linux && amd64

package enginecmd

// These cases are from amd64, and some are of runtime 1, which only amd64 has.

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestReleasedCasesReplay(t *testing.T) {
	buildsServers(t)
	enterReleased(t)
	simrun(t, cli.ExitViolation, "replay lost.seed --search 0", "lost.seed: reproduced", "a write was lost after a power loss")
	simrun(t, cli.ExitViolation, "--cluster . --faults power campaign calm --seeds 1 --store store --night 2026-12-28 --format json", `"outcome": "reproduced"`)
	simrun(t, cli.ExitViolation, "report store", "Night 2026-12-28", "1 seen before", "tested: the servers of cluster.toml with --faults power")

	// An edit of the file lets the ended campaign run again.
	const calm = "--cluster . --faults power campaign calm --seeds 1 --store store --night 2026-12-28"
	simrun(t, cli.ExitViolation, calm, "has ended before")
	edit("cluster.toml", "# always", "always")
	if out := simrun(t, cli.ExitViolation, calm); strings.Contains(out, "has ended before") {
		t.Error(out)
	}
}

// Commit 42a42530 gave one name to three exits, and none to an assertion in Russian.
func TestReleasedIdentitiesLeadToTheNewOnes(t *testing.T) {
	buildsServers(t)
	released := must(filepath.Abs("testdata/42a42530-exits"))
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	must(0, os.Remove("cluster.toml"))
	must(0, os.CopyFS(".", os.DirFS(released)))
	must(0, os.Rename("fail.go.txt", "sim/server/fail.go"))
	const log, snapshot = "CRASH/program-ended: exit code 1: cannot go on: no log", "CRASH/program-ended: exit code 1: cannot go on: no snapshot"
	const campaign = "--cluster . campaign calm --workers 1 --shrink 0 "
	simrun(t, cli.ExitViolation, "replay old.seed --search 0", "old.seed: reproduced")

	// The old entry of the exits cannot be translated, and would hide each new one.
	simrun(t, cli.ExitViolation, campaign+"--seeds 1-8 --store store --night 2026-12-28 --known known.toml -v", "known.toml:1 has a name of an older release", log, snapshot)

	var report struct {
		Store struct {
			Findings []struct{ Identity, State string }
		}
	}
	must(0, json.Unmarshal([]byte(simrun(t, cli.ExitViolation, "report store --format json")), &report))
	var got []string
	for _, f := range report.Store.Findings {
		got = append(got, f.State+" "+f.Identity)
	}
	// The stored case shows which exit the old night had.
	want := []string{"new " + log, "new CRASH/program-ended: exit code 1: cannot go on: no журнал", "known " + snapshot, "known CRASH/assertion-without-name: журнал цел"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	// A seed file notices any change of cluster.toml.
	simrun(t, cli.ExitViolation, "--cluster . run calm --seed 1 --save new.seed")
	simrun(t, cli.ExitViolation, "replay new.seed --format json", `"outcome": "reproduced"`)
	edit("cluster.toml", "get = 1", "get = 2")
	simrun(t, cli.ExitViolation, "replay new.seed --format json", `"other_build": true`)

	// An entry with a new name covers only that finding, also in one run.
	must(0, os.WriteFile("known.toml", []byte("[[known]]\nreason = 'x'\nfinding = '"+log+"'"), 0o644))
	simrun(t, cli.ExitPass, campaign+"--seeds 1 --setting missing=log --known known.toml")
	simrun(t, cli.ExitViolation, campaign+"--seeds 1 --setting missing=snapshot --known known.toml", snapshot)
	simrun(t, cli.ExitViolation, campaign+"--seeds 1 --setting missing=журнал --store other", "also in these runs: CRASH/program-ended: exit code 1: cannot go on: no журнал (1, first seed 1)")
	simrun(t, cli.ExitViolation, "report other", "Other violations of the failing runs", "no журнал, in 1 run")
}

// Commit a7cda2a8 has written these files, with run.behaviour 4. Their server is that of enterReleased.
func TestReleasedFilesOfEachSystemKeepTheirResults(t *testing.T) {
	buildsServers(t)
	enterFilesOf(t, "a7cda2a8")
	const lost, count = "LIN/not-linearizable: a write was lost after a power loss", `TestCount: t.Error("the count is wrong")`
	simrun(t, cli.ExitViolation, "replay core.seed", "core.seed: reproduced", "DUR/vote-not-on-disk", "this is the same run")
	simrun(t, cli.ExitViolation, "replay lost.seed --search 0", "lost.seed: reproduced", lost)
	simrun(t, cli.ExitViolation, "replay test.seed --search 0", "test.seed: reproduced", count) // its digest holds only for the build that wrote it
	simrun(t, cli.ExitPass, "explain test.record", "the count is wrong", "a new goroutine waits 9.39ms")
	simrun(t, cli.ExitPass, "test . --runs 100 --workers 1 --shrink 0 --known known.toml", "known, not counted: TEST/failed: "+count)

	const night = "--cluster . --faults power campaign calm --seeds 1 --shrink 0 --format json --store store --night "
	simrun(t, cli.ExitViolation, "report store", "Night 2027-01-03", "1 new finding", lost)
	simrun(t, cli.ExitViolation, night+"2027-01-04", `"outcome": "reproduced"`)
	simrun(t, cli.ExitViolation, "report store", "Night 2027-01-04", "1 seen before")
	simrun(t, cli.ExitPass, night+"2027-01-05 --known known.toml", `"outcome": "reproduced"`)
}

// An older release gave the failures of one test fewer names. Such a guess neither reproduces a bug, nor lets a known entry show a fix.
func TestAnotherFailureOfAnOldTestIsNeitherItsBugNorAFix(t *testing.T) {
	buildsServers(t)
	enterFilesOf(t, "a7cda2a8")
	test := must(filepath.Glob("*_test.go"))[0]
	edit(test, `t.Error("the count is wrong")`, `t.Error("the log is empty")`)
	must(0, os.WriteFile("known.toml", []byte("[[known]]\nreason = 'x'\nrule = 'TEST/failed'"), 0o644))
	for _, line := range []string{"replay test.seed --search 8", "replay test.seed --search 8 --known known.toml"} {
		simrun(t, cli.ExitViolation, line, "test.seed: the same rule, but another finding", "this can be the same bug")
	}
}

// These releases have written the same kinds of files, with run.behaviour 9 and 10. Their server is that of enterReleased.
// They have no sample of a bundle, because a bundle contains the simrun that reads it.
func TestFilesOfTheLastReleasesKeepTheirFindings(t *testing.T) {
	buildsServers(t)
	for release, night := range map[string]string{"6f751d4e": "2027-01-05", "2ea5a254": "2027-01-09"} {
		t.Run(release, func(t *testing.T) { replayFilesOf(t, release, night) })
	}
}

func replayFilesOf(t *testing.T, release, storedNight string) {
	enterFilesOf(t, release)
	const unsynced = "DUR/missing-sync: the write in main.put, called by main.serve"
	simrun(t, cli.ExitViolation, "replay core.seed", "core.seed: reproduced", "this is the same run")
	simrun(t, cli.ExitViolation, "replay random.seed --search 0", "random.seed: reproduced", "LIN/not-linearizable")
	simrun(t, cli.ExitViolation, "replay small.seed --search 0", "small.seed: reproduced", "a write was lost after a power loss")
	simrun(t, cli.ExitPass, "--cluster . --faults power campaign mixed --seeds 7 --shrink 0 --known known.toml", "known, not counted: "+unsynced)

	// The test skips without GREETING. The file has the value of that variable.
	simrun(t, cli.ExitViolation, "replay test.seed --search 0", "test.seed: reproduced", "the count is wrong")
	simrun(t, cli.ExitPass, "explain test.record", "the count is wrong")

	const night = "--cluster . --faults power campaign calm --seeds 1 --shrink 0 --format json --store store --night "
	simrun(t, cli.ExitViolation, "report store", "Night "+storedNight, "1 new finding", unsynced)
	simrun(t, cli.ExitViolation, night+"2027-01-10", `"outcome": "reproduced"`)
	simrun(t, cli.ExitViolation, "report store", "Night 2027-01-10", "1 seen before")
}

// Each case is from a campaign that its release passed with that known list.
func TestReleasedKnownListsStayGreen(t *testing.T) {
	buildsServers(t)
	t.Chdir("testdata/greenlists")
	for _, release := range []string{"7ad81bb7", "57fe1b96", "a7cda2a8"} {
		for _, bug := range []string{"no-sync", "ignores-errors", "unsynced-header"} {
			replay := "replay " + release + "/" + bug + ".seed"
			simrun(t, cli.ExitViolation, replay)
			simrun(t, cli.ExitPass, replay+" --known "+bug+".toml")
		}
	}
}
