package enginecmd

import (
	"os"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestAnotherValueOfAVariableShowsNoFix(t *testing.T) {
	enterProject(t)
	const buggy, correct = "made-up-buggy", "made-up-correct"
	source := must(os.Getwd())
	t.Chdir(t.TempDir())
	must(0, os.CopyFS(buggy, os.DirFS(source)))
	must(0, os.CopyFS(correct, os.DirFS(source)))
	edit(buggy+"/"+serverFile, syncs, syncsNot)
	t.Setenv("FOLDER", buggy)
	simrun(t, cli.ExitViolation, "--cluster "+buggy+" replay "+buggy+"/case.seed --explicit lost.seed")
	simrun(t, cli.ExitViolation, "replay lost.seed --measure --workers 1", "now records that")

	t.Setenv("FOLDER", correct)
	simrun(t, cli.ExitInconclusive, "replay lost.seed --workers 1", "another subject", "a variable has selected")
	must(0, os.Unsetenv("FOLDER"))
	simrun(t, cli.ExitUsage, "replay lost.seed", "${FOLDER}/cluster.toml")
	edit(buggy+"/"+serverFile, syncsNot, syncs)
	simrun(t, cli.ExitPass, "--cluster "+buggy+" replay lost.seed --workers 1", "passes now")
}
