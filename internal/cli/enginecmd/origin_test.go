//go:build linux && amd64

package enginecmd

import (
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestACommitIsNamedAndChangesNothing(t *testing.T) {
	for _, name := range strings.Fields(tool(t, true, "git", "rev-parse", "--local-env-vars")) {
		t.Setenv(name, "")
		os.Unsetenv(name)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	enterProject(t)
	must(0, os.WriteFile("a_test.go", []byte(`package a; import "testing"; func TestA(*testing.T) {}`), 0o644))
	tool(t, true, "git", "init")
	tool(t, true, "git", "add", ".")
	commit := func() string {
		tool(t, true, "git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "--allow-empty", "-m", "next")
		return tool(t, true, "git", "rev-parse", "HEAD")[:12]
	}
	const shard = "--cluster . campaign calm --seeds 1-2 --night n --store store --shard "
	first := commit()
	simrun(t, cli.ExitPass, "--cluster . run calm --seed 1 --save a.seed --format junit", first)
	simrun(t, cli.ExitPass, shard+"1/2", "origin: commit "+first+", go1.")
	second := commit()
	simrun(t, cli.ExitPass, shard+"2/2 --format json", second)
	for _, format := range []string{"text", "json", "junit", "markdown", "html"} {
		simrun(t, cli.ExitPass, "report store --format "+format, first, second)
	}
	simrun(t, cli.ExitPass, "replay a.seed", "this is the same run", first, second)
	delayStart()
	simrun(t, cli.ExitPass, "test -count 1 .", second+" with changes")
	simrun(t, cli.ExitUsage, "test --store objects://bucket .", "rclone")
}
