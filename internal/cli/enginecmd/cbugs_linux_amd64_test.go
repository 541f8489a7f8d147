package enginecmd

import (
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestBugsOfCGetNoSetupAdvice(t *testing.T) {
	enterCopy(t, "cbugs")
	deadlock := []string{"LIVE/", "n1 has a deadlock"}
	for bug, want := range map[string][]string{"go-locks": deadlock, "c-locks": deadlock, "exception": {"gap"}, "crash": {"SIGSEGV"}} {
		if out := simrun(t, cli.ExitViolation, "--cluster . run calm --server-arg "+bug, want...); strings.Contains(out, "setup:") {
			t.Errorf("%s:\n%s", bug, out)
		}
	}
}
