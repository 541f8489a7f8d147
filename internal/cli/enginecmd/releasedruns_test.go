//go:build linux && amd64

package enginecmd

// These cases are from amd64.

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/document"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/store"
)

func TestReleasedCasesReplay(t *testing.T) {
	buildsServers(t)
	enterReleased(t)
	must(0, os.CopyFS("untouched", os.DirFS("store")))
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

	// A store of runtime 1 cannot see that the source has changed with the runtime.
	addTheSync()
	simrun(t, cli.ExitPass, "--cluster . --faults power campaign mixed --seeds 7-26 --store untouched --night 2", "cannot tell 1")
	simrun(t, cli.ExitPass, "report untouched LIN", "other builds: 0 of the 13", "newer runtime in night 2", "cannot tell (before: not measured; now: 0 of 100 similar runs)")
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

// sameCluster has the releases whose files are for one cluster.toml, so that their replays share a build.
var sameCluster = []string{"a7cda2a8", "6242ed6b", "6f751d4e", "2ea5a254"}

// enterSameCluster enters the files of the last release. Those of each release in sameCluster are in a folder with its name.
func enterSameCluster(t *testing.T) {
	buildsServers(t)
	samples := must(filepath.Abs("testdata"))
	enterFilesOf(t, sameCluster[len(sameCluster)-1])
	for _, release := range sameCluster {
		must(0, os.CopyFS(release, os.DirFS(filepath.Join(samples, release))))
		for _, name := range matching(release+"/cluster.toml", release+"/go.mod", release+"/a_test.go") {
			must(0, os.Remove(name))
		}
	}
}

func addTheSync() {
	edit("sim/server/main.go", "check(f.Close())", "check(f.Sync()); check(f.Close())")
}

// outcomesOf replays files with one command, and returns the outcome of each.
func outcomesOf(files []string, flags ...string) map[string]string {
	var out strings.Builder
	runSimrun(slices.Concat([]string{"replay", "--format=json", "--experiments=off"}, flags, files), &out, io.Discard)
	var report document.Report
	must(0, json.Unmarshal([]byte(out.String()), &report))
	outcomes := map[string]string{}
	for _, r := range report.Files {
		outcomes[r.SeedFile] = r.Problem
		if r.Replay != nil {
			outcomes[r.SeedFile] = r.Replay.Outcome
		}
	}
	return outcomes
}

func TestReleasedCasesOfServersKeepTheirFindingsButNotTheirCounts(t *testing.T) {
	enterSameCluster(t)
	files := matching("*/lost.seed", "*/random.seed", "*/small.seed", "*/store/nights/*/*.seed")
	isOfToday := func(name string) bool { return strings.Contains(textOf(name), "\nbehaviour = 10\n") }
	outcomes := outcomesOf(files)
	for _, name := range files {
		mayMove := !isOfToday(name) && !strings.Contains(textOf(name), `base = "calm"`)
		if got := outcomes[name]; got != "reproduced" && (got != "moved" || !mayMove) {
			t.Errorf("%s: %s", name, got)
		}
	}

	simrun(t, cli.ExitViolation, "replay a7cda2a8/lost.seed", "today its seed chooses others")
	simrun(t, cli.ExitPass, "export 6f751d4e/small.seed --go", "after a fix the test counts as skipped")

	// Each of these commands gives an older case a count of today's similar runs.
	const older = "6f751d4e/small.seed"
	must(0, os.WriteFile("measured.seed", []byte(textOf(older)), 0o644))
	simrun(t, cli.ExitViolation, "replay "+older+" --explicit explicit.seed", "Before you fix the bug, replay it with --measure")
	simrun(t, cli.ExitViolation, "replay measured.seed --measure", "The file now records that")
	simrun(t, cli.ExitPass, "shrink --runs 30 -o shrunk.seed "+older)
	if !isOfToday("explicit.seed") || !isOfToday("shrunk.seed") || !strings.Contains(textOf("explicit.seed"), "fail: 3 of 3\n") {
		t.Errorf("want today's version, and a new count:\n%s\n%s", textOf("explicit.seed"), textOf("shrunk.seed"))
	}

	editHarmlessly("sim/server/main.go", "main")
	outcomes = outcomesOf(files, "--search=10")
	for _, name := range files {
		if got := outcomes[name]; !slices.Contains([]string{"reproduced", "moved", "cannot tell"}, got) {
			t.Errorf("%s after a harmless edit: %s", name, got)
		}
	}

	// Ten runs are enough for each of these counts, and for that of the older file.
	addTheSync()
	counted := []string{"2ea5a254/small.seed", "measured.seed", "explicit.seed", "shrunk.seed"}
	outcomes = outcomesOf(counted, "--search=10")
	for _, name := range counted {
		if got := outcomes[name]; got != "passes now" {
			t.Errorf("%s after the fix: %s", name, got)
		}
	}
	simrun(t, cli.ExitInconclusive, "replay --search 10 "+older, "cannot tell (before: not measured; now: 0 of 10", "5 of 5 similar runs fail. An older search", "--measure")
}

func TestReleasedStoresAndKnownListsGoOn(t *testing.T) {
	enterSameCluster(t)
	const night = "--cluster . --faults power campaign calm --seeds 1 --shrink 0 --format json --store "
	for _, release := range sameCluster {
		simrun(t, cli.ExitPass, night+release+"/store --night 2027-02-01 --known "+release+"/known.toml", `"outcome": "reproduced"`)
		simrun(t, cli.ExitPass, "report "+release+"/store -v", "Night 2027-02-01", "seen before")
	}

	addTheSync()
	simrun(t, cli.ExitPass, night+"2ea5a254/store --night 2027-02-02", `"outcome": "passes"`)
	neverPasses := func(line string) {
		t.Helper()
		if out := simrun(t, cli.ExitPass, line, `"outcome": "cannot tell"`); strings.Contains(out, `"outcome": "passes"`) {
			t.Error(out)
		}
	}
	neverPasses(night + "6f751d4e/store --night 2027-02-02")

	// With --build, an earlier raftsim can have stored an older case for the build of today.
	simrun(t, cli.ExitPass, night+"named --build mine --night 1")
	named := must(store.Open("named"))
	defer named.Close()
	build := must(store.HistoryOf([]*store.Store{named}, store.Expect{})).Last().Plans[0].Build
	older := store.Case{Identity: "LIN/not-linearizable: a write was lost after a power loss", Night: "1", Scenario: "mixed", Build: build}
	must(0, named.AddCase(&older, []byte(textOf("6f751d4e/small.seed")), nil))
	neverPasses(night + "named --build mine --night 2")
}

// The tests of 6f751d4e and 2ea5a254 skip without GREETING. Their files have the value of that variable.
func TestReleasedCasesOfGoTestsKeepTheirFindings(t *testing.T) {
	enterSameCluster(t)
	files := []string{"6f751d4e/test.seed", "2ea5a254/test.seed"}
	replayAll := func() {
		t.Helper()
		outcomes := outcomesOf(files, "--search=0")
		for _, name := range files {
			if outcomes[name] != "reproduced" {
				t.Errorf("%s: %s", name, outcomes[name])
			}
		}
	}
	replayAll()
	editHarmlessly("a_test.go", "TestCount")
	replayAll()
}

// An older release gave the failures of one test fewer names. Such a guess neither reproduces a bug, nor lets a known entry show a fix.
func TestAnotherFailureOfAnOldTestIsNeitherItsBugNorAFix(t *testing.T) {
	buildsServers(t)
	enterFilesOf(t, "a7cda2a8")
	const count = `TestCount: t.Error("the count is wrong")`
	simrun(t, cli.ExitViolation, "replay test.seed --search 0", "test.seed: reproduced", count)
	simrun(t, cli.ExitPass, "test . --runs 100 --workers 1 --shrink 0 --known known.toml", "known, not counted: TEST/failed: "+count)

	test := must(filepath.Glob("*_test.go"))[0]
	edit(test, `t.Error("the count is wrong")`, `t.Error("the log is empty")`)
	must(0, os.WriteFile("known.toml", []byte("[[known]]\nreason = 'x'\nrule = 'TEST/failed'"), 0o644))
	for _, line := range []string{"replay test.seed --search 8", "replay test.seed --search 8 --known known.toml"} {
		simrun(t, cli.ExitViolation, line, "test.seed: the same rule, but another finding", "this can be the same bug")
	}
}

// Each case is from a campaign that its release passed with that known list.
func TestReleasedKnownListsStayGreen(t *testing.T) {
	buildsServers(t)
	t.Chdir("testdata/greenlists")
	for i, release := range []string{"7ad81bb7", "57fe1b96", "a7cda2a8"} {
		for j, bug := range []string{"no-sync", "ignores-errors", "unsynced-header"} {
			if i != j && !testlevel.WithRepeats() {
				continue
			}
			simrun(t, cli.ExitPass, "replay "+release+"/"+bug+".seed --known "+bug+".toml", "known, not counted: ")
		}
	}
}
