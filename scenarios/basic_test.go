package scenarios

import (
	"fmt"
	"slices"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/server"
)

// essential is this project's core without the features that server.Basic refuses. If a run uses
// one of them, it panics, which is a finding.
type essential struct {
	*raft.Raft
	basic server.Basic
}

func newEssential(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	basic, err := server.NewBasic(&initial)
	if err != nil {
		return nil, err
	}
	r, err := raft.New(cfg, now, initial)
	return essential{r, basic}, err
}

// AwaitCommits has another signature, so that the core is not a server.CommitWaiter and announces
// commitments at once.
func (e essential) AwaitCommits() {}

func (e essential) ProposeConfChange(int64, *raft.ConfChange) (index, term uint64, err error) {
	panic("asked to change the membership")
}
func (e essential) TransferLeader(int64, uint64) error            { panic("asked to hand over") }
func (e essential) ReadIndex(int64, uint64, bool) error           { panic("asked for a read index") }
func (e essential) Snapshotted(now int64, meta raft.SnapshotMeta) { e.basic.Snapshotted(now, meta) }
func (e essential) SnapshotPinned(index uint64) bool              { return e.basic.SnapshotPinned(index) }
func (e essential) ConfState(index uint64) raft.ConfState         { return e.basic.ConfState(index) }

// A run does not use features that a core lacks, and reports what it left out.
func TestWithoutAbilities(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	cat, err := NewCatalogue(With(newEssential, server.Abilities{})...)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(cat.Names(false)); got != "[calm partitions crashes mixed routing clocks locks harsh limits harm]" {
		t.Errorf("scenarios %s", got)
	}
	r := NewRunner(cat)
	var untried contract.Untried
	for _, name := range cat.Names(false) {
		for seed := uint64(1); seed <= few(10, 4); seed++ {
			c, err := cat.Case(name, seed)
			if err != nil {
				t.Fatal(err)
			}
			res, err := r.Run(c, RunOptions{})
			if err != nil || res.Verdict != Pass {
				t.Errorf("%s seed %d: %v %v, %v", name, seed, res.Verdict, res.Violations, err)
				continue
			}
			untried |= res.Untried
		}
	}
	want := contract.UntriedReadIndex | contract.UntriedTransfers | contract.UntriedSnapshots | contract.UntriedChanges
	if untried&want != want {
		t.Errorf("left out: %v, want at least %v", untried.Names(), want.Names())
	}
}

// A core that shortens its log by itself would wait for ever for a snapshot that is too large.
func TestOtherCoresGetSnapshotsOfEachSize(t *testing.T) {
	isLimited := func(list []Scenario) bool {
		limits := list[slices.IndexFunc(list, func(s Scenario) bool { return s.Name == "limits" })]
		for seed := range uint64(200) {
			if limits.Make(seed).Options.Cluster.MaxSnapshotBytes < Defaults().Cluster.MaxSnapshotBytes {
				return true
			}
		}
		return false
	}
	if own, other := isLimited(Builtin()), isLimited(With(server.NewRaft, server.Abilities{Snapshots: true})); !own || other {
		t.Errorf("the size is limited for the built-in Raft: %v, for another core: %v", own, other)
	}
}
