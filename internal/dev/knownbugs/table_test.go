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
	got := run(t.Context(), strings.Fields("--examples examples --page page.md "+line), &out, &out)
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
	program := filepath.ToSlash(must(filepath.Abs("../../servers/cluster/testdata/program")))
	t.Chdir(t.TempDir())
	for _, page := range []string{"page.md", "README.md", "examples/log/README.md"} {
		write(page, "before\n"+tableBegins+tableEnds+"after\n")
	}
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

const listedDefect = "[[defect]]\ntitle = 'lost'\ntext = 'bugs.toml'\nverdict = 'defect'\n"

// pageHas fails unless a page has all these parts.
func pageHas(t *testing.T, name string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if text := string(must(os.ReadFile(name))); !strings.Contains(text, part) {
			t.Fatalf("%s lacks %q:\n%s", name, part, text)
		}
	}
}

// The lists of the examples are valid and name all their files, and the pages have their tables.
func TestPagesAreCurrent(t *testing.T) {
	t.Chdir("../../..")
	o := options{examples: "scenarios/hosted/examples", page: "scenarios/hosted/examples/README.md", readme: "README.md"}
	o.systems = must(readSystems(o.examples))
	for name, text := range must(o.currentPages()) {
		if string(text) != strings.ReplaceAll(string(must(os.ReadFile(name))), "\r\n", "\n") {
			t.Errorf("%s is out of date: run go run ./internal/dev/knownbugs table", name)
		}
	}
	for _, s := range o.systems {
		for _, name := range s.unlisted() {
			t.Errorf("bugs.toml does not name %s", name)
		}
	}
}

func TestOnlyWhatASearchHasFoundCounts(t *testing.T) {
	enterExample(t, "")
	write("examples/log/X.seed", "")
	const found = "search = true\nwithout_simulator = true\ncases = { 'X.seed' = 'edited' }\n"
	write("examples/log/bugs.toml", missedBug+strings.Replace(missedBug, `"M"`, "'C'\ncontrol = true", 1)+
		listedDefect+"without_simulator = true\n"+
		strings.Replace(listedDefect, "'defect'", "'limit'", 1)+found+
		strings.Replace(listedDefect, "'defect'", "'small defect'", 1)+found)
	command(t, 0, "table")
	pageHas(t, "README.md", "(examples/log/README.md#findings) | 1 (1 small) | 1 | 0 | 0 of 1 |")
	pageHas(t, "examples/log/README.md", "| defect | no | 0 |  | yes |", "| small defect | yes | 0 | [edited](X.seed) | yes |")
}

func TestReplayNeedsAListForEachFile(t *testing.T) {
	enterExample(t, missedBug)
	command(t, 0, "replay")
	write("examples/log/findings/new.seed", "")
	command(t, 1, "replay", "new.seed: bugs.toml does not name this file")
}

func TestWrongRows(t *testing.T) {
	enterExample(t, "")
	for _, c := range [...]struct{ old, with, want string }{
		{`missed = "judge"`, "", "bugs.toml:2: M: a bug that is found has the key case"},
		{`"judge"`, `"luck"`, "missed must be workload, fault, judge or search"},
		{`missed = "judge"`, `case = "M.seed"`, "the case M.seed does not exist"},
		{`"no judge"`, "'x'\ncases = { 'Y.seed' = 'search' }\n[[bug.sign]]\nrule = 'LIN/own-judge'", "M: the case Y.seed does not exist"},
		{`why =`, "cause =", "bugs.toml:7: the key bug.cause is unknown"},
		{`"no judge"`, `"x"` + missedBug, "bugs.toml:8: M is the id of an earlier bug"},
		{`"no judge"`, "'x'\nflags = ['--faults', 'luck']", `M: --faults: "luck" is unknown`},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\nmark = '('", "bugs.toml:10: error parsing regexp"},
		{`"no judge"`, "'x'\n[[defect]]\ntext = 'lost.md'", "bugs.toml:8: a defect needs"},
		{`"no judge"`, "'x'\n" + strings.Replace(listedDefect, "'defect'", "'bad'", 1), "the verdict must be"},
		{`"no judge"`, "'x'\n" + listedDefect + "cases = { 'X.seed' = 'search' }", "the case X.seed does not exist"},
		{`"no judge"`, "'x'\n" + listedDefect + "cases = { 'README.md' = 'luck' }", originRule},
		{`"no judge"`, "'x'\n" + listedDefect + "search = true", "search = true needs a case, or a run"},
		{`missed = "judge"`, `case = "README.md"`, originRule},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\norder = ['!a']", "must not begin with !"},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-jugde'", `bugs.toml:2: M: the rule "LIN/own-jugde" is unknown`},
		{`"no judge"`, "'x'\n" + listedDefect + "[[defect.sign]]\nrule = 'CRASH/assertion-a b'", "bugs.toml:8: bugs.toml: the rule"},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\nrecord = ['!a']", "only a pattern of order"},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\nmark = 'n{N}'", "a mark must not have {N}"},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\ndetail = 'n[{N}-3]'", "bugs.toml:10: error parsing regexp"},
		{`"no judge"`, "'x'\n[[bug.signs]]\nrule = 'LIN/own-judge'", "bugs.toml:8: the key bug.signs is unknown"},
		{`"no judge"`, "'x'\n[[bug.sign]]\nrule = 'LIN/own-judge'\nwhy = 'x'", "bugs.toml:10: the key bug.sign.why is unknown"},
		{`"no judge"`, "'x'\nflags = ['--server-version=v1.0.0']", "so flags must not"},
		{`"no judge"`, "'x'\nflags = ['--server-arg=1']" + strings.Replace(missedBug, `"M"`, "'N'\nflags = ['--server-arg=-1']", 1), "N: it would share the campaigns"},
	} {
		write("examples/log/bugs.toml", strings.Replace(missedBug, c.old, c.with, 1))
		command(t, 2, "table", c.want)
	}
	write("examples/log/bugs.toml", "\ufeff"+strings.ReplaceAll(missedBug, "\n", "\r\n"))
	command(t, 0, "table")
	wide := []byte{0xff, 0xfe} // UTF-16, as PowerShell writes it
	for _, c := range []byte(missedBug) {
		wide = append(wide, c, 0)
	}
	write("examples/log/bugs.toml", string(wide))
	command(t, 0, "table")
	write("examples/log/bugs.toml", missedBug)
	command(t, 2, "check M", "only a bug with a case")
	command(t, 2, "measure --store store M", "only for a bug that has a sign")
	command(t, 2, "search --store store log@default", "name a system")
	command(t, 2, "status --store nowhere", "--store: ")
	command(t, 2, "measure", "needs --store")
	command(t, 2, "check E99", `"E99" must name a system`)
}

func TestDamagedState(t *testing.T) {
	enterExample(t, missedBug)
	const whole = `{"name":"log-default-search","first_seed":1,"runs":1,"signs":{},"hits":{},"findings":null}`
	for old, with := range map[string]string{
		`null}`: `[`, `"hits":{}`: `"hits":null`, `:null`: `:[null]`, `null`: `[{"identity":"x"}]`, `-search`: `-1`, whole: `{}`,
	} {
		write("store/log-default-search/state.json", strings.Replace(whole, old, with, 1))
		command(t, 2, "status -v --store store", "log-default-search: cannot be read", "state.json: ", "delete its folder")
	}
	write("store/log-default-search/state.json", whole)
	command(t, 0, "status -v --store store", "1 runs")
}

func TestPageSaysWhatResultsLack(t *testing.T) {
	enterExample(t, strings.Replace(missedBug, `"judge"`, `"search"`, 1)+"[[bug.sign]]\nrule = 'LIN/own-judge'\n")
	hash := must(readSystems("examples"))[0].bugs[0].signsHash()
	results := `[
{"name":"log-default-1","version":"v1.0.0","first_seed":1,"runs":9,"errors":8,"cpu_seconds":20,"budget_seconds":50,"signs":{"M":"` + hash + `"}},
{"name":"log-default-search","version":"v1.0.1","first_seed":2,"runs":9,"cpu_seconds":20,"budget_seconds":50,"signs":{"M":"` + hash + `"},"failing":{"like gone.md":2}}]`
	write("examples/results.json", results)
	command(t, 0, "table")
	pageHas(t, "page.md", "not reached in 20 s, cut short, 8 of 9 runs without a result")
	pageHas(t, "examples/log/README.md", "on v1.0.0 and v1.0.1 have", "no row of the table: 2.")
	write("examples/results.json", strings.Replace(results, `"first_seed":2`, `"first_seed":1`, 1))
	command(t, 2, "table", "both begin with the seed 1")
}
