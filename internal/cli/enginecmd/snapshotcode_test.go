//go:build linux && amd64

package enginecmd

import (
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/check/evidence"
)

// snapshotWriters adds functions to lateServer that do their work only with the argument all.
const snapshotWriters = `package main

import ("os"; "slices")

func save()       { os.WriteFile("state", nil, 0o600) }

func snapshot(isDue bool) {
	os.Remove("state.tmp")
	os.Truncate("state.old", 0)
	if isDue { save() }
}

func compactLog() { os.Remove("state") }

func init() {
	all := slices.Contains(os.Args, "all")
	snapshot(all)
	if all { compactLog() }
}
`

func TestSnapshotCodeThatNeverRan(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"main.go": lateServer, "rare.go": snapshotWriters})
	declare := func(line string) { useFile("[[server]]", "[snapshots]\n"+line+"\n[[server]]") }
	const campaign = "campaign mixed --seeds 1 --workers 1 --shrink 0 --server-arg voters"
	const line = `unused = ["main.compactLog", "main.snapshot"]`
	wantGap := func(command string, want bool) {
		t.Helper()
		if thin := reportOf(command).Evidence.Thin; want != (len(thin) > 0 && thin[0].Name == evidence.NoSnapshot) {
			t.Errorf("%s: %v", command, thin)
		}
	}

	declare(`unused = ["main.compactLog"]`) // it does not excuse the other one
	for _, command := range []string{"--cluster . " + campaign + " --store store", "report store"} {
		simrun(t, cli.ExitPass, command, "not checked: snapshot code that never ran to its end: main.snapshot", line)
	}
	wantGap(campaign, true)
	wantGap(campaign+" --server-arg all", false)
	wantGap(strings.Replace(campaign, "mixed", "calm", 1), false)

	declare(line)
	wantGap(campaign, false)
	simrun(t, cli.ExitPass, "--cluster . "+campaign, "snapshot code declared as unused")

	declare(`unused = ["installed"]`)
	simrun(t, cli.ExitUsage, "--cluster . "+campaign, `"installed": must be take, restore, install, or a function`)
}
