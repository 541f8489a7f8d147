package scoreboard

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
)

// small is a source tree that builds in a moment. A run with an odd seed breaks the rule that Run
// returns. Judges of clients see only answers.
var small = map[string]string{
	"go.mod":             "module raftsim\n\ngo 1.26\n",
	"cmd/simrun/main.go": "package main\n\nimport _ \"raftsim/p\"\n\nfunc main() {}\n",
	"internal/tools/mutants/probe/runs.go": `package probe

import "raftsim/p"

func runs(job *Job) (func(uint64, *Answer), error) {
	return func(run uint64, a *Answer) {
		_, seed := job.Seed(run)
		if a.Rule = p.Run(seed); job.Clients && a.Rule != "LIN/not-linearizable" {
			a.Rule = ""
		}
		if a.Rule == "LC/missing-commitment" {
			a.Others = []string{"DUR/vote-not-on-disk", "LIVE/no-leader"}
		}
	}, nil
}
`,
	"p/p.go": `package p

const rule = ""

func Run(seed uint64) string {
	if seed%2 == 0 {
		return ""
	}
	return vote(seed) + answer() + rule
}

func vote(seed uint64) string { return "" }

func answer() string { return "" }
`,
}

func patch(header, before, after string) string {
	return header + "\n--- a/p/p.go\n+++ b/p/p.go\n@@ -1 +1 @@\n-" + before + "\n+" + after + "\n"
}

var bugs = map[string]string{
	"A01": patch("violates: ES\ntitle: one\nclients: yes\n", `func vote(seed uint64) string { return "" }`, `func vote(seed uint64) string { return "ES/two-votes-in-term" }`),
	"A02": patch("violates: LC\ntitle: two\nclients: yes\n", `func answer() string { return "" }`, `func answer() string { return "LIN/not-linearizable" }`),
	// A constant cannot have two values in one program.
	"A03": patch("violates: ES\ntitle: three\nclients: no\n", `const rule = ""`, `const rule = "ES/two-leaders-in-term"`),
	// No run shows this one, so it is not hunted.
	"A04": patch("test: go test ./p -run TestRule\ntitle: four\nclients: no\n", `const rule = ""`, `const rule = " "`),
}

func config(t *testing.T) Config {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	write := func(name string, text []byte) {
		path := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"planted/planted.go", "probe/probe.go", "probe/cpu_unix.go", "probe/cpu_other.go"} {
		text, err := os.ReadFile(filepath.Join("..", filepath.FromSlash(name)))
		if err != nil {
			t.Fatal(err)
		}
		write("internal/tools/mutants/"+name, text)
	}
	for name, text := range small {
		write(name, []byte(text))
	}
	for name, text := range bugs {
		write("testdata/mutants/"+name+".patch", []byte(text))
	}
	return Config{
		Source: root, Bases: 3, First: 2, Time: 100 * time.Millisecond, Workers: 2, Results: filepath.Join(t.TempDir(), "results.jsonl"),
		Cache: strings.TrimSpace(string(cache)), Progress: func(line string) { t.Log(line) },
	}
}

// Each bug gets the rule that finds it, and the page tells caught bugs from others. A second
// measurement takes all results from the file.
func TestMeasure(t *testing.T) {
	c := config(t)
	board, err := Measure(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range board.Scores {
		line := s.Bug + " " + s.Scenario + " " + judge(s.Judge)
		if s.Alone != nil {
			line += " " + judge(s.Alone.Judge)
		}
		got = append(got, line)
		if s.Caught() != (s.CaughtIn == 3) || s.Caught() && s.Runs != 2 {
			t.Errorf("%s: caught in %d hunts, after %d runs", s.Bug, s.CaughtIn, s.Runs)
		}
	}
	want := []string{"A01 mixed `ES/two-votes-in-term` not caught", "A02 mixed not caught `LIN/not-linearizable`", "A03 mixed `ES/two-leaders-in-term`"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
	var page bytes.Buffer
	if err := board.Write(&page, "simrun mutants --scoreboard x.md"); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "x.md")
	if err := os.WriteFile(file, page.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	if caught, err := ReadCaught(file); err != nil || !slices.Equal(caught, []string{"A01", "A03"}) {
		t.Errorf("the page calls %v caught, %v:\n%s", caught, err, page.String())
	}
	if lost := board.Lost([]string{"A01", "A02"}); !slices.Equal(lost, []string{"A02"}) {
		t.Errorf("lost: %v", lost)
	}

	if missing := board.Missing([]string{"A01", "Z01"}); !slices.Equal(missing, []string{"Z01"}) {
		t.Errorf("missing: %v", missing)
	}
	if d := ReadTime(file); d != c.Time {
		t.Errorf("the page says %v for each hunt, want %v", d, c.Time)
	}
	some := c
	some.Only = []string{"A01", "Z01"}
	if b, err := Measure(context.Background(), some); err != nil || len(b.Scores) != 1 || b.Scores[0].Bug != "A01" {
		t.Errorf("only A01: %+v, %v", b, err)
	}

	c.Progress = func(line string) {
		if strings.Contains(line, " from seed ") {
			t.Error("it hunted again: ", line)
		}
	}
	again, err := Measure(context.Background(), c)
	if err != nil || !slices.EqualFunc(board.Scores, again.Scores, func(a, b Score) bool { return a.Judge == b.Judge && a.CPU == b.CPU }) {
		t.Errorf("the second time: %+v, %v", again, err)
	}
}

// A bug is caught by a rule that it violates, even if another rule names the run.
func TestAllRulesOfARunCount(t *testing.T) {
	c := config(t)
	c.Bases = 1
	for row, violates := range map[string]string{"B01": "LIVE", "B02": "DUR/vote-not-on-disk", "B03": "LIVE, LC", "B04": "LIVE/no-progress"} {
		file := filepath.Join(t.TempDir(), row+".patch")
		text := patch("violates: "+violates+"\n", `func answer() string { return "" }`, `func answer() string { return "LC/missing-commitment" }`)
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		c.Patches = append(c.Patches, file)
	}
	board, err := Measure(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	got := make(map[string]string)
	for _, s := range board.Scores {
		got[s.Bug] = s.Judge
	}
	want := map[string]string{"B01": "LIVE/no-leader", "B02": "DUR/vote-not-on-disk", "B03": "LC/missing-commitment", "B04": ""}
	if !maps.Equal(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}
}

// An interrupted measurement continues with the hunts that are missing.
func TestContinue(t *testing.T) {
	c := config(t)
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	c.Workers, c.Only = 1, []string{"A01", "A02"} // one program has both
	hunts := 0
	c.Progress = func(line string) {
		if strings.Contains(line, " from seed ") {
			if hunts++; hunts == 4 {
				stop()
			}
		}
	}
	if _, err := Measure(ctx, c); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if _, err := Measure(context.Background(), c); err != nil || hunts != 8 {
		t.Errorf("%d hunts in all, want 8; %v", hunts, err)
	}
}

// A file without a table of bugs is refused.
func TestReadCaught(t *testing.T) {
	file := filepath.Join(t.TempDir(), "other.md")
	if _, err := ReadCaught(file); err == nil || err.Error() != file+": no such file or directory" {
		t.Error(err)
	}
	if err := os.WriteFile(file, []byte("# Other\n\n| a | b |\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadCaught(file); err == nil || !strings.Contains(err.Error(), "no table of planted bugs") {
		t.Error(err)
	}
}

// The first form of the page has one table for all bugs. Users still have such pages.
func TestPageWithOneTableIsRead(t *testing.T) {
	const file = "testdata/one-table.txt"
	if caught, err := ReadCaught(file); err != nil || !slices.Equal(caught, []string{"A03", "B20", "C01"}) {
		t.Errorf("the page calls %v caught, %v", caught, err)
	}
	if d := ReadTime(file); d != 15*time.Second {
		t.Errorf("the page says %v for each hunt", d)
	}
	if err := CheckTarget(file); err != nil {
		t.Error(err)
	}
}

// Hunts with judges of clients leave out stories, and add the scenario harm.
func TestAlone(t *testing.T) {
	for _, tc := range [][2][]string{
		{{"mixed"}, {"mixed", "harm"}},
		{{"case-5-applied", "crashes"}, {"crashes", "harm"}},
		{{"figure-8-lost"}, {"harm"}},
		{{"harm"}, {"harm"}},
	} {
		if got := alone(tc[0]); !slices.Equal(got, tc[1]) {
			t.Errorf("%v: got %v, want %v", tc[0], got, tc[1])
		}
	}
}
