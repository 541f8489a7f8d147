package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The order of the variables in the environment of the command depends on the shell. The program and
// seed files must not notice.
func TestEnvironmentHasOneOrder(t *testing.T) {
	for _, all := range [][]string{
		{"PROGRAM_B=2", "HOME=/", "PROGRAM_A=1"},
		{"PROGRAM_A=1", "PROGRAM_B=2"},
	} {
		program, call := environment(all)
		if !slices.Equal(program, []string{"A=1", "B=2"}) || !slices.Equal(call, []string{"PROGRAM_A=1", "PROGRAM_B=2"}) {
			t.Errorf("%q: %q and %q", all, program, call)
		}
	}
}

// Commands that make no run do not wait until the program is compiled. The shell calls __complete each
// time that the user presses Tab.
func TestNeedsProgram(t *testing.T) {
	for command, want := range map[string]bool{
		"campaign mixed": true, "list mixed": false, "__complete mixed": false, "check mixed": false,
		"explain a.record": false, "view -o a.html a.record": false, "export a.seed --record -o a.record": true, "export a.seed --record --out=a.record": true,
	} {
		if got := needsProgram(strings.Fields(command)); got != want {
			t.Errorf("%s: %v, want %v", command, got, want)
		}
	}
}

// enterModule writes a module with these files, and makes its folder the working directory.
func enterModule(t *testing.T, files map[string]string) (folder string) {
	t.Helper()
	folder = filepath.Join(t.TempDir(), "my code")
	files["go.mod"] = "module mine\n\ngo 1.24\n"
	for name, text := range files {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(folder)
	return folder
}

// Folders can have blanks in their names.
func TestTestedDirectories(t *testing.T) {
	folder := enterModule(t, map[string]string{"a_test.go": "package mine\n", "b/b_test.go": "package b\n"})
	all, err := testedDirectories([]string{"./..."})
	if want := []tested{{"mine", folder, folder}, {"mine/b", filepath.Join(folder, "b"), folder}}; err != nil || !slices.Equal(all, want) {
		t.Errorf("%q, %v", all, err)
	}
}

// The report says how many tests have run and which files are missing. Without a test, it is not a pass.
// A test that is stuck shows where it waits.
func TestReportsOfTests(t *testing.T) {
	const native = "//go:build !wasip1\n\npackage mine\n\nimport \"testing\"\n\nfunc TestDisk(t *testing.T) { t.Fatal() }\n"
	enterModule(t, map[string]string{"disk_test.go": native, "native/disk_test.go": native, "a_test.go": `package mine

import (
	"testing"
	"time"
)

func TestPasses(t *testing.T) { t.Run("part", func(*testing.T) {}) }
func TestSkips(t *testing.T)  { t.Skip() }
func TestStuck(t *testing.T)  { awaitLeader() }
func awaitLeader() {
	for range time.Tick(time.Second) {
	}
}
`})
	for _, c := range []struct {
		arguments string
		code      int
		want      []string
	}{
		{". --run Disk", 3, []string{"GOOS=wasip1: disk_test.go\nnone  mine ", "; no test ran; files left out: 1\n"}},
		{". --run Skips", 3, []string{"; no test ran; 1 skipped"}},
		{". --run Passes/other", 3, []string{"; no test ran"}},
		{"./native", 3, []string{"disk_test.go\nnone  mine/native  no test ran\n"}},
		{"./... --run Passes|Skips", 0, []string{"ok    mine ", "; 2 passed; 1 skipped; files left out: 1\n", "none  mine/native "}},
		{". --run Stuck --timeout 1m", 1, []string{"mine.awaitLeader(", "FAIL  mine "}},
	} {
		var out strings.Builder
		code := runTests(strings.Fields(c.arguments), &out, &out)
		if code != c.code || slices.ContainsFunc(c.want, func(s string) bool { return !strings.Contains(out.String(), s) }) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", c.arguments, code, c.code, c.want, &out)
		}
	}
}
