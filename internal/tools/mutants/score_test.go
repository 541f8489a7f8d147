package mutants

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
)

func source(t *testing.T) string {
	t.Helper()
	root, err := FindSource(".")
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// config returns a configuration for this tree. It uses the build cache of this test, which already
// has most packages. The time limit is many times the duration of the hunts, so they end because of
// their findings or their number of runs, also on a slow machine.
func config(t *testing.T) Config {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	return Config{
		Source: source(t), Scenario: "mixed", Time: 2 * time.Minute, Workers: 1, First: 1, Cache: strings.TrimSpace(string(cache)),
		Progress: func(line string) { t.Log(line) },
	}
}

// The patches of the tree are against today's tree, and called after their rows.
func TestPatchesApply(t *testing.T) {
	root := source(t)
	files, err := Patches(root)
	if err != nil {
		t.Fatal(err)
	}
	var rows []string
	for _, file := range files {
		p, err := ReadPatch(file)
		if err != nil {
			t.Error(err)
			continue
		}
		if _, err := p.Apply(root); err != nil {
			t.Error(err)
		}
		if p.Title == p.summary() || p.Source == "" {
			t.Errorf("%s lacks title: or source:", file)
		}
		if name := filepath.Base(file); name != p.Row+".patch" {
			t.Errorf("%s holds row %s", name, p.Row)
		}
		rows = append(rows, p.Row)
	}
	if d := cmp.Diff([]string{
		"A03",
		"B20", "B21", "B22", "B23", "B24", "B25", "B26", "B27", "B28", "B29", "B31", "B32", "B33", "B34",
		"C01", "C03", "C11", "D01", "D02", "D03", "D04", "D07", "D10", "D11", "D19", "D20", "D21", "D22",
		"D23", "D24", "D25", "D26", "D27", "D28", "D29", "E01", "E02", "E03", "E04", "E09",
		"E10", "E22", "E24", "E25", "E26", "E27", "E28", "E29", "E30", "E31", "F04", "F05", "K01", "K02", "K03", "K04",
		"L01", "L02", "L03", "L04", "L05", "L06", "L07", "L08", "L09", "L10", "L11", "L12", "L13", "L14", "L21", "L22", "L23", "L24", "L25", "L26", "L27", "L28", "L29", "L30",
		"M01", "M03", "M08", "M09", "M14",
		"M15", "M21", "M22", "M23", "M24", "M25", "M26", "M27", "M28", "N01", "N04", "N05", "N06", "N07", "N12", "N13", "N14", "N15", "N16", "N17",
		"N18", "N19", "N20", "N21", "N22", "N23", "N24", "N25", "P05",
		"P07", "P11", "Q01", "Q02", "Q03", "Q04", "Q05", "R01", "R02", "R06", "R07", "R10", "R12", "R26", "R27", "R28", "R29", "R30", "R31", "R32",
		"R33", "R34", "R35", "R36", "R37", "S01", "S08", "S09", "S15", "S20", "S22", "S23", "S24", "T06", "T08", "T09", "T10", "T11", "W01", "W02", "W03",
		"W04", "W05", "W06", "W08", "W09", "W10", "W11", "W12", "W13", "W14", "W15", "W16", "W17", "W18", "W19", "W20", "W21", "W22", "W23", "W24",
		"W25", "W26", "W27", "W28", "W29", "W30", "W31", "W32", "W33", "W34", "W35", "W36", "W37", "W38", "W39", "W40", "W41", "X01", "X04", "X06", "X07",
		"X11", "X12", "X13", "X14", "X15", "X16", "X17",
	}, rows); d != "" {
		t.Error(d)
	}
}

// The edits that break nothing are against today's tree, and change only the packages that they are
// for.
func TestEditsApply(t *testing.T) {
	root := source(t)
	files, err := filepath.Glob(filepath.Join(root, "testdata", "edits", "*.patch"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%d edits: %v", len(files), err)
	}
	for _, file := range files {
		p, err := ReadPatch(file)
		if err != nil {
			t.Error(err)
			continue
		}
		changes, err := p.Apply(root)
		if err != nil {
			t.Error(err)
		}
		for _, c := range changes {
			if folder := path.Dir(c.Name); folder != "raft" && folder != "raft/server" {
				t.Errorf("%s changes %s", file, c.Name)
			}
		}
		if p.Title == p.summary() {
			t.Errorf("%s lacks title:", file)
		}
	}
}

// A planted bug is caught by the judge of its rule, and the program without the bug breaks no rule.
// Only the long form builds the whole program.
func TestMutantIsCaught(t *testing.T) {
	c, changed, controlRuns := tinyConfig(t, tree(t, tiny), tinyDiff(`"calm"`)), "p/a.go", uint64(7)
	if testlevel.Night() {
		c, changed, controlRuns = config(t), "raft/election.go", ControlRuns
		c.Patches = []string{filepath.Join(c.Source, "testdata", "mutants", "E25.patch")}
	}
	c.Control, c.Scenario = true, "calm" // where 300 runs are soon made
	before, err := os.ReadFile(filepath.Join(c.Source, changed))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Score(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range append([]Row{*r.Control}, r.Rows...) {
		if row.Err != nil {
			t.Fatal(row.Err)
		}
	}
	if !r.OK() || len(r.Rows) != 1 {
		t.Fatalf("control: %d runs, seen %v; mutant: %d runs, seen %v", r.Control.Runs, r.Control.Seen, r.Rows[0].Runs, r.Rows[0].Seen)
	}
	if r.Control.Runs != controlRuns {
		t.Errorf("the control made %d runs", r.Control.Runs)
	}
	row := &r.Rows[0]
	if row.Hit.Property() != checker.ElectionSafety || row.Hit.FirstRun == 0 || row.Hit.FirstRun > row.Runs ||
		row.Hit.FirstSeed != c.First+row.Hit.FirstRun-1 || row.CPU <= 0 || row.CPU > 2*c.Time {
		t.Errorf("hit %+v after %d runs and %v of CPU", *row.Hit, row.Runs, row.CPU)
	}
	after, err := os.ReadFile(filepath.Join(c.Source, changed))
	if err != nil || string(after) != string(before) {
		t.Errorf("the source tree was changed (%v)", err)
	}
}

// A mutant without a bug is not caught, and the score shows this. With Keep, its files stay.
func TestMutantIsNotCaught(t *testing.T) {
	c := tinyConfig(t, tree(t, tiny), tinyDiff(`"nothing"`))
	c.Keep = true
	r, err := Score(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(r.Scratch)
	row := &r.Rows[0]
	if row.Outcome() != OutcomeNotCaught || row.Runs != 7 || len(row.Seen) > 0 || r.OK() {
		t.Errorf("%s, %v, %d runs, seen %v, all caught: %v", row.Outcome(), row.Err, row.Runs, row.Seen, r.OK())
	}
	kept := filepath.Join(r.Scratch, "my", "source", "p", "a.go")
	if text, err := os.ReadFile(kept); err != nil || !strings.Contains(string(text), `Broken = "nothing"`) {
		t.Errorf("the changed file is not among what was kept: %v", err)
	}
}

// Where a Go test is the judge it must fail, and it alone: one that passes has seen nothing.
// The short form has a tiny tree with the same package, because each bug gets a copy of the tree.
func TestTestIsTheJudge(t *testing.T) {
	const patch = `row: Z02
test: go test ./raft/quorum -run TestNAME
title: t
source: s

--- a/raft/quorum/quorum.go
+++ b/raft/quorum/quorum.go
@@ -1,2 +1,2 @@
-	need := len(m)/2 + 1
+	need := len(m)/2 + MORE
 	switch {
`
	c := config(t)
	if !testlevel.Night() {
		c.Source = tree(t, map[string]string{
			"go.mod":                "module raftsim\n\ngo 1.24\n",
			"raft/quorum/quorum.go": "package quorum\n\nfunc majority(m []int) int {\n\tneed := len(m)/2 + 1\n\tswitch {\n\t}\n\treturn need\n}\n",
			"raft/quorum/quorum_test.go": "package quorum\n\nimport \"testing\"\n\n" +
				"func TestTable(t *testing.T) {\n\tif majority(nil) != 1 {\n\t\tt.Fail()\n\t}\n}\n",
		})
	}
	rows := []struct {
		name, test, more string
		caught           bool
		problem          string
	}{
		{"caught", "Table", "2", true, ""},
		{"unseen", "Table", "1", false, ""},
		{"broken", "Table", "nothing", false, "undefined: nothing"},
	}
	for _, row := range rows {
		file := filepath.Join(t.TempDir(), row.name+".patch")
		if err := os.WriteFile(file, []byte(strings.NewReplacer("NAME", row.test, "MORE", row.more).Replace(patch)), 0o644); err != nil {
			t.Fatal(err)
		}
		c.Patches = append(c.Patches, file)
	}
	r, err := Score(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range rows {
		got := &r.Rows[i]
		if got.Caught() != want.caught || (got.Err != nil) != (want.problem != "") || got.Err != nil && !strings.Contains(got.Err.Error(), want.problem) {
			t.Errorf("%s: caught %v, %v", want.name, got.Caught(), got.Err)
		}
	}
	if hit := r.Rows[0].Hit; hit == nil || hit.Signature != "go test ./raft/quorum -run TestTable" || r.OK() {
		t.Errorf("hit %+v, all caught: %v", hit, r.OK())
	}
}

// A test can judge a mutant only if it passes without it. Its result without the mutant is
// determined once.
func TestTestIsTriedWithoutTheMutant(t *testing.T) {
	const test = `package p

import "testing"

func TestSound(t *testing.T) { want(t, 3) }
func TestFails(t *testing.T) { want(t, 4) }
func TestSkips(t *testing.T) { t.Skip("not here") }

func want(t *testing.T, n int) {
	if three != n {
		t.Fatal(three)
	}
}
`
	c := config(t)
	c.Source = tree(t, map[string]string{"go.mod": "module raftsim\n\ngo 1.24\n", "p/a.go": "package p\n\nconst three = 3\n", "p/a_test.go": test})
	tried := 0
	c.Progress = func(line string) {
		t.Log(line)
		if strings.HasPrefix(line, "self-check: ") {
			tried++
		}
	}
	rows := []struct{ test, problem string }{
		{"TestSound", ""},
		{"TestFails", "go test ./p -run TestFails fails on the unmodified tree too"},
		{"TestSkips", "ran no test"},
		{"TestSound", ""},
		{"TestFails", "go test ./p -run TestFails fails on the unmodified tree too"},
	}
	for i, row := range rows {
		file := filepath.Join(t.TempDir(), "x.patch")
		text := fmt.Sprintf("row: Z%02d", i) + "\ntest: go test ./p -run " + row.test + "\ntitle: t\nsource: s\n\n--- a/p/a.go\n+++ b/p/a.go\n@@ -3 +3 @@\n-const three = 3\n+const three = 5\n"
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		c.Patches = append(c.Patches, file)
	}
	r, err := Score(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range rows {
		got := &r.Rows[i]
		if got.Caught() != (want.problem == "") || (got.Err != nil) != (want.problem != "") || got.Err != nil && !strings.Contains(got.Err.Error(), want.problem) {
			t.Errorf("%s: caught %v, %v", want.test, got.Caught(), got.Err)
		}
	}
	if tried != 3 || r.OK() {
		t.Errorf("%d tests were tried on the unmodified tree, want 3; all caught: %v", tried, r.OK())
	}
}

// The table of requirements selects the bugs, scenarios and judges of a score.
func TestRequirementsAreScored(t *testing.T) {
	s, err := prepare(Config{Source: source(t), Requirements: true})
	if err != nil {
		t.Fatal(err)
	}
	all, err := ReadRequirements(s.source)
	if err != nil || len(s.mutants) != len(all) {
		t.Fatalf("%d mutants for %d rows, %v", len(s.mutants), len(all), err)
	}
	for i, m := range s.mutants {
		if m.patch.Row != all[i].Patch || len(m.changes) == 0 {
			t.Errorf("%s: %s with %d changes", all[i].ID, m.patch.Row, len(m.changes))
		}
		hunts, test := s.plan(&m)
		h := hunts[0]
		if r := &all[i]; test != r.Judge.Test || test == (Test{}) && (h.scenario != r.Scenario || !slices.Equal(h.want, []string{r.Judge.Signature}) || !slices.Equal(h.set, r.Set)) {
			t.Errorf("%s: hunted in %s %v for %v, or tried by %v", r.ID, h.scenario, h.set, h.want, test)
		}
	}
}

// Ids choose rows of the table, in its order, and one that it does not have is refused before
// anything is built.
func TestRequirementsAreChosen(t *testing.T) {
	s, err := prepare(Config{Source: source(t), Requirements: true, Rows: []string{"C9.4", "A1", "C9.4"}})
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for i := range s.mutants {
		names = append(names, s.mutants[i].required.ID)
	}
	if !slices.Equal(names, []string{"A1", "C9.4"}) {
		t.Errorf("chosen: %v", names)
	}
	_, err = prepare(Config{Source: source(t), Requirements: true, Rows: []string{"A1", "C99"}})
	if err == nil || err.Error() != `unknown requirement "C99": the first column of scenarios/REQUIREMENTS.md has the ids, A1 to E2` {
		t.Errorf("got %v", err)
	}
}

// A mutant whose hunt was interrupted counts as untried, and not as failed or uncaught.
func TestInterruptedIsUntried(t *testing.T) {
	c := tinyConfig(t, tree(t, tiny), tinyDiff(`"mixed"`))
	c.Patches = append(c.Patches, c.Patches[0])
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	c.Progress = func(line string) {
		if t.Log(line); strings.Contains(line, ": built in ") {
			cancel()
		}
	}
	r, err := Score(ctx, c)
	if !errors.Is(err, context.Canceled) || len(r.Rows) > 0 || !slices.Equal(r.Untried, []string{"my", "my"}) {
		t.Errorf("%v: rows %+v, untried %v", err, r.Rows, r.Untried)
	}
}

// Nothing is built before all patches are known to be good.
func TestScoreRefuses(t *testing.T) {
	bad := filepath.Join(t.TempDir(), "bad.patch")
	text := smallHeader + strings.Replace(smallDiff, "p/a.go", "raft/election.go", 2)
	if err := os.WriteFile(bad, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	c := Config{Source: source(t), Patches: []string{filepath.Join(source(t), "testdata", "mutants", "E25.patch"), bad}}
	c.Progress = func(line string) { t.Errorf("it did something: %s", line) }
	if _, err := Score(context.Background(), c); err == nil || !strings.HasPrefix(err.Error(), bad+":8: hunk 1 does not apply to raft/election.go: its line 2 is ") {
		t.Errorf("got %v", err)
	}
	text = strings.Replace(smallHeader, "violates: ES", "test: go test ./raft -run TestProfile", 1) + smallDiff
	if err := os.WriteFile(bad, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := Score(context.Background(), c); err == nil || err.Error() != bad+`:2: ./raft has no test TestProfile: did you mean "TestProfiles"?` {
		t.Errorf("a test that is not there: got %v", err)
	}
	c.Source = t.TempDir()
	if _, err := Score(context.Background(), c); err == nil || !strings.Contains(err.Error(), "has no go.mod") {
		t.Errorf("a folder without the module: got %v", err)
	}
	c.Source, c.Patches = tree(t, map[string]string{"go.mod": "module raftsim\n"}), nil
	if _, err := Score(context.Background(), c); err == nil {
		t.Error("a tree without patches was scored")
	}
}

// If a row of the table names a patch or judge that does not exist, it is refused with its line,
// before anything is built.
func TestRequirementsNameWhatThereIs(t *testing.T) {
	const good = "`calm` | `elections` (calm) | `ES/two-votes-in-term` | `A01` |"
	root := func(row string) string {
		return tree(t, map[string]string{
			"go.mod": "module raftsim\n", RequirementsFile: "| id | demanded | scenario | happens | judge | broken by |\n|---|---|---|---|---|---|\n| A1 | That. | " + row + "\n",
			"raft/a_test.go": "package raft\n\nfunc TestThat(t *testing.T) {}\n", "p/a.go": "package p\n\nconst three = 3\n",
			"testdata/mutants/A01.patch": smallHeader + "--- a/p/a.go\n+++ b/p/a.go\n@@ -3 +3 @@\n-const three = 3\n+const three = 5\n",
		})
	}
	for _, tc := range []struct{ old, new, want string }{
		{"A01", "A01", ""},
		{"A01", "A02", "testdata/mutants/A02.patch does not exist: there are A01 to A01"},
		{"two-votes", "two-vote", `no checker has the rule "ES/two-vote-in-term": did you mean "ES/two-votes-in-term"?`},
		{"two-votes-in-term", "no-rule", `no checker has the rule "ES/no-rule": simrun list --rules shows all rules`},
		{"ES/", "LC/", `no checker has the rule "LC/two-votes-in-term": did you mean "ES/two-votes-in-term"?`},
		{"ES/two-votes-in-term", "LC/old-term-commit", "LC/old-term-commit is the checker, but the header of A01 names ES"},
		{"ES/two-votes-in-term", "go test ./raft -run TestThat", "go test ./raft -run TestThat is the checker, but the header of A01 names ES"},
		{"ES/two-votes-in-term", "go test ./raft -run TestThis", `./raft has no test TestThis: did you mean "TestThat"?`},
		{"ES/two-votes-in-term", "go test ./raft -run TestElections", "./raft has no test TestElections: go test ./raft -list . names those it has"},
		{"ES/two-votes-in-term", "go test ./rafts -run TestThat", `the tree has no tests in ./rafts: did you mean "./raft"?`},
		{"ES/two-votes-in-term", "go test ./p -run TestThat", `the tree has no tests in ./p: name a package like ./raft`},
	} {
		c := Config{Requirements: true, Source: root(strings.Replace(good, tc.old, tc.new, 1))}
		want := filepath.Join(c.Source, filepath.FromSlash(RequirementsFile)) + ":3: " + tc.want
		if _, err := prepare(c); tc.want == "" && err != nil || tc.want != "" && (err == nil || err.Error() != want) {
			t.Errorf("%s: got %v\nwant %s", tc.new, err, tc.want)
		}
	}
}

func TestFindSource(t *testing.T) {
	root := tree(t, map[string]string{
		"go.mod": "// comment\n\nmodule raftsim // the one\n", "a/b/c.go": "", "nested/go.mod": "module raftsim/nested\n", "nested/d/e.go": "",
	})
	for _, dir := range []string{".", "a", "a/b", "nested", "nested/d"} {
		if got, err := FindSource(filepath.Join(root, dir)); err != nil || got != root {
			t.Errorf("from %s: %s, %v", dir, got, err)
		}
	}
	if _, err := FindSource(t.TempDir()); !errors.Is(err, ErrNoSource) {
		t.Errorf("outside: %v", err)
	}
}

// A hunt of several campaigns is one hunt: runs count on, and the first time a rule was broken
// stays.
func TestHuntIsPutTogether(t *testing.T) {
	var q quarry
	parts := []quarry{
		{runs: 10, seen: []Seen{{"CRASH/panic", 2, 4, 104}}},
		{runs: 5, seen: []Seen{{"LIVE/no-leader", 1, 1, 111}, {"CRASH/panic", 1, 2, 112}, {"ES/two-leaders-in-term", 1, 5, 115}}},
	}
	parts[1].hit = &parts[1].seen[2]
	for i := range parts {
		q.merge(&parts[i])
	}
	want := []Seen{{"CRASH/panic", 3, 4, 104}, {"LIVE/no-leader", 1, 11, 111}, {"ES/two-leaders-in-term", 1, 15, 115}}
	if d := cmp.Diff(want, q.seen); d != "" || q.runs != 15 {
		t.Errorf("%d runs, %s", q.runs, d)
	}
	if q.hit == nil || *q.hit != want[2] {
		t.Errorf("hit %v", q.hit)
	}
}

// Only a property in the column counts, even if a run has broken others before.
func TestReportIsRead(t *testing.T) {
	const report = `{"campaign": {"runs": 7, "stopped": STOPPED, "broken": [
		{"signature": "CRASH/panic", "runs": 2, "first_run": 3, "first_seed": "18446744073709551615"},
		{"signature": "LC/missing-commitment", "runs": 1, "first_run": 7, "first_seed": "9"}]}}`
	read := func(stopped string, want ...string) (quarry, error) {
		var q quarry
		err := q.read([]byte(strings.Replace(report, "STOPPED", stopped, 1)), want)
		return q, err
	}
	q, err := read("true", "LC", "DUR")
	if err != nil || q.hit == nil || *q.hit != (Seen{"LC/missing-commitment", 1, 7, 9}) || q.runs != 7 || q.seen[0].FirstSeed != 1<<64-1 {
		t.Errorf("LC is in the column: %+v, %v", q, err)
	}
	if q, err := read("true", "LC/missing-commitment"); err != nil || q.hit == nil || q.hit.FirstRun != 7 {
		t.Errorf("the rule is asked for: %+v, %v", q, err)
	}
	if q, err := read("false", "LC/other-rule"); err != nil || q.hit != nil {
		t.Errorf("another rule is asked for: %+v, %v", q, err)
	}
	if q, err := read("false", "ES"); err != nil || q.hit != nil || len(q.seen) != 2 {
		t.Errorf("neither is in the column: %+v, %v", q, err)
	}
	if _, err := read("true", "ES"); err == nil {
		t.Error("a campaign that stopped for no reason was believed")
	}
	var none quarry
	if none.read([]byte(`{"command": "campaign"}`), nil) == nil || none.read([]byte("panic"), nil) == nil {
		t.Error("a report without a campaign was believed")
	}
}

// The Go test that the page names for W33 fails with this bug, which hunts miss. The short form only
// checks that the test exists.
func TestMissedBugHasItsGoTest(t *testing.T) {
	c := config(t)
	text, err := os.ReadFile(filepath.Join(c.Source, "testdata", "mutants", "W33.patch"))
	if err != nil {
		t.Fatal(err)
	}
	_, diff, _ := strings.Cut(string(text), "diff --git")
	c.Patches = []string{filepath.Join(t.TempDir(), "W33.patch")}
	if err := os.WriteFile(c.Patches[0], []byte("test: go test ./raft -run TestAnswerAtTheQuorumDeadline\ndiff --git"+diff), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := prepare(c); err != nil {
		t.Fatal(err)
	}
	if testlevel.Night() {
		if r, err := Score(context.Background(), c); err != nil || !r.OK() {
			t.Errorf("%+v, %v", r, err)
		}
	}
}
