//go:build linux && amd64

package enginecmd

import (
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestTheRunThatShowsAPanicEndsThere(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": `package mine

import "testing"

func TestCrash(t *testing.T) { panic("planted") }
`})
	simrun(t, cli.ExitViolation, "test -count 1 --shrink 0")
	file, later := must(filepath.Glob("simrun-out/*.seed"))[0], "AGAIN with the remaining tests"
	simrun(t, cli.ExitViolation, "replay --trace --story "+file, later)
	for line, code := range map[string]int{"replay --story ": cli.ExitViolation, "explain --all --follow AGAIN ": cli.ExitPass} {
		if out := simrun(t, code, line+file, "planted"); strings.Contains(out, later) || strings.Contains(out, "has changed") {
			t.Errorf("%s:\n%s", line, out)
		}
	}
}

// An experiment would find the true path again.
func TestExplainAndStoryTakeTheCauseFromTheFile(t *testing.T) {
	enterMissingSync(t)
	simrun(t, cli.ExitViolation, "--cluster . run mixed --seed 3 --save a.seed", "DUR/missing-sync")
	edit("a.seed", "/data/", "/elsewhere/")
	simrun(t, cli.ExitPass, "explain a.seed", "The cause", "A sync of the folder is missing after the rename of /elsewhere/", "main.put")
	simrun(t, cli.ExitViolation, "replay --story a.seed", "reproduced", "rename of /elsewhere/", "finding: DUR/missing-sync: the rename in main.put")
}
