package auto

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/mutants/probe"
)

// small is a source tree that builds in a moment. A run calls p.Run, and breaks the rule that this
// returns. This function is large enough for a copy with mutants; see package derive.
var small = map[string]string{
	"go.mod":             "module raftsim\n\ngo 1.26\n",
	"cmd/simrun/main.go": "package main\n\nimport _ \"raftsim/p\"\n\nfunc main() {}\n",
	"internal/tools/mutants/probe/runs.go": `package probe

import "raftsim/p"

func runs(job *Job) (func(uint64, *Answer), error) {
	return func(run uint64, a *Answer) {
		_, seed := job.Seed(run)
		if a.Failed = p.Check(9); a.Failed != "" {
			a.Refused = true
			return
		}
		a.Digest, a.Rule = p.Run(seed)
	}, nil
}
`,
	"q/q.go": "package q\n",
	"p/p.go": `package p

func Run(seed uint64) (digest uint64, rule string) {
	if seed > 900 {
		return seed * 3, ""
	}
	if vote(seed) != 1 {
		return seed, "ES/two-votes-in-term"
	}
	if seed == 5 || seed == 7 {
		digest = seed
		digest += count(seed)
	}
	return digest + count(seed) + fill() + pick(seed), ""
}

func vote(seed uint64) uint64 { return min(seed, 1) }

func count(seed uint64) (n uint64) {
	for n < seed {
		n++
	}
	return n
}

func fill() uint64 {
	var all [][]byte
	for {
		if len(all) == 3 {
			break
		}
		all = append(all, make([]byte, size))
	}
	return 0
}

const size = 1 << 20

func pick(seed uint64) uint64 { return [2]uint64{}[seed%2] }

func Check(workers int) (problem string) {
	if workers < 1 {
		return "there must be workers"
	}
	return ""
}
`,
}

// tree writes a source tree. It has the packages that the program with mutants needs.
func tree(t *testing.T, files map[string]string) string {
	t.Helper()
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
	for name, text := range files {
		write(name, []byte(text))
	}
	return root
}

func config(t *testing.T, root string) Config {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	return Config{
		Source: root, Packages: []string{"p"}, Scenarios: []string{"calm"}, First: 1, Runs: 20, Time: time.Second, Workers: 2,
		Results: filepath.Join(t.TempDir(), "results.jsonl"), Cache: strings.TrimSpace(string(cache)),
		Progress: func(line string) { t.Log(line) },
		limits:   probe.Job{Time: 200 * time.Millisecond, Memory: 100 << 20},
	}
}

// wantSmall has the mutants of the small tree with their results.
const wantSmall = `
Run:negate:1: if seed <= 900 {: not seen
Run:true:1: if true {: not seen
Run:false:1: if false {: same runs
Run:bound:1: if seed >= 900 {: same runs
Run:constant:1: if seed > 2*900 {: same runs
Run:return:1: (removed): never executed
Run:constant:2: return seed * 4, "": never executed
Run:negate:2: if vote(seed) == 1 {: caught ES/two-votes-in-term
Run:true:2: if true {: caught ES/two-votes-in-term
Run:false:2: if false {: same runs
Run:constant:3: if vote(seed) != 2 {: caught ES/two-votes-in-term
Run:return:2: (removed): never executed
Run:negate:3: if seed != 5 || seed == 7 {: not seen
Run:false:3: if false || seed == 7 {: not seen
Run:true:3: if true || seed == 7 {: not seen
Run:constant:4: if seed == 6 || seed == 7 {: not seen
Run:negate:4: if seed == 5 || seed != 7 {: not seen
Run:false:4: if seed == 5 || false {: not seen
Run:constant:5: if seed == 5 || seed == 8 {: not seen
Run:remove:1: (removed): not seen
Run:remove:2: (removed): not seen
vote:minmax:1: func vote(seed uint64) uint64 { return max(seed, 1) }: caught ES/two-votes-in-term
vote:constant:1: func vote(seed uint64) uint64 { return min(seed, 2) }: caught ES/two-votes-in-term
count:remove:1: (removed): not seen
count:bound:1: for n <= seed {: not seen
count:remove:2: (removed): caught BOUND/run-without-end
fill:negate:1: if len(all) != 3 {: same runs
fill:true:1: if true {: same runs
fill:false:1: if false {: failed calm seed 1: the run needs more than 100 MB of memory
fill:constant:1: if len(all) == 4 {: same runs
fill:remove:1: (removed): failed calm seed 1: the run needs more than 100 MB of memory
fill:remove:2: (removed): caught BOUND/run-without-end
fill:constant:2: all = append(all, make([]byte, 2*size)): same runs
fill:constant:3: return 1: not seen
pick:constant:1: func pick(seed uint64) uint64 { return [2]uint64{}[seed%3] }: failed calm seed 2: the process ended: panic: runtime error: index out of range [2] with length 2
Check:negate:1: if workers >= 1 {: refused calm seed 1: there must be workers
Check:true:1: if true {: refused calm seed 1: there must be workers
Check:false:1: if false {: same runs
Check:bound:1: if workers <= 1 {: same runs
Check:constant:1: if workers < 2 {: same runs
Check:return:1: (removed): never executed
`

func summary(r *Report) string {
	text := "\n"
	for i := range r.Results {
		one := &r.Results[i]
		text += strings.TrimSpace(fmt.Sprintf("%s: %s: %s %s%s", strings.TrimPrefix(one.ID, "p/p.go:"), one.After, one.Class, one.Rule, one.Failure)) + "\n"
	}
	return text
}

func TestClasses(t *testing.T) {
	c := config(t, tree(t, small))
	r, err := Test(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	if got := summary(r); got != wantSmall {
		t.Errorf("got %s\nwant %s", got, wantSmall)
	}
}

// A second start tests only the mutants that have no result yet, and gives the same report. The list
// of harmless mutants changes no result.
func TestResume(t *testing.T) {
	c := config(t, tree(t, small))
	c.Sample, c.Seed, c.Workers = 12, 3, 1
	want, err := Test(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	c.Results = filepath.Join(t.TempDir(), "a new folder", "results.jsonl")
	ctx, interrupt := context.WithCancel(context.Background())
	c.Progress = func(line string) {
		if strings.HasPrefix(line, "4 of 12: ") {
			interrupt()
		}
	}
	r, err := Test(ctx, c)
	if !errors.Is(err, context.Canceled) || len(r.Results) < 4 || r.Untried != 12-len(r.Results) {
		t.Fatalf("after an interrupt: %+v, %v", r, err)
	}
	// The machine stopped while a line was written.
	file, err := os.OpenFile(c.Results, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	file.WriteString(`{"key": "x`)
	file.Close()

	c.Harmless = filepath.Join(t.TempDir(), "harmless.toml")
	list := "[[harmless]]\nmutant = \"p/p.go:count:*\"\nreason = \"it counts\"\n[[harmless]]\nmutant = \"p/p.go:vote:constant:7\"\nreason = \"gone\"\n" +
		"[[harmless]]\nmutant = \"q/q.go:f:negate:1\"\nreason = \"of another package\"\n"
	if err := os.WriteFile(c.Harmless, []byte(list), 0o644); err != nil {
		t.Fatal(err)
	}
	var tested []string
	c.Progress = func(line string) {
		if strings.Contains(line, ": p/p.go:") && !strings.HasPrefix(line, "warning: ") {
			tested = append(tested, line)
		}
	}
	again, err := Test(context.Background(), c)
	if err != nil || len(tested) != r.Untried || summary(again) != summary(want) {
		t.Errorf("%v; tested %q, want %d\ngot %s\nwant %s", err, tested, r.Untried, summary(again), summary(want))
	}
	if len(again.Unmatched) != 1 || again.Unmatched[0].Mutant != "p/p.go:vote:constant:7" || !strings.HasPrefix(again.Unmatched[0].Near, "p/p.go:vote:constant:") || !strings.HasSuffix(again.Unmatched[0].Place, "harmless.toml:4") {
		t.Errorf("entries without a mutant: %+v", again.Unmatched)
	}
	excused := 0
	for i := range again.Results {
		one := &again.Results[i]
		if one.Excused() != (one.Class == NotSeen && strings.Contains(one.ID, ":count:")) {
			t.Errorf("%s, %s: excused is %t", one.ID, one.Class, one.Excused())
		}
		if one.Excused() {
			excused++
		}
	}
	if excused == 0 || again.CountExcused("p") != excused || again.Count("", NotSeen)+excused != want.Count("", NotSeen) {
		t.Errorf("%d excused, %d counted", excused, again.CountExcused("p"))
	}
	if !testlevel.Night() {
		return
	}
	// A larger budget is another question, but a caught mutant stays caught.
	c.Time, tested = 2*c.Time, nil
	if _, err := Test(context.Background(), c); err != nil || len(tested) != 12-want.Count("", Caught) {
		t.Errorf("%v; with a larger budget it tested %q", err, tested)
	}
}

// Invalid input is refused before anything is built.
func TestRefused(t *testing.T) {
	root := tree(t, small)
	file := func(name, text string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	notes := file("notes.txt", "my notes\n")
	short := file("short.txt", "my notes")
	for _, tc := range []struct {
		packages, results, harmless, want string
	}{
		{packages: "q", want: `"q" is not a package of simrun: `},
		{packages: "raftsim/P", want: `"raftsim/P" is not a package of simrun: did you mean "p"?`},
		{packages: "p ./p/", want: "package p is named twice"},
		{packages: "p", results: notes, want: "notes.txt:1: it is not a file with results of mutants"},
		{packages: "p", results: short, want: "short.txt: it is not a file with results of mutants"},
		{packages: "p", harmless: "[[harmless]]\nmutant = 1\n", want: "harmless.toml"},
		{packages: "p", harmless: "[[harmless]]\nmutant = \"p/p.go:Run:negate:1\"\n", want: "harmless.toml:1: the entry has no reason"},
		{packages: "p", harmless: "\n[[harmless]]\nmutant = \"p\"\nreason = \"r\"\n", want: "harmless.toml:2: mutant = \"p\": must be an id"},
		{packages: "p", harmless: "\n[[harmless]]\nmutant = \"p/q.go:a:negate:1\"\nreason = \"r\"\n", want: "harmless.toml:2: mutant = \"p/q.go:a:negate:1\": the tree has no source file p/q.go: did you mean p/p.go?"},
		{packages: "p", harmless: "[[harmless]]\nmutation = \"p\"\n", want: `unknown key "harmless.mutation"`},
		{packages: "p", harmless: strings.Repeat("[[harmless]]\nmutant = \"p/p.go:a:negate:1\"\nreason = \"r\"\n", 2), want: "harmless.toml:4: p/p.go:a:negate:1 is already in "},
	} {
		c := config(t, root)
		c.Packages, c.Results = strings.Fields(tc.packages), cmp.Or(tc.results, c.Results)
		if tc.harmless != "" {
			c.Harmless = file("harmless.toml", tc.harmless)
		}
		c.Progress = func(line string) { t.Errorf("it did something: %s", line) }
		if _, err := Test(context.Background(), c); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("got %v\nwant %s", err, tc.want)
		}
	}
	for _, path := range []string{notes, short} {
		if text, err := os.ReadFile(path); err != nil || strings.TrimSpace(string(text)) != "my notes" {
			t.Errorf("%s has now %q, %v", path, text, err)
		}
	}
}

// The list of the project is well-formed, and names functions that exist.
func TestHarmlessFile(t *testing.T) {
	root := filepath.Join("..", "..", "..", "..")
	list, err := readHarmless(filepath.Join(root, filepath.FromSlash(HarmlessFile)))
	if err != nil || len(list) == 0 {
		t.Fatalf("%d entries, %v", len(list), err)
	}
	for _, h := range list {
		file, rest, _ := strings.Cut(h.Mutant, ":")
		function, _, _ := strings.Cut(rest, ":")
		text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(file)))
		if name := function[strings.LastIndexByte(function, '.')+1:]; err != nil || name != "*" && !strings.Contains(string(text), name+"(") {
			t.Errorf("%s: %s is gone: %v", h.Place, h.Mutant, err)
		}
	}
}
