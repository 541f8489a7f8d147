package mutants

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// tiny is a source tree that builds in a moment. Its simrun breaks ES/two-votes-in-term in each
// scenario whose name is in p.Broken.
var tiny = map[string]string{
	"go.mod":      "module raftsim\n\ngo 1.24\n",
	"p/a.go":      "package p\n\n// Broken is empty.\nconst Broken = \"\"\n",
	"q/a.go":      "package q\n\nconst unused = 1\n",
	"p/go.md":     "text\n",
	"p/a_test.go": "package p\n\nimport \"testing\"\n\nfunc TestBroken(t *testing.T) {\n\tif Broken != \"\" {\n\t\tt.Fatal(Broken)\n\t}\n}\n",
	"cmd/simrun/main.go": `package main

import (
	"os"
	"slices"
	"strings"

	"raftsim/p"
)

func main() {
	report := "{\"campaign\": {\"runs\": 0}}"
	first := slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "1-") })
	if strings.Contains(p.Broken, os.Args[2]) {
		report = "{\"campaign\": {\"runs\": 1, \"stopped\": true, \"broken\": [{\"signature\": \"ES/two-votes-in-term\", \"runs\": 1, \"first_run\": 1, \"first_seed\": \"1\"}]}}"
	} else if first {
		report = "{\"campaign\": {\"runs\": 7}}"
	}
	os.Stdout.WriteString(report)
}
`,
}

// tinyDiff breaks the scenarios that are named.
func tinyDiff(broken string) string {
	return "--- a/p/a.go\n+++ b/p/a.go\n@@ -3,2 +3,2 @@\n // Broken is empty.\n-const Broken = \"\"\n+const Broken = " + broken + "\n"
}

func tinyConfig(t *testing.T, root, diff string) Config {
	t.Helper()
	c := config(t)
	c.Source, c.Scenario, c.Violates = root, "", "ES"
	c.Patches = []string{filepath.Join(t.TempDir(), "my.diff")}
	if err := os.WriteFile(c.Patches[0], []byte(diff), 0o644); err != nil {
		t.Fatal(err)
	}
	return c
}

func outcomes(r *Report) (all []string) {
	for i := range r.Rows {
		all = append(all, strings.TrimSpace(r.Rows[i].Scenario+" "+string(r.Rows[i].Outcome())))
	}
	return all
}

// A change is built into the program for any location of the tree and any build settings of the
// user. The short form has all settings at once.
func TestChangeIsBuiltIn(t *testing.T) {
	broken := t.TempDir()
	stored := filepath.Join(broken, "env")
	if err := os.WriteFile(stored, []byte("GOFLAGS=-mod=vendor\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	cases := []struct {
		name string
		env  map[string]string
		link bool
	}{
		{name: "all at once", link: true, env: map[string]string{
			"PWD": broken, "GOFLAGS": "-mod=vendor -n", "GOENV": stored, "GOWORK": filepath.Join(broken, "go.work"),
			"GO111MODULE": "off", "GOOS": "plan9", "GOARCH": "386",
		}},
		{name: "as it is"},
		{name: "through a symbolic link", link: true},
		{name: "an outdated PWD", link: true, env: map[string]string{"PWD": broken}},
		{name: "modules may change", env: map[string]string{"GOFLAGS": "-mod=mod"}},
		{name: "modules are vendored elsewhere", env: map[string]string{"GOFLAGS": "-mod=vendor -v"}},
		{name: "flags that go env -w has stored", env: map[string]string{"GOENV": stored}},
		{name: "nothing is run", env: map[string]string{"GOFLAGS": "-n"}},
		{name: "a workspace of other modules", env: map[string]string{"GOWORK": filepath.Join(broken, "go.work")}},
		{name: "no modules", env: map[string]string{"GO111MODULE": "off"}},
		{name: "another system", env: map[string]string{"GOOS": "plan9", "GOARCH": "386"}},
	}
	for _, tc := range testlevel.Cases(1, cases) {
		t.Run(tc.name, func(t *testing.T) {
			root := filepath.Join(tree(t, nil), "a tree")
			for name, text := range tiny {
				if err := writeSource(filepath.Join(root, filepath.FromSlash(name)), []byte(text)); err != nil {
					t.Fatal(err)
				}
			}
			// Where git fails, as in the checkout of another user, the go command cannot ask it for
			// the version.
			if err := os.Mkdir(filepath.Join(root, ".git"), 0o755); err != nil {
				t.Fatal(err)
			}
			if tc.link {
				// The scratch folder lies in the tree that is copied into it, under another name.
				temporary := filepath.Join(root, "tmp")
				if err := os.Mkdir(temporary, 0o755); err != nil {
					t.Fatal(err)
				}
				link := filepath.Join(t.TempDir(), "a link")
				if err := os.Symlink(root, link); err != nil {
					t.Skip("this system makes no symbolic links: ", err)
				}
				root = link
				defer os.RemoveAll(temporary)
				env := map[string]string{"TMPDIR": temporary, "PWD": os.Getenv("PWD")}
				maps.Copy(env, tc.env)
				tc.env = env
			}
			c := tinyConfig(t, root, tinyDiff(`"mixed"`))
			tested := tinyConfig(t, root, "test: go test ./p -run TestBroken\n"+tinyDiff(`"mixed"`))
			tested.Violates = ""
			for key, value := range tc.env {
				t.Setenv(key, value)
			}
			r, err := Score(context.Background(), c)
			if err != nil || !slices.Equal(outcomes(r), []string{"mixed caught"}) {
				t.Fatalf("hunted: %+v, %v", r, err)
			}
			if !tc.link && tc.env != nil {
				return
			}
			r, err = Score(context.Background(), tested)
			if err != nil || !slices.Equal(outcomes(r), []string{"caught"}) {
				t.Fatalf("tested: %+v, %v", r, err)
			}
		})
	}
}

// One build hunts in all scenarios, and a bug is caught if one of them shows it.
func TestSeveralScenarios(t *testing.T) {
	c := tinyConfig(t, tree(t, tiny), tinyDiff(`"crashes calm"`))
	c.Scenario, c.Control, c.Violates = "mixed, crashes", true, "DUR,ES/two-votes-in-term"
	builds := 0
	c.Progress = func(line string) {
		if t.Log(line); strings.HasPrefix(line, "my: built in ") {
			builds++
		}
	}
	r, err := Score(context.Background(), c)
	if err != nil || !slices.Equal(outcomes(r), []string{"mixed not caught", "crashes caught"}) || builds != 1 || !r.OK() {
		t.Fatalf("%+v after %d builds, %v", r, builds, err)
	}
	if caught, tried := r.Count(); caught != 1 || tried != 1 || r.Control.Runs != 14 {
		t.Errorf("%d of %d caught; the control made %d runs", caught, tried, r.Control.Runs)
	}
	// The header names scenarios as well, and the flag wins. The short form only looks at the plan.
	c = tinyConfig(t, c.Source, "scenario: calm, crashes\nviolates: LC\n"+tinyDiff(`"calm"`))
	for flag, want := range map[string][]string{"": {"calm caught", "crashes not caught"}, "crashes": {"crashes not caught"}} {
		c.Scenario = flag
		s, err := prepare(c)
		if err != nil {
			t.Fatal(err)
		}
		hunts, _ := s.plan(&s.mutants[0])
		if !slices.EqualFunc(hunts, want, func(h hunt, outcome string) bool { return strings.HasPrefix(outcome, h.scenario+" ") }) {
			t.Errorf("--scenario %q: the hunts are %+v", flag, hunts)
		}
		if !testlevel.Night() {
			continue
		}
		if r, err = Score(context.Background(), c); err != nil || !slices.Equal(outcomes(r), want) || r.OK() != (flag == "") {
			t.Errorf("--scenario %q: %+v, %v", flag, r, err)
		}
	}
}

// A mutant that does not compile is reported as such, with the position in the changed file, and
// not as uncaught.
func TestMutantDoesNotCompile(t *testing.T) {
	root := tree(t, tiny)
	cases := []struct{ diff, want string }{
		{tinyDiff("nothing"), "p/a.go:4:16: undefined: nothing"},
		{tinyDiff("\"\"\n+import \"os\""), "p/a.go:5:1: syntax error: imports must appear before other declarations"},
		{"diff --git a/p/a.go b/p/a.go\n--- a/p/a.go\n+++ /dev/null\n@@ -1,4 +0,0 @@\n-package p\n-\n-// Broken is empty.\n-const Broken = \"\"\n", "raftsim/p: no non-test Go files in "},
	}
	for _, tc := range testlevel.Cases(1, cases) {
		c := tinyConfig(t, root, strings.Replace(tc.diff, "-3,2 +3,2", "-3,2 +3,"+map[bool]string{true: "3", false: "2"}[strings.Contains(tc.diff, "import")], 1))
		c.Scenario = "mixed,crashes"
		r, err := Score(context.Background(), c)
		if err != nil || len(r.Rows) != 1 || r.Rows[0].Outcome() != OutcomeDoesNotCompile || !strings.HasPrefix(r.Rows[0].Err.Error(), tc.want) {
			t.Errorf("%+v, %v\nwant %s", r, err, tc.want)
		}
	}
	// If the tree does not compile without the patch, the patch is not the cause.
	files := map[string]string{"p/b.go": "package p\n\nvar x = y\n"}
	for name, text := range tiny {
		files[name] = text
	}
	c := tinyConfig(t, tree(t, files), tinyDiff(`"mixed"`))
	if r, err := Score(context.Background(), c); err == nil || err.Error() != "the source tree does not build without any patch: p/b.go:3:9: undefined: y" {
		t.Errorf("a broken tree: %+v, %v", r, err)
	}
	files["go.mod"] = "module raftsim\n\ngo 1.999\n"
	c.Source = tree(t, files)
	t.Setenv("GOTOOLCHAIN", "local")
	if r, err := Score(context.Background(), c); err == nil || !strings.HasPrefix(err.Error(), "the source tree does not build without any patch: go: go.mod requires go >= 1.999 ") {
		t.Errorf("an old Go: %+v, %v", r, err)
	}
	t.Setenv("PATH", t.TempDir())
	if r, err := Score(context.Background(), c); err == nil || !strings.HasPrefix(err.Error(), "the source tree cannot be built: exec: ") {
		t.Errorf("without go: %+v, %v", r, err)
	}
}

// git diff leaves the change in the tree. It is tried there as it is, and the unmodified program is
// the one without it.
func TestTreeHasTheChange(t *testing.T) {
	files := map[string]string{}
	for name, text := range tiny {
		files[name] = strings.Replace(text, `Broken = ""`, `Broken = "mixed"`, 1)
	}
	c := tinyConfig(t, tree(t, files), tinyDiff(`"mixed"`))
	c.Control = true
	r, err := Score(context.Background(), c)
	if err != nil || !slices.Equal(outcomes(r), []string{"mixed caught"}) || !r.OK() {
		t.Fatalf("%+v, control %+v, %v", r, r.Control, err)
	}
	c.Patches = append(c.Patches, c.Patches[0])
	want := c.Patches[0] + ":1: the tree already has this change: undo it first, for example with git apply -R"
	if _, err := Score(context.Background(), c); err == nil || err.Error() != want {
		t.Errorf("beside another patch: got %v\nwant %s", err, want)
	}
}

// An invalid patch is refused before anything is built.
func TestDiffIsRefused(t *testing.T) {
	root := tree(t, tiny)
	unused := strings.NewReplacer("p/a.go", "q/a.go").Replace("--- a/p/a.go\n+++ b/p/a.go\n@@ -1,3 +1,3 @@\n package q\n \n-const unused = 1\n+const unused = 2\n")
	for _, tc := range []struct{ diff, violates, scenario, want string }{
		{tinyDiff("1"), "", "", "FILE: nothing says what the bug breaks: use --violates, like --violates ES,DUR, or a line like violates: ES, DUR before the diff"},
		{tinyDiff("1"), "XX", "", `--violates: unknown property "XX": one of ES, LAO, LM, LC, SMS, LIN, EO, DUR, LIVE, CRASH, BOUND, CFG, SESS, LOCK, ROUTE`},
		{tinyDiff("1"), "ES/two-vote-in-term", "", `--violates: no checker has the rule "ES/two-vote-in-term": did you mean "ES/two-votes-in-term"?`},
		{"violates: ES/two-vote-in-term\n" + tinyDiff("1"), "", "", `FILE:1: no checker has the rule "ES/two-vote-in-term": did you mean "ES/two-votes-in-term"?`},
		{tinyDiff("1"), "ES", "mixed,crashs", `--scenario: unknown scenario "crashs": did you mean "crashes"?`},
		{tinyDiff("1"), "ES", "mixed,mixed", `--scenario: scenario "mixed" is named twice`},
		{unused, "ES", "", "FILE:1: q/a.go is not compiled into simrun, so no run can show the change. Change a file that is"},
		{strings.ReplaceAll(unused, "package q", "package z"), "ES", "", `FILE:3: hunk 1 does not apply to q/a.go: its line 1 is "package q", not "package z"`},
	} {
		c := tinyConfig(t, root, tc.diff)
		c.Violates, c.Scenario = tc.violates, tc.scenario
		c.Progress = func(line string) { t.Errorf("it did something: %s", line) }
		want := strings.Replace(tc.want, "FILE", c.Patches[0], 1)
		if _, err := Score(context.Background(), c); err == nil || err.Error() != want {
			t.Errorf("got %v\nwant %s", err, want)
		}
	}
}
