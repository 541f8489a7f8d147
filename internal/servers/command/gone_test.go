//go:build linux && amd64

package command

import (
	"testing"

	"raftsim/cmd/simrun/cli"
)

const weakenedTests = `package inner

import "testing"

func TestMended(t *testing.T) {
	if mended() != 1 {
		t.Error("wrong")
	}
}

func TestWeakened(t *testing.T) {
	t.Run("sub", func(t *testing.T) {
		if broken() > limit {
			t.Error("wrong")
		}
	})
}

const limit = 1
`

func TestFindingOfAChangedTestIsOnlyGone(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"inner/a_test.go": weakenedTests,
		"inner/a.go":      "package inner\n\nfunc mended() int { return 0 }\n\nfunc broken() int { return 2 }\n",
	})
	const night = "test ./inner --shrink 0 -count 10 --store store --night "
	simrun(t, cli.ExitViolation, night+"1 -run Mended")
	simrun(t, cli.ExitViolation, night+"1 -run Weakened")
	edit("inner/a.go", "return 0", "return 1")
	edit("inner/a_test.go", "	if mended", "\n// a comment\n	if mended")
	edit("inner/a_test.go", "limit = 1", "limit = 2")
	simrun(t, cli.ExitPass, night+"2")
	simrun(t, cli.ExitPass, "report store", "1 gone with a changed test or client, 1 fixed")
	simrun(t, cli.ExitPass, "report store Weakened", "proves no fix", "TestWeakened. Last seen")
	simrun(t, cli.ExitPass, "report store --format json", `"state": "gone"`, `"gone_in"`, `"changed"`)
}
