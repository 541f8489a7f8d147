//go:build linux && amd64

package enginecmd

import (
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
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

func TestFindingIsOnlyGoneAfterAChangedHelperInAnotherModule(t *testing.T) {
	buildsServers(t)
	const tests = `package inner

import (
	"testing"

	"example.com/judge"
)

func TestMended(t *testing.T) {
	if !judge.Exact(Mended()) {
		t.Error("wrong")
	}
}

func TestWeakened(t *testing.T) {
	if !judge.Small(Broken()) {
		t.Error("wrong")
	}
}
`
	for _, link := range []struct{ name, mod, work string }{
		{name: "replace", mod: "require (\n\texample.com/judge v0.0.0\n\texample.com/lib v0.0.0\n)\nreplace example.com/judge => ../judge\nreplace example.com/lib => ../lib\n"},
		{name: "workspace", work: "go 1.26\nuse (\n\t./inner\n\t./judge\n\t./lib\n)\n"},
	} {
		t.Run(link.name, func(t *testing.T) {
			if link.work != "" {
				testlevel.Repeats(t, "TestFindingIsOnlyGoneAfterAChangedHelperInAnotherModule")
			}
			files := map[string]string{
				"inner/go.mod":     "module example.com/inner\ngo 1.26\n" + link.mod,
				"inner/a_test.go":  tests,
				"inner/a.go":       "package inner\nimport \"example.com/lib\"\nfunc Mended() int { return lib.Small() }\nfunc Broken() int { return 2 }\n",
				"lib/go.mod":       "module example.com/lib\ngo 1.26\n",
				"lib/lib.go":       "package lib\nfunc Small() int { return 0 }\n",
				"judge/go.mod":     "module example.com/judge\ngo 1.26\n",
				"judge/judge.go":   "package judge\nimport \"example.com/judge/max\"\nfunc Exact(n int) bool { return n == 1 }\nfunc Small(n int) bool { return n <= max.Limit }\n",
				"judge/max/max.go": "package max\nconst Limit = 1\n",
			}
			if link.work != "" {
				files["go.work"] = link.work
				t.Setenv("GOWORK", "")
			}
			enterModule(t, files)
			t.Chdir("inner")
			const night = "test --shrink 0 -count 10 --store ../store --night "
			simrun(t, cli.ExitViolation, night+"1 -run Mended")
			simrun(t, cli.ExitViolation, night+"1 -run Weakened")
			edit("../lib/lib.go", "return 0", "return 1")
			edit("../judge/max/max.go", "Limit = 1", "Limit = 2")
			simrun(t, cli.ExitPass, night+"2")
			simrun(t, cli.ExitPass, "report ../store", "1 gone with a changed test or client, 1 fixed")
			simrun(t, cli.ExitPass, "report ../store Weakened", "proves no fix")
		})
	}
}
