package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/journal"
)

func TestSnapshotsThatRunsMustHave(t *testing.T) {
	fits := program.RaftLibrary{Reports: true}
	taken := []kind.SnapshotStep{kind.SnapshotBegins, kind.SnapshotTaken, kind.SnapshotSends, kind.SnapshotArrives}
	for _, c := range []struct {
		servers     int
		library     program.RaftLibrary
		steps       []kind.SnapshotStep
		fault, want string
	}{
		{3, fits, nil, "kill", `unused = ["take", "restore", "install"]`},
		{3, fits, taken, "kill", "2 snapshots taken, 0 restored, 0 installed"},
		{1, fits, taken, "power", `unused = ["restore"]`},
		{3, fits, taken, "partition", `unused = ["install"]`},
		{3, fits, []kind.SnapshotStep{kind.SnapshotRestored, kind.SnapshotInstalled}, "kill", `unused = ["take"]`},
		{3, program.RaftLibrary{Path: "raft", Version: "v9.0.0", Misfit: "too new"}, nil, "kill", "raft v9.0.0 (too new)"},
	} {
		s := configured(t, "--faults="+c.fault)
		binary := &native.Binary{Executable: program.Executable{Raft: []program.RaftLibrary{c.library}}}
		role := s.File.Servers[0]
		giveServers(s, binary)
		w := &world{file: s.File, run: run{programs: s.Set}}
		w.journal = journal.New(&w.stage, nil)
		w.config.Servers = c.servers
		for range c.servers {
			w.nodes = append(w.nodes, &node{world: w, role: role})
		}
		for _, step := range c.steps {
			w.nodes[0].countSnapshot(step, 7)
		}
		one, sum := evidence.Counts{Runs: 1, WithFaults: 1}, evidence.Counts{}
		w.concludeSnapshots(&one)
		sum.Add(&one)
		sum.Add(&one)
		if got := strings.Join(evidence.Lines(evidence.Judge(&sum), nil), "\n"); !strings.Contains(got, c.want) {
			t.Errorf("%+v:\n%s", c, got)
		}
	}
}
