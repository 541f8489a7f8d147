//go:build linux && amd64

package enginecmd

import (
	"os"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// The server loses the names of its files at each power loss.
func TestWrittenFaultsMustTestSomething(t *testing.T) {
	incident := textOf("../../../docs/servers/incident.seed")
	enterProject(t)
	must(0, os.WriteFile("case.seed", []byte(incident), 0o644))
	edit("case.seed", "nodes = 3", "nodes = 1")
	edit("case.seed", ",n2,n3", "")
	const replay = "--cluster . --disk-model posix replay case.seed"
	simrun(t, cli.ExitInconclusive, replay, "undecided: 1 of 2 faults had no effect: the leader is unknown")

	edit("case.seed", "aim-isolate #0 = at 2s for 3s leader-inbound", "crash-at n1 #0 = at 12s for 1s")
	simrun(t, cli.ExitInconclusive, replay, "undecided: 1 of 2 faults had no effect")
	edit("case.seed", "at 12s", "at 2s")
	simrun(t, cli.ExitPass, replay)

	edit(serverFile, "check(folder.Sync())", "")
	simrun(t, cli.ExitViolation, replay, "after a power loss")

	edit("case.seed", `"noise 1"`, "\"calm\"\noperations = \"listed\"")
	edit("case.seed", "crash-at n1 #0 = at 2s for 1s", "op c1 t0 = put k0 at n1 after 1s\nop c1 t1 = put k0 at n1 from 9s")
	simrun(t, cli.ExitInconclusive, replay, "a lost write would not show")

	edit("case.seed", "blackout #0 = at 7s for 1s side n1", "pause n1 #0 = at 7s for 1s\nno-space n1 #0 = after 1000000 for 100ms")
	simrun(t, cli.ExitInconclusive, replay, "full-disk began, but it had no effect on any server")
}
