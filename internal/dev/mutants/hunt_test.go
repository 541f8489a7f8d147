package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

const tinyBug = "package p\n\nconst Finding = \"LM/logs-differ\"\n\n// the end\n"

// tiny is a source tree that builds in a moment. Each of its runs has one finding.
var tiny = changes{
	"go.mod": []byte("module raftsim\n\ngo 1.27\n"),
	"p/p.go": []byte(tinyBug),
	"p/p_test.go": []byte(`package p

import ("os"; "strings"; "testing")

func TestValue(t *testing.T) { if Finding[0] != 'L' { t.Fail() } }
func TestFails(t *testing.T) { t.Fail() }
func TestSkips(t *testing.T) { t.Skip() }
func TestSource(t *testing.T) { if text, _ := os.ReadFile("p.go"); !strings.Contains(string(text), "LM/") { t.Fail() } }
`),
	runsProgram + "/main.go": []byte(`package main

import ("os"; "raftsim/p")

func main() {
	if p.Finding == "" { os.Exit(1) }
	os.Stdout.WriteString("{\"Seed\": 7, \"Findings\": [\"" + p.Finding + "\"]}\n")
}
`),
}

// The tree is behind a symbolic link, and the temporary folder is in its git repository. Neither may hide a bug.
func TestVerdicts(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	tree, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
	err := errors.Join(tiny.write(tree), exec.Command("git", "init", "-q", tree).Run(), os.Mkdir(tree+"/.tmp", 0o755), os.Symlink(tree, link))
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(link)
	t.Setenv("TMPDIR", tree+"/.tmp")
	const twoVotes = `"ES/two-votes-in-term"`
	for _, tc := range []struct{ header, finding, want string }{
		{"violates: ES", twoVotes, "x: caught by ES/two-votes-in-term in mixed, seed 7\n1 of 1 caught"},
		{"violates: ES/two-leaders-in-term", twoVotes, "NOT caught: 9 runs of mixed do not break ES/two-leaders-in-term"},
		{"violates: LM", `"LM/other"`, "NOT caught: seed 7 of mixed breaks LM/logs-differ without the bug too"},
		{"violates: ES", `""`, "NOT caught: the runs failed"},
		{"violates: ES", "nothing", "undefined: nothing"},
		{"test: go test ./p -run TestValue", twoVotes, "x: caught by go test ./p -run TestValue"},
		{"test: go test ./p -run TestSource", twoVotes, "x: caught by go test ./p -run TestSource"},
		{"test: go test ./p -run TestValue", `"LM/other"`, "NOT caught: go test ./p -run TestValue passes"},
		{"test: go test ./p -run TestFails", twoVotes, "fails without the bug too"},
		{"test: go test ./p -run TestSkips", twoVotes, "neither passes nor fails"},
	} {
		const diff = "%s\n\ndiff --git a/p/p.go b/p/p.go\n--- a/p/p.go\n+++ b/p/p.go\n@@ -2,3 +2,3 @@\n \n-const Finding = \"LM/logs-differ\"\n+const Finding = %s\n \n"
		if err := os.WriteFile("x.patch", fmt.Appendf(nil, diff, tc.header, tc.finding), 0o644); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		err := run(t.Context(), options{runs: 9}, []string{"x.patch"}, &out)
		if isCaught := strings.HasPrefix(tc.want, "x: caught"); !strings.Contains(out.String(), tc.want) || isCaught != (err == nil) {
			t.Errorf("%s, with %s: %v\n%s\nwant %s", tc.header, tc.finding, err, &out, tc.want)
		}
	}
	if readText(t, "p/p.go") != tinyBug {
		t.Error("the source tree has changed")
	}
	if err := (changes{"p/p.go": []byte("package p\n")}).write(tree); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), options{}, []string{"x.patch"}, os.Stdout); err == nil || !strings.Contains(err.Error(), "x.patch: git apply") {
		t.Errorf("a patch that does not apply: %v", err)
	}
}
