//go:build linux && amd64

package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

const rejected = `
[[bug]]
id = "X"
title = "rejected"
version = "default"
flags = ["--server-arg=unused"]
missed = "search"
why = "the judge rejects it"
[[bug.sign]]
rule = "LIN/own-judge"
record = ['^n1 started life=1', 'NEVER']
`

func TestFromCampaignsToThePage(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	enterExample(t, rejected+missedBug)
	page := func(flags string, parts ...string) {
		t.Helper()
		command(t, 0, "table"+flags)
		pageHas(t, "page.md", parts...)
	}
	// This budget allows one run. Its violation is no hit, because no event fits.
	command(t, 0, "measure --store store --budget 1ns -v", "unused-1: finished; 1 runs", "1 x LIN/own-judge", "seed 1000000000")
	page(" --store store", "before\n", "bugs.toml): 0 of 2 known bugs found", "| no: not reached in ", "| no: no checker sees it |  |", "after\n")

	// Results by other signs do not count. The campaigns find the hits among their earlier runs.
	bugs := strings.Replace(rejected, ", 'NEVER'", "", 1)
	write("examples/log/bugs.toml", bugs)
	page("", "not measured")
	command(t, 0, "measure --store store", "unused-1: finished; 1 runs", "unused-1: X in seed")

	// A case alone does not make a bug found.
	write("examples/log/X.seed", string(must(os.ReadFile("store/log-default-server-arg-unused-1/X.seed"))))
	write("examples/log/bugs.toml", strings.Replace(bugs, "why", "case = 'X.seed'\norigin = 'search'\nwhy", 1))
	page("", "bugs.toml): 0 of 1", "| no: not reached, not measured |", "(examples/log/X.seed)")

	bugs = strings.Replace(bugs, `missed = "search"`, "case = 'X.seed'\norigin = 'search'", 1)
	write("examples/log/bugs.toml", bugs)
	page("", "bugs.toml): 0 of 1") // only a hit in the results counts
	page(" --store store", "bugs.toml): 1 of 1", "| yes |", "[search: not shrunk](examples/log/X.seed)")
	command(t, 0, "check", "ok    X")
	write("examples/log/bugs.toml", strings.Replace(bugs, "why", "fixed = 'default'\nwhy", 1))
	command(t, 1, "check --similar 2", "FAIL  X: the case and 2 similar runs show it 3 times")
	write("examples/log/bugs.toml", strings.Replace(bugs, "life=1", "life=99", 1))
	command(t, 1, "check", `no event matches "^n1 started life=99"`)
	write("examples/log/bugs.toml", strings.Replace(bugs, "record =", "absent =", 1))
	command(t, 1, "check", `an event matches "^n1 started life=1", which must be absent`)

	command(t, 0, "search --store store --budget 1ns", "log-default-search: finished; 1 runs", "1 x LIN/own-judge")
	command(t, 0, "status --store store log", "log-default-search: finished; 1 runs")

	// New signs label the runs that a store has kept, as they label new runs.
	for _, c := range []struct{ sign, label, row, others string }{
		{"life=1", "like bugs.toml", "[lost](bugs.toml) | defect | no | 1 |", "no row of the table: 0."},
		{"life=99", "LIN/own-judge", "[lost](bugs.toml) | defect | no | 0 |", "no row of the table: 1."},
	} {
		write("examples/log/bugs.toml", bugs+listedDefect+"[[defect.sign]]\nrule = 'LIN/own-judge'\nrecord = ['"+c.sign+"']\n")
		command(t, 0, "search --budget 1ns --store "+c.sign, "1 x "+c.label, "seeds 1000000000")
		command(t, 0, "status -v --store life=1", "1 x "+c.label)
		page(" --store life=1")
		pageHas(t, "examples/log/README.md", "counts the last 1 runs", c.row, c.others)
	}
}

// The server panics after its first restart. So the kill is the cause, and the pause before it and the panic after it are not.
func TestCauseOfAViolation(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	const bugs = `
[[bug]]
id = "X"
title = "panics"
version = "default"
flags = ["--server-arg=panic"]
case = "X.seed"
origin = "prepared"
why = "it cannot start again"
[[bug.sign]]
rule = "CRASH/program-ended"
cause = '^n{N} ended'
`
	enterExample(t, bugs)
	write("examples/log/X.seed", `-- case.toml --
version = 1
scenario = "mixed"
seed = 1
base = "calm"
[cluster]
nodes = 1
[workload]
application = "native"
clients = 1
[run]
window = "1s"
-- overrides --
pause n1 #0 = at 100ms for 50ms
crash-at n1 #0 = at 300ms for 50ms
`)
	command(t, 0, "check", "ok    X")
	command(t, 3, "check --time 1ns", "X: not checked")
	write("examples/log/X.seed", string(must(os.ReadFile("examples/log/X.seed")))+"goroutine n1 #1 = at 0s for 1ms\n")
	write("examples/log/bugs.toml", strings.Replace(bugs, "why", "fixed = 'default'\nwhy", 1))
	command(t, 1, "check --similar 0", "does not take effect, which makes the check weak: goroutine n1 #1")
	for _, other := range []string{"paused", "panicked"} {
		write("examples/log/bugs.toml", strings.Replace(bugs, "} ended", "} "+other, 1))
		command(t, 1, "check", "comes with the last fault that the violation needs")
	}
}

func TestReplayDemandsTheRecordedFinding(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	const name, list = "examples/log/findings/X.seed", listedDefect + "cases = { 'findings/X.seed' = 'search' }\n"
	enterExample(t, "")
	command(t, 0, "search --store store --budget 1ns")
	seed := string(must(os.ReadFile(must(filepath.Glob("store/*/*.seed"))[0])))
	if similarLine.FindString(seed) == "" {
		seed += "# similar runs that fail: 5 of 9\n"
	}
	write("examples/log/bugs.toml", list)

	// The run breaks the recorded rule, but with another finding. Renewal does not hide that.
	other := strings.Replace(seed, "# finding: LIN/own-judge", "# finding: LIN/own-judge: other", 1)
	write(name, other)
	command(t, 1, "replay --renew", "the run lacks the recorded finding", "the run has LIN/own-judge")
	pageHas(t, name, other)

	write(name, regexp.MustCompile(`digest = "\w+"`).ReplaceAllString(seed, `digest = "0000000000000001"`))
	command(t, 0, "replay", "in another run than the recorded one")
	command(t, 0, "replay --renew", "renewed")
	_, sections, _ := strings.Cut(seed, "-- case.toml --")
	pageHas(t, name, "reproduce: simrun replay "+name+"\n", sections)
	command(t, 2, "replay --renew --examples "+must(filepath.Abs("examples")), "must be a relative path")

	write("examples/log/bugs.toml", list+"[[defect.sign]]\nrule = 'LIN/own-judge'\nrecord = ['life=99']\n")
	command(t, 1, "replay", `no event matches "life=99"`)
}

// workOn makes at most one run of the first campaign of the store.
func workOn(ctx context.Context) (*hunt, error) {
	h := (&options{systems: must(readSystems("examples")), store: "store"}).measurements()[0]
	s, _, err := h.target.open(nil, true)
	must(0, errors.Join(err, os.MkdirAll(h.dir, 0o755), h.load()))
	err = h.work(ctx, s, "commit", 1000, func() bool { return true }, io.Discard)
	must(0, h.load())
	return h, err
}

func TestStoreStaysTrue(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	other := strings.Replace(rejected, `"X"`, `"Y"`, 1)
	enterExample(t, rejected+other)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if h := must(workOn(ended)); h.Runs != 0 || len(h.Builds) != 0 {
		t.Errorf("a run counts that a signal may have changed: %+v", h.totals)
	}
	must(workOn(t.Context()))

	write("examples/log/bugs.toml", rejected)
	h := must(workOn(t.Context()))
	if h.Runs != 2 || h.Signs["Y"] != "" {
		t.Errorf("the second run was not compared with Y: %+v", h.totals)
	}

	// A campaign that cannot go on keeps its state.
	stateFile := filepath.Join(h.dir, "state.json")
	refuses := func(name, old, with, want string) {
		t.Helper()
		right := string(must(os.ReadFile(name)))
		write(name, strings.Replace(right, old, with, 1))
		defer write(name, right)
		state := string(must(os.ReadFile(stateFile)))
		if _, err := workOn(t.Context()); err == nil || !strings.Contains(err.Error(), want) || string(must(os.ReadFile(stateFile))) != state {
			t.Errorf("with %s: got %v, want %q and the same state", with, err, want)
		}
	}
	refuses(stateFile, `"version":""`, `"version":"v1.0.0"`, "its runs are of v1.0.0")
	write("examples/log/bugs.toml", strings.Replace(rejected, ", 'NEVER'", "", 1))
	refuses("examples/log/cluster.toml", `"judge-rejects"`, `"judge-rejects", "more"`, "cannot be made again")
	write("examples/log/bugs.toml", strings.Replace(rejected, "LIN/own-judge", "LIVE/no-progress", 1))
	refuses(stateFile, `"identity":"LIN/own-judge`, `"identity":"LIVE/no-progress`, "cannot be made again")
	write("examples/log/bugs.toml", strings.Replace(rejected, ", 'NEVER'", "", 1))
	if h = must(workOn(t.Context())); h.Hits["X"].Seed != firstSeed {
		t.Errorf("the first run is not the hit: %+v", h.totals)
	}

	// cp -r store/* leaves out the claims.
	must(0, os.Remove(h.claimOf(firstSeed)))
	second := newHunt("store", h.target, "2", nil)
	if must(0, second.claimSeeds()); second.FirstSeed != firstSeed+rangeSize {
		t.Errorf("the second campaign begins with %d", second.FirstSeed)
	}

	// The runs on a fixed release must not pass for clean if they fail in another way.
	s, _, err := h.target.open(nil, true)
	must(0, err)
	b := &bug{Sign: []sign{{Rule: "LIVE/no-final-reads"}}}
	if got := must(s.countHits(t.Context(), b, must(s.catalogue.Case(scenario, firstSeed)), 0, 0)); got != (tally{unclear: 1}) {
		t.Errorf("got %+v", got)
	}
}

func TestRunsWithoutRecordsLoseADoubtfulLabel(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	const defect = listedDefect + "[[defect.sign]]\nrule = 'LIN/own-judge'\nrecord = ['life=1']\n"
	enterExample(t, defect)
	command(t, 0, "search --store store --budget 1ns", "1 x like bugs.toml")
	h := (&options{systems: must(readSystems("examples")), store: "store"}).searches()[0]
	must(0, h.load())
	h.setLabels(firstSeed+1, []string{"like bugs.toml"})
	must(0, h.save())
	write("examples/log/bugs.toml", strings.Replace(defect, "life=1", "life=", 1))
	command(t, 0, "status -v --store store", "2 x like bugs.toml")
	write("examples/log/bugs.toml", strings.Replace(defect, "life=1", "life=99", 1))
	command(t, 0, "status -v --store store", "1 x LIN/own-judge", "1 x "+unsure+"bugs.toml")
}

func TestAShortCampaignDoesNotReplaceALongOne(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	enterExample(t, missedBug)
	write("examples/results.json", `[{"name":"log-default-search","first_seed":7,"runs":500,"cpu_seconds":300}]`)
	command(t, 0, "search --store store --budget 1ns")
	command(t, 0, "table --store store", "the results keep a campaign of 300 s")
	pageHas(t, "examples/log/README.md", "500 runs")
}
