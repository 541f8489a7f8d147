//go:build linux && amd64

package command

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/scenarios"
)

var shareLine = regexp.MustCompile(`# similar runs that fail: .*\n`)

func TestStoreMeasuresAFix(t *testing.T) {
	enterProject(t)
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

func TestStoreCarriesItsCasesOver(t *testing.T) {
	buildsServers(t)
	enterReleased(t)
	must(0, os.CopyFS("unmeasured", os.DirFS("store")))
	originals := must(filepath.Glob("store/nights/*/seed-*"))
	const night = "--cluster . --faults power campaign calm --seeds 1 --shrink 0 --format json --store "
	simrun(t, cli.ExitViolation, night+"store --night 2", `"outcome": "reproduced"`)
	carried := must(filepath.Glob("store/nights/night-2/seed-*"))
	carried = slices.DeleteFunc(carried, func(name string) bool { // the night replaces that form once a run has passed
		return scenarios.LogNotesIn(textOf(name)).Passing == ""
	})
	if len(carried) != 1 || !strings.Contains(textOf(carried[0]), "runtime = 2") || !shareLine.MatchString(textOf(carried[0])) {
		t.Fatalf("want one case with runtime 2 and a share: %v", carried)
	}
	if out := simrun(t, cli.ExitViolation, night+"store --night 3", carried[0], `"outcome": "reproduced"`); strings.Count(out, `"outcome"`) != 1 {
		t.Errorf("the original was replayed:\n%s", out)
	}
	simrun(t, cli.ExitPass, "prune store --keep 1")
	if kept := must(filepath.Glob("store/nights/night-2026-12-27/seed-*")); len(kept) == 0 {
		t.Errorf("none of %v is left", originals)
	}

	// The store cannot see that the source has changed with the runtime.
	edit("sim/server/main.go", "check(f.Close())", "check(f.Sync()); check(f.Close())")
	simrun(t, cli.ExitPass, "--cluster . --faults power campaign mixed --seeds 7-66 --store unmeasured --night 2", "cannot tell 1")
	simrun(t, cli.ExitPass, "report unmeasured LIN", "other builds: 0 of the 13", "newer runtime in night 2", "cannot tell (before: not measured; now: 0 of 100 similar runs)")
}
