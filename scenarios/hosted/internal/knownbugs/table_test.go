package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// command runs the tool, which must end with this exit code and write these parts.
func command(t *testing.T, code int, line string, parts ...string) string {
	t.Helper()
	var out strings.Builder
	got := run(t.Context(), strings.Fields(line), &out, &out)
	for _, part := range append(parts, "") {
		if got != code || !strings.Contains(out.String(), part) {
			t.Fatalf("%s: exit code %d, want %d and %q\n%s", line, got, code, part, &out)
		}
	}
	return out.String()
}

func write(name, text string) {
	must(0, os.MkdirAll(filepath.Dir(name), 0o755))
	must(0, os.WriteFile(name, []byte(text), 0o644))
}

// enterExample makes a folder with one system the working directory. Its judge rejects every history.
func enterExample(t *testing.T, bugs string) {
	program := filepath.ToSlash(must(filepath.Abs("../cluster/testdata/program")))
	t.Chdir(t.TempDir())
	write("page.md", "before\n"+tableBegins+tableEnds+"after\n")
	write("examples/log/bugs.toml", bugs)
	write("examples/log/cluster.toml", strings.ReplaceAll(`version = 1
[[server]]
dir = "PROGRAM"
package = "."
ready = { port = 7000 }
[[client]]
dir = "PROGRAM"
package = "."
args = ["client", "judge-rejects"]
[workload]
model = "kv"
operations = { get = 1, put = 1 }
timeout = "500ms"
[faults]
timeout = "100ms"
survives = ["kill"]
`, "PROGRAM", program))
}

const missedBug = `
[[bug]]
id = "M"
title = "missed"
version = "default"
missed = "judge"
why = "no judge"
`

// The rows of the examples are valid, their cases open, and the page has them.
func TestPageIsCurrent(t *testing.T) {
	o := options{examples: "../../examples", page: "../../../../docs/known-bugs.md"}
	o.systems = must(readSystems(o.examples))
	if string(must(o.currentPage())) != strings.ReplaceAll(string(must(os.ReadFile(o.page))), "\r\n", "\n") {
		t.Error("docs/known-bugs.md is out of date: in scenarios/hosted, run go run ./internal/knownbugs table")
	}
}

func TestWrongRows(t *testing.T) {
	enterExample(t, "")
	for _, c := range [...]struct{ old, with, want string }{
		{`missed = "judge"`, "", "bugs.toml:2: M: a bug that is found has the key case"},
		{`"judge"`, `"luck"`, "missed must be workload, fault, judge or search"},
		{`missed = "judge"`, `case = "M.seed"`, "the case M.seed does not exist"},
		{`why =`, "cause =", "bugs.toml:7: the key bug.cause is unknown"},
		{`"no judge"`, `"x"` + missedBug, "bugs.toml:8: M is the id of an earlier bug"},
		{`"no judge"`, "'x'\nflags = ['--faults', 'luck']", `M: --faults: "luck" is unknown`},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\nmark = '('", "line 10"},
		{`"no judge"`, "'x'\n[[defect]]\ntext = 'lost.md'", "bugs.toml:8: a defect needs"},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\norder = ['!a']", "must not begin with !"},
	} {
		write("examples/log/bugs.toml", strings.Replace(missedBug, c.old, c.with, 1))
		command(t, 2, "table --page page.md", c.want)
	}
	write("examples/log/bugs.toml", "\ufeff"+strings.ReplaceAll(missedBug, "\n", "\r\n"))
	command(t, 0, "table --page page.md")
	command(t, 2, "measure", "needs --store")
	command(t, 2, "check E99", `"E99" must name a system`)
}

func TestMedian(t *testing.T) {
	hit, miss := func(s float64) span { return span{cpu: s, hit: true} }, func(s float64) span { return span{cpu: s} }
	for want, spans := range map[string][]span{
		"20 s":             {hit(30), hit(10), hit(20)},
		"30 s":             {hit(30), miss(3600), hit(20)},
		"more than 60 min": {hit(30), miss(3600), miss(3601)},
		"more than 20 s":   {hit(30), miss(10), hit(20)},
	} {
		if got := median(spans).String(); got != want {
			t.Errorf("%v: got %s, want %s", spans, got, want)
		}
	}
}
