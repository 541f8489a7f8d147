//go:build linux && amd64

package cluster

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/past/oldnames"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

const (
	lostRename = "DUR/missing-sync: the rename in main.put, called by main.serve"
	lostWrite  = "DUR/missing-sync: the write in main.put, called by main.serve"
	lostDelete = "DUR/missing-sync: the creation in main.remove, called by main.serve"
	lostValue  = "LIN/not-linearizable: a write was lost after a power loss"

	blamedDelete = "LIN/not-linearizable: get saw a delete that had no effect"
)

// writesAndDeletes is what the client of withBugs does before lossOfPower.
var writesAndDeletes = []string{
	"op c1 t0 = put k0 at n1 from 20ms", "op c1 t1 = put k1 at n1 from 40ms", "op c1 t2 = delete k1 at n1 from 200ms",
}

// These are the clients of testdata/causes, as lines of a cluster.toml.
const (
	plainClient = `http = 8000
get = "GET /?k=${key}"
put = "PUT /?k=${key}&v=${value}"
delete = "DELETE /?k=${key}"
missing = [404]
no_effect = [409]`
	clientWithChecker = `dir = "testdata/causes/client"
package = "."
[workload]
model = "own"
operations = { put = 1, get = 1 }`
)

// caseWithBugs returns a case of testdata/causes with only the listed operations.
func caseWithBugs(t *testing.T, client, bugs string, lines ...string) (*scenarios.Catalogue, *scenarios.Case) {
	t.Helper()
	f := mustParse(t, `version = 1
faults = { timeout = "200ms", recovery = "3s" }
[[server]]
dir = "testdata/causes"
package = "."
ready = { port = 8000 }
[[client]]
`+client)
	s := compiledOnce(t, "causes with "+client, f, strings.Fields(bugs)...)
	cat := catalogueOf(t, s)
	text := strings.NewReplacer("runtime = 2", fmt.Sprint("behaviour = ", seedflags.NewestBehaviour), "[cluster]", "operations = 'listed'\n[cluster]").Replace(seedFile(s, time.Second, lines...))
	file, err := cat.ParseSeedFile("test.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return cat, file.Case
}

func withBugs(t *testing.T, bugs string, lines ...string) trial {
	t.Helper()
	return withClient(t, plainClient, bugs, lines...)
}

func withClient(t *testing.T, client, bugs string, lines ...string) trial {
	t.Helper()
	cat, c := caseWithBugs(t, client, bugs, lines...)
	return recorded(t, cat, c)
}

func (r trial) findings() (all []string) {
	for _, v := range r.Violations {
		all = append(all, names.Of(v))
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

func TestAnExperimentNamesEachMissingSync(t *testing.T) {
	for bugs, want := range map[string][]string{
		"":              nil,
		"rename":        {lostRename},
		"write":         {lostWrite},
		"delete":        {lostDelete},
		"rename write":  {lostRename, lostWrite},
		"rename delete": {lostDelete, lostRename},
	} {
		if got := withBugs(t, bugs, append(writesAndDeletes, lossOfPower)...).findings(); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", bugs, got, want)
		}
	}
}

func TestTheSyncOfALaterWriteDoesNotHideAMissingOne(t *testing.T) {
	for at := 44000; at < 46000; at += 500 { // during the second put, which syncs the folder
		r := withBugs(t, "first-rename", writesAndDeletes[0], writesAndDeletes[1], fmt.Sprintf("power-at n1 #0 = at %dus for 10ms", at))
		if got := r.findings(); !slices.Equal(got, []string{lostRename}) {
			t.Errorf("at %dµs: %q", at, got)
		}
	}
}

func TestOtherBugsAreNotBlamedOnASync(t *testing.T) {
	for bug, fault := range map[string]string{
		"forgets":        lossOfPower, // the power loss also takes the harmless file pid
		"fears-new":      "power n1 sync t1 #2 = for 10ms\nnames n1 t1 = first 500",
		"ignores-errors": "sync-fails n1 #1 = yes\n" + lossOfPower,
	} {
		r := withBugs(t, bug, append(writesAndDeletes, fault)...)
		if r.Verdict != scenarios.Violation || slices.ContainsFunc(r.findings(), names.IsMissingSync) {
			t.Errorf("%s: %v %q", bug, r.Verdict, r.findings())
		}
	}
}

func TestAViolationBeforeItsPowerLossDoesNotEndTheSearch(t *testing.T) {
	r := withClient(t, clientWithChecker, "rename",
		lossOfPower, // it takes only the harmless file pid
		"op c1 t0 = put k0 at n1 from 600ms", "power-at n1 #1 = at 800ms for 10ms", "op c1 t1 = get k0 at n1 from 900ms")
	if got := r.findings(); !slices.Equal(got, []string{lostRename, "LIN/own-judge: write-stays"}) {
		t.Errorf("got %q", got)
	}
}

func TestExplainHasTheLineOfTheCall(t *testing.T) {
	source, err := os.ReadFile("testdata/causes/main.go")
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(source), "// the line of the rename")
	line := strings.Count(before, "\n") + 1
	r := withBugs(t, "rename", append(writesAndDeletes, lossOfPower)...)
	if m := r.Violations[0].MissingSync; m.Function != "main.put" || m.File != "main.go" || m.Line != line || m.Needs != "folder" {
		t.Errorf("got %+v, want line %d", m, line)
	}
	e, err := explain.FromRecord(r.record, lostRename)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	e.Write(&text, explain.TextOptions{})
	if !strings.Contains(text.String(), fmt.Sprintf("(main.go:%d)", line)) {
		t.Error(text.String())
	}
}

func TestAnEntryCoversOneMissingSync(t *testing.T) {
	entry := func(name string) string { return strings.Join(campaign.KnownLines(name), "\n") + "\n" }
	older := fmt.Sprintf("[[known]]\nfinding = %q\nreason = 'x'\nexact = true", lostValue)
	for _, c := range []struct {
		bugs, list string
		want       scenarios.Verdict
	}{
		{"rename", entry(lostRename), scenarios.Pass},
		{"rename", entry(lostValue), scenarios.Violation},
		{"rename", older, scenarios.Pass},
		{"rename delete", entry(lostRename), scenarios.Violation},
		{"rename delete", entry(lostDelete), scenarios.Violation},
		{"rename delete", entry(lostDelete) + entry(lostRename), scenarios.Pass},
		{"rename write", entry(lostRename), scenarios.Violation},
		{"rename write", older, scenarios.Pass},
		{"rename forgets", entry(lostRename), scenarios.Violation},
	} {
		var known campaign.Known
		if err := known.Parse(nil, "known.toml", []byte(c.list)); err != nil {
			t.Fatal(err)
		}
		r := withBugs(t, c.bugs, append(writesAndDeletes, lossOfPower)...)
		known.Accept("mixed", r.Result, time.Now())
		if r.Verdict != c.want {
			t.Errorf("%s with %s: %v %q", c.bugs, c.list, r.Verdict, r.findings())
		}
	}
}

func TestOnlyAnotherKnownSyncPermitsAFix(t *testing.T) {
	cat, c := caseWithBugs(t, plainClient, "rename", append(writesAndDeletes, lossOfPower)...)
	var known campaign.Known
	if err := known.Parse(nil, "known.toml", []byte(strings.Join(campaign.KnownLines(lostRename), "\n"))); err != nil {
		t.Fatal(err)
	}
	for cause, isFixed := range map[string]bool{"": true, lostRename: false} {
		file := &scenarios.SeedFile{Case: c, Expect: scenarios.Expect{Verdict: scenarios.Violation, Signature: "CRASH/program-ended", Cause: cause}}
		replayed, err := known.Replay(cat, file, scenarios.RunOptions{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		search := campaign.SearchOf(cat, file, 2)
		search.Known = func(res *scenarios.Result) { known.Accept("mixed", res, time.Now()) }
		similar, err := campaign.RecheckFile(t.Context(), search, file)
		if err != nil || (similar.Other == nil) != isFixed || (replayed.Outcome != campaign.Reproduced) != isFixed {
			t.Errorf("with the cause %q: %v, %+v, %v", cause, replayed.Outcome, similar, err)
		}
	}
}

func TestAHarmlessDeadlockHidesNoOther(t *testing.T) {
	lines := append(writesAndDeletes, "op c1 t3 = get k0 at n1 from 300ms")
	for _, bug := range []string{"locks-twice", "holds-lock", "hangs"} {
		alone, both := withBugs(t, bug, lines...).findings(), withBugs(t, bug+" counts", lines...).findings()
		if len(both) != 2 || !slices.Contains(both, alone[0]) {
			t.Errorf("%q, and with the other one %q", alone, both)
		}
	}
}

func TestLocksNameAStandstill(t *testing.T) {
	for bug, want := range map[string]string{
		"lock-order":  "a deadlock in main.flush and main.put and main.serve and main.size",
		"locks-twice": "a deadlock in main.serve and main.size, called by main.get",
		"closure":     "a deadlock in main.main.func1 and main.size",
		"holds-lock":  "a lock is held by main.flush, which waits in main.flush",
		"leaks-lock":  "an unreleased lock, taken in main.serve",
		"passes-lock": "an unreleased lock, taken in main.serve, whose new goroutine waits in main.finish",
	} {
		v := withBugs(t, bug, writesAndDeletes...).Violations[0]
		rule, _ := checker.SplitIdentity(v.Bare)
		old := campaign.KnownEntry{Rule: rule, Finding: rule + ": without faults", Exact: true}
		if v.Identity() != "LIVE/no-progress: "+want || !old.Matches("mixed", v) || v.Harm.Deadlock == strings.Contains(want, " waits in ") {
			t.Errorf("%s: %q, formerly %q", bug, v.Identity(), v.Bare)
		}
	}
}

func TestALeakedLockIsExplainedOnce(t *testing.T) {
	r := withBugs(t, "leaks-lock", writesAndDeletes...)
	e, err := explain.FromRecord(r.record, "")
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	e.Write(&text, explain.TextOptions{})
	first, _, _ := strings.Cut(text.String(), "What each process was doing")
	hasFirstFailure := strings.Contains(e.Needs[len(e.Needs)-1], "it fails at")
	if !strings.Contains(first, "The cause\n") || strings.Count(first, "a long wait for a lock") != 1 || !hasFirstFailure {
		t.Error(text.String())
	}
}

func TestAnUnsentDeleteGetsNoBlame(t *testing.T) {
	r := withBugs(t, "drops-key", "op c1 t0 = put k0 at n1 from 20ms", "op c1 t1 = delete k0 at n1 from 300ms", "op c1 t2 = get k0 at n1 from 800ms")
	r.first(t, "c1", kind.Abandoned, "it had no effect")
	if got := strings.Join(r.findings(), "; "); got == "" || strings.Contains(got, "delete") {
		t.Errorf("got %q", got)
	}
	if !oldnames.MayBe(blamedDelete, r.Violations[0]) {
		t.Errorf("an older seed file no longer means %+v", r.Violations[0])
	}
}

func TestAFurtherRunDecidesOnARefusedDelete(t *testing.T) {
	const put, remove = "op c1 t0 = put k0 at n1 from 20ms", "op c1 t1 = delete k0 at n1 from 60ms"
	for _, c := range []struct{ bugs, line, want string }{
		{"refuses-delete", "op c1 t2 = get k0 at n1 from 800ms", blamedDelete},
		{"refuses-delete", lossOfPower, blamedDelete},
		{"refuses-delete keeps-deleted drops-key", "op c1 t2 = get k0 at n1 from 800ms", "LIN/not-linearizable: get saw an old value"},
		{"refuses-delete keeps-deleted rename", lossOfPower, lostRename},
	} {
		if got := withBugs(t, c.bugs, put, remove, c.line).findings(); !slices.Equal(got, []string{c.want}) {
			t.Errorf("%s with %s: got %q", c.bugs, c.line, got)
		}
	}
}

func TestEachDiskErrorIsAnEvent(t *testing.T) {
	for fault, want := range map[string]string{
		"read-errors n1 #0 = at 300ms for 400ms running": "read of values/k0: input/output error",
		"sync-fails n1 #1 = yes":                         "fsync of values/new: input/output error",
	} {
		withBugs(t, "", append(writesAndDeletes, fault, "op c1 t3 = get k0 at n1 from 400ms")...).first(t, "n1", kind.Told, want)
	}
}

func TestASmallCaseHasOnlyTheWriteThatIsLost(t *testing.T) {
	cat, c := caseWithBugs(t, plainClient, "rename", "bulk #0 = at 10ms 40 writes over 400ms", lossOfPower)
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: c, Identity: lostRename, Workers: 1, Runs: 15})
	if err != nil {
		t.Fatal(err)
	}
	if small.After.Faults != 1 || small.After.Operations > 2 || small.Identity != lostValue {
		t.Errorf("%s: %v", small.Identity, small.After)
	}
}
