package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
)

func mutantsCommand(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	var out, complaint bytes.Buffer
	code = MainOf(cat, Options{Name: "simrun"}, append([]string{"mutants"}, args...), &out, &complaint)
	return code, out.String(), complaint.String()
}

func TestMutantsHelpFitsTheTerminal(t *testing.T) {
	code, help, _ := mutantsCommand(t, "--help")
	if code != ExitPass {
		t.Errorf("exit code %d", code)
	}
	for _, line := range strings.Split(help, "\n") {
		if utf8.RuneCountInString(line) > 80 {
			t.Errorf("too wide: %s", line)
		}
	}
	for _, key := range []string{"row:", "violates:", "scenario:", "title:", "source:", "note:", "test:"} {
		if !strings.Contains(help, "\n    "+key+" ") {
			t.Errorf("the help does not explain %s", key)
		}
	}
}

// The exit code and the report tell a patch that does not compile from a bug that is not caught.
func TestMutantsExitCodes(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	// The cache that this test was built with has the packages of Go.
	caches := t.TempDir()
	if err := os.Symlink(strings.TrimSpace(string(cache)), filepath.Join(caches, "raftsim-mutants")); err != nil {
		t.Skip("this system makes no symbolic links: ", err)
	}
	t.Setenv("XDG_CACHE_HOME", caches)

	root := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	write("go.mod", "module raftsim\n\ngo 1.24\n")
	write("cmd/simrun/os.go", "package main\n\nimport \"os\"\n\nvar stdout = os.Stdout\n")
	write("cmd/simrun/main.go", `package main

const report = "{\"campaign\": {\"first_runs\": [{\"digest\": \"1\"}]}}"

func main() { stdout.WriteString(report) }
`)
	diff := func(name, report string) string {
		return write(name, "--- a/cmd/simrun/main.go\n+++ b/cmd/simrun/main.go\n@@ -1,3 +1,3 @@\n package main\n \n"+
			`-const report = "{\"campaign\": {\"first_runs\": [{\"digest\": \"1\"}]}}"`+"\n+const report = "+report+"\n")
	}
	caught := diff("caught.diff", `"{\"campaign\": {\"runs\": 1, \"stopped\": true, \"broken\": [{\"signature\": \"ES/two-votes-in-term\", \"runs\": 1, \"first_run\": 1, \"first_seed\": \"1\"}]}}"`)
	missed := diff("missed.diff", `"{\"campaign\": {\"first_runs\": [{\"digest\": \"1\"}] }}"`)
	changed := diff("changed.diff", `"{\"campaign\": {\"first_runs\": [{\"digest\": \"2\"}]}}"`)
	broken := diff("broken.diff", "nothing")
	for _, tc := range []struct {
		name    string
		patches []string
		code    int
		outcome []string
		last    string // line on stderr
	}{
		{"caught", []string{caught}, ExitPass, []string{"caught"}, "caught: caught"},
		{"not caught", []string{caught, missed}, ExitViolation, []string{"caught", "not caught"}, "missed: not caught"},
		{"does not compile", []string{broken, missed, caught}, ExitUsage, []string{"does not compile", "not caught", "caught"},
			"simrun: " + broken + ": the tree does not compile with this patch: cmd/simrun/main.go:3:16: undefined: nothing"},
	} {
		args := []string{"--source", root, "--violates", "ES", "--format", "json"}
		for _, patch := range tc.patches {
			args = append(args, "--patch", patch)
		}
		code, stdout, stderr := mutantsCommand(t, args...)
		lines := strings.Split(strings.TrimSpace(stderr), "\n")
		if code != tc.code || lines[len(lines)-1] != tc.last {
			t.Errorf("%s: exit code %d, want %d\n%s", tc.name, code, tc.code, stderr)
		}
		var report struct {
			Mutants struct{ Mutants []struct{ Outcome string } }
		}
		if err := json.Unmarshal([]byte(stdout), &report); err != nil || len(report.Mutants.Mutants) != len(tc.outcome) {
			t.Fatalf("%s: %v\n%s", tc.name, err, stdout)
		}
		for i, want := range tc.outcome {
			if got := report.Mutants.Mutants[i].Outcome; got != want {
				t.Errorf("%s: mutant %d: %s, want %s", tc.name, i, got, want)
			}
		}
	}
	_, text, _ := mutantsCommand(t, "--source", root, "--violates", "ES", "--patch", caught, "--patch", broken)
	const want = `broken: does not compile: cmd/simrun/main.go:3:16: undefined: nothing
  changes cmd/simrun/main.go
caught: caught in mixed by ES/two-votes-in-term: run 1, seed 1, TIME of CPU
  changes cmd/simrun/main.go
  to make that run again, add --keep
1 of 2 caught with up to 1m0s of CPU for each hunt
`
	if text = regexp.MustCompile(`\d+\.\d\ds`).ReplaceAllString(text, "TIME"); text != want {
		t.Errorf("the report is\n%s\nwant\n%s", text, want)
	}
	for patch, want := range map[string]string{missed: "the patch changes no run of 1 seeds", changed: "the patch changes 1 of 1 runs, but no run broke ES"} {
		_, text, _ := mutantsCommand(t, "--source", root, "--violates", "ES", "--patch", patch, "--keep")
		if !strings.Contains(text, want) || !strings.Contains(text, "  reproduce: ") {
			t.Errorf("want %q and a command in\n%s", want, text)
		}
		if _, kept, ok := strings.Cut(text, "\nkept: "); ok {
			os.RemoveAll(strings.TrimSpace(kept))
		}
	}
	_, text, _ = mutantsCommand(t, "--source", root, "--violates", "ES", "--patch", caught, "--keep")
	text = regexp.MustCompile(`\\\n +`).ReplaceAllString(text, "")
	again := regexp.MustCompile(`\n  reproduce: +(\S+simrun-mutant\S*) run mixed --seed 1\n`).FindStringSubmatch(text)
	if again == nil {
		t.Fatalf("no command to make the run again:\n%s", text)
	}
	if _, err := os.Stat(again[1]); err != nil {
		t.Error(err)
	}
	if _, kept, ok := strings.Cut(text, "\nkept: "); ok {
		os.RemoveAll(strings.TrimSpace(kept))
	}
}
