//go:build linux && amd64

package enginecmd

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/gotest"
	"raftsim/scenarios"
)

func TestEndlessLoopEndsTheCommand(t *testing.T) {
	const child = "RAFTSIM_TEST_SIGNALLED"
	if os.Getenv(child) != "" {
		os.Exit(runSimrun([]string{"test", "--put-last=0"}, os.Stderr, os.Stderr))
	}
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": "package mine\n\nimport (\"os\"; \"testing\")\n\nfunc TestLoop(t *testing.T) { if os.Getenv(\"SKIP\") != \"\" { t.Skip() }; " +
		"if os.Getenv(\"MENDED\") == \"\" { t.Error(\"bug\"); for {} } }\n\nfunc TestOther(t *testing.T) {}\n"})
	compileOnce(t)
	out := simrun(t, cli.ExitInternal, "test -v --hang 2s", "FAIL  mine  seed 1: the run did not end within 2s; it is in TestLoop, at mine.TestLoop (a_test.go:5)",
		"; failed before: TestLoop: a_test.go:5: bug")
	replay := commandIn(t, out, "replay")
	simrun(t, cli.ExitInternal, replay+" --hang 2s", "mine.TestLoop")
	simrun(t, cli.ExitInconclusive, replay+" --env SKIP=1", "TestLoop has not passed")
	simrun(t, cli.ExitPass, replay+" --env MENDED=1")

	system := &gotest.System{Package: Package{Name: "mine"}}
	must(0, compileSystem(system, t.Context(), io.Discard))
	first := must(must(scenarios.NewCatalogue(system.Scenario())).Case("mine", 1))
	if _, err := system.Keep(first, "", "kept", time.Millisecond); err == nil || !strings.Contains(err.Error(), "stopped") {
		t.Errorf("the run for the log ends with %v", err)
	}

	c := exec.CommandContext(t.Context(), must(os.Executable()), "-test.run=^"+t.Name()+"$")
	c.Env = append(os.Environ(), child+"=1")
	lines := bufio.NewScanner(must(c.StderrPipe()))
	must(0, c.Start())
	for lines.Scan() && !strings.Contains(lines.Text(), "found mine  seed 1: TestLoop: a_test.go:5: bug") {
	}
	must(0, c.Process.Signal(syscall.SIGTERM))
	var rest string
	for lines.Scan() {
		rest += lines.Text() + "\n"
	}
	if err := c.Wait(); !errors.As(err, new(*exec.ExitError)) || c.ProcessState.ExitCode() != cli.ExitInterrupted ||
		!strings.Contains(rest, "FAIL  mine  1 of 1 seeds fail") || !strings.Contains(rest, "mine-TEST-failed-1") {
		t.Errorf("after SIGTERM: %v\n%s", err, rest)
	}
}
