package enginecmd

import (
	"debug/elf"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// user looks at the stopped process, and then presses Enter.
type user func()

func (u user) Read(b []byte) (int, error) {
	u()
	return copy(b, "\n"), nil
}

func TestDebugStopsOnceAndKeepsTheSteps(t *testing.T) {
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	for line, want := range map[string]string{
		"--debug n1@1s campaign":  "run or replay",
		"run calm --debug":        "--debug needs a value",
		"--debug n1 run calm":     "a process and a virtual time",
		"--debug=n1@-1s run calm": "a process and a virtual time",
		"--debug n9@1s run calm":  `no process "n9"; it has n1, c1`,
	} {
		command(t, cli.ExitUsage, line, want)
	}
	buildsServers(t)
	_, want, _ := strings.Cut(command(t, cli.ExitPass, "run calm --seed 2 --twice"), "digest ")
	_, want, _ = strings.Cut(want, ",") // only the digest differs
	var out, notes strings.Builder
	stops := 0
	defer func(old io.Reader) { keyboard = old }(keyboard)
	keyboard = user(func() {
		stops++
		parts := regexp.MustCompile(`n1 is process (\d+)\. It waits for its turn at 1\.\d+s(?s:.*)gdb -p \d+ -x '(.*)'`).FindStringSubmatch(notes.String())
		if parts == nil {
			t.Errorf("got %q", &notes)
			return
		}
		program := must(elf.Open(fmt.Sprintf("/proc/%s/exe", parts[1])))
		defer program.Close()
		if _, err := program.DWARF(); err != nil || !strings.Contains(string(must(os.ReadFile(parts[2]))), must(os.Getwd())) {
			t.Errorf("a debugger does not find the source: %v", err)
		}
	})
	if code := run(strings.Fields("--debug n1@1.5s run calm --seed 2 --twice"), &out, &notes); code != cli.ExitPass || stops != 1 || !strings.HasSuffix(out.String(), want) || want == "" {
		t.Errorf("exit code %d after %d stops\n%s%s\nwant\n%s", code, stops, &notes, &out, want)
	}
	command(t, cli.ExitPass, "run calm --debug n1@1h", "the run did not stop")
}
