package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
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

func TestValuesOfTheEnvironmentStayOutOfFilesAndCommands(t *testing.T) {
	const secret = "made-up-key"
	enterModule(t, map[string]string{"main.go": "package main\n\nfunc main() {}\n"})
	t.Setenv("PROGRAM_KEY", secret)
	out := hostedCommand(t, cli.ExitViolation, "run calm --save a.seed", `PROGRAM_KEY="${PROGRAM_KEY?}"`)
	out += string(must(os.ReadFile("a.seed")))
	if strings.Contains(out, secret) {
		t.Error(out)
	}
	hostedCommand(t, cli.ExitViolation, "replay a.seed", "this is the same run")
	must(0, os.Unsetenv("PROGRAM_KEY"))
	hostedCommand(t, cli.ExitUsage, "replay a.seed", `"PROGRAM_KEY", which is not set`)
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
		code := run(strings.Fields("test "+c.arguments), &out, &out)
		if code != c.code || slices.ContainsFunc(c.want, func(s string) bool { return !strings.Contains(out.String(), s) }) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", c.arguments, code, c.code, c.want, &out)
		}
	}
}
