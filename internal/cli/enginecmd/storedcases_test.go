//go:build linux && amd64

package enginecmd

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

var shareLine = regexp.MustCompile(`# similar runs that fail: .*\n`)

func TestStoreMeasuresAFix(t *testing.T) {
	enterProject(t)
	shortenRuns()
	edit(serverFile, syncs, syncsNot)
	const night = "--cluster . --faults power campaign mixed --store store --night "
	simrun(t, cli.ExitViolation, night+"1 --seeds 1-20 --stop-at LIN")
	measured, random := 0, 0
	for _, name := range must(filepath.Glob("store/nights/*/seed-*")) {
		text := textOf(name)
		if strings.Contains(text, "base = \"calm\"\n") {
			measured += len(shareLine.FindAllString(text, -1))
		} else {
			random++
		}
	}
	if random != 1 {
		t.Errorf("%d cases have no calm base, want only the one that was saved at once", random)
	}
	if measured < 2 {
		t.Errorf("%d cases have a share, want the whole run and the small case", measured)
	}
	edit(serverFile, syncsNot, syncs)
	simrun(t, cli.ExitPass, night+"2 --seeds 21-30 --format json", `"outcome": "passes"`, `"now": { "failed": 0, "runs": 60 }`)
	simrun(t, cli.ExitPass, "report store LIN", "a stored case passes (before: 5 of ", "now: 0 of 60)")
}
