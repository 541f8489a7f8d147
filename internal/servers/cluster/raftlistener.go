package cluster

import (
	"maps"
	"slices"

	"raftsim/internal/run/kind"
)

// raftListener is the native.RaftListener of all processes of a server.
type raftListener struct {
	node   *node
	oldest uint64              // the lowest index of a snapshot that it has taken or received, or 0
	calls  map[string][]uint64 // by function: the steps in which it has begun
}

func (l *raftListener) Step(step kind.SnapshotStep, index uint64) {
	if step != kind.SnapshotSends && index != 0 && (l.oldest == 0 || index < l.oldest) {
		l.oldest = index
	}
	l.node.snapshotStep(step, index)
}

// StartsAfter leaves out the snapshot of a bootstrap, which is older than all others.
func (l *raftListener) StartsAfter(index uint64) {
	if l.oldest != 0 && index >= l.oldest {
		l.node.snapshotStep(kind.SnapshotRestored, index)
	}
}

func (l *raftListener) Leads(group uint64) { l.node.world.leaders.LibraryLeads(l.node.Proc, group) }

func (l *raftListener) Runs(function string) {
	if l.calls == nil {
		l.calls = map[string][]uint64{}
	}
	l.calls[function] = append(l.calls[function], l.node.world.stage.Kernel.Steps())
}

// ranIn returns the functions that have begun from one step to another.
func (l *raftListener) ranIn(first, last uint64) (functions []string) {
	for _, function := range slices.Sorted(maps.Keys(l.calls)) {
		if slices.ContainsFunc(l.calls[function], func(step uint64) bool { return first <= step && step <= last }) {
			functions = append(functions, function)
		}
	}
	return functions
}

func (l *raftListener) CountsVote(voter string, term uint64) {
	if e := l.node.world.stage.Events; e != nil {
		e.Add(l.node.Proc, kind.CountedVote, "", "voter", voter, "term", term)
	}
}

func (l *raftListener) Frequent() bool { return l.node.world.switches.FrequentSnapshots() }
