package derive

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// derive returns the program with the mutants of a file.
func derive(t *testing.T, source string) *Program {
	t.Helper()
	root := t.TempDir()
	selector, err := os.ReadFile(filepath.Join("..", "planted", "planted.go"))
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.mod": "module raftsim\n\ngo 1.26\n", "p/p.go": source, "internal/tools/mutants/planted/planted.go": string(selector),
	} {
		path := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	golang := func(ctx context.Context, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir, cmd.Env = root, append(os.Environ(), "PWD="+root, "GOWORK=off")
		return cmd
	}
	p, err := Packages(context.Background(), root, golang, []string{"p"})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

const sample = `package p

import "time"

type state int

const (
	idle state = iota
	busy
)

type timer struct {
	wait  time.Duration
	state state
}

func (t *timer) due(now, since time.Duration) bool {
	if t.state == busy || // a timer that works
		now < since {
		return false
	}
	return now-since >= t.wait+2*time.Second
}

func (t *timer) set(at *[4]time.Duration, n int) {
	for i := range at {
		at[i] = max(t.wait, 5)
		if n > 0 && i == n {
			continue
		}
		switch {
		case !t.due(0, 0):
			return
		}
	}
	t.state = busy
	if t.wait > 0 {
		t.wait--
	}
}
`

func lines(p *Program) (all []string) {
	for _, m := range p.Mutants {
		all = append(all, fmt.Sprintf("%d %s %s", m.Line, strings.TrimPrefix(m.ID, "p/p.go:"), m.After))
	}
	return all
}

// The mutants change what can be wrong, but not names of states, and not what must be constant or
// must return.
func TestMutants(t *testing.T) {
	want := strings.Split(strings.TrimSpace(`
18 timer.due:negate:1 if t.state != busy ||
18 timer.due:false:1 if false ||
18 timer.due:true:1 if true ||
19 timer.due:false:2 false {
19 timer.due:bound:1 now <= since {
20 timer.due:return:1 (removed)
20 timer.due:constant:1 return true
22 timer.due:negate:2 return now-since < t.wait+2*time.Second
22 timer.due:bound:2 return now-since > t.wait+2*time.Second
22 timer.due:constant:2 return now-since >= t.wait+2*2*time.Second
26 timer.set:remove:1 (removed)
27 timer.set:remove:2 (removed)
27 timer.set:minmax:1 at[i] = min(t.wait, 5)
27 timer.set:constant:1 at[i] = max(t.wait, 6)
28 timer.set:true:1 if true && i == n {
28 timer.set:false:1 if false && i == n {
28 timer.set:bound:1 if n >= 0 && i == n {
28 timer.set:constant:2 if n > 1 && i == n {
28 timer.set:negate:1 if n > 0 && i != n {
28 timer.set:true:2 if n > 0 && true {
29 timer.set:remove:3 (removed)
32 timer.set:negate:2 case t.due(0, 0):
32 timer.set:true:3 case true:
32 timer.set:false:2 case false:
32 timer.set:constant:3 case !t.due(1, 0):
32 timer.set:constant:4 case !t.due(0, 1):
33 timer.set:return:1 (removed)
36 timer.set:remove:4 (removed)
37 timer.set:negate:3 if t.wait <= 0 {
37 timer.set:true:4 if true {
37 timer.set:false:3 if false {
37 timer.set:bound:2 if t.wait >= 0 {
37 timer.set:constant:5 if t.wait > 1 {
38 timer.set:remove:5 (removed)
`), "\n")
	p := derive(t, sample)
	if got := lines(p); !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
	// Positions in the program mean the lines of the original. Only the second function is large,
	// so it has a copy.
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, "p.go", p.Files[0].Source, 0)
	if err != nil {
		t.Fatal(err)
	}
	var places []string
	ast.Inspect(tree, func(n ast.Node) bool {
		if r, ok := n.(*ast.ReturnStmt); ok {
			places = append(places, fmt.Sprint(set.Position(r.Pos()).Line))
		}
		return true
	})
	if got, want := strings.Join(places, " "), "20 22 25 33 33"; got != want {
		t.Errorf("return statements are in the lines %s, want %s\n%s", got, want, p.Files[0].Source)
	}
}

// An edit of one function leaves the ids of all others as they are, and a seed draws the same ones.
func TestIDsSurviveEdits(t *testing.T) {
	edited := strings.Replace(sample, "func (t *timer) due(", "func first(a int) bool { return a > 1 }\n\nfunc (t *timer) due(", 1)
	edited = strings.Replace(edited, "\t\tt.wait--\n\t}\n", "\t\tt.wait--\n\t}\n\tt.wait = 7\n", 1)
	before, after := derive(t, sample).Mutants, derive(t, edited).Mutants
	for _, m := range before {
		at := slices.IndexFunc(after, func(o Mutant) bool { return o.ID == m.ID })
		if at < 0 || after[at].Before != m.Before || after[at].After != m.After {
			t.Errorf("%s: %s is gone", m.ID, m.After)
		}
	}
	if len(after) != len(before)+5 {
		t.Errorf("%d mutants became %d", len(before), len(after))
	}
	drawn, same := Draw(before, 9, 4), 0
	if len(drawn) != 9 || !slices.Equal(drawn, Draw(before, 9, 4)) || slices.Equal(drawn, Draw(before, 9, 5)) {
		t.Errorf("drawn: %v", drawn)
	}
	for _, m := range Draw(after, 9, 4) {
		if slices.ContainsFunc(drawn, func(o Mutant) bool { return o.ID == m.ID }) {
			same++
		}
	}
	if same < 6 {
		t.Errorf("after an edit, only %d of 9 are the same", same)
	}
	if all := Draw(before, 1000, 1); !slices.Equal(all, before) {
		t.Errorf("a large sample has %d of %d", len(all), len(before))
	}
}

// Mutants that do not compile are left out. The others stay.
func TestDoesNotCompile(t *testing.T) {
	p := derive(t, "package p\n\ntype flag bool\n\nfunc less(a, b int) (flag, bool) {\n\tvar f flag = a == b\n\treturn f, a == b\n}\n")
	if got, want := lines(p), []string{"7 less:negate:1 return f, a != b"}; !slices.Equal(got, want) || p.Left != 1 {
		t.Errorf("%d left out, got %q\nwant %q", p.Left, got, want)
	}
}
