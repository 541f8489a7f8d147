package native

import (
	"cmp"
	"strconv"

	"raftsim/internal/engine/abi"
	"raftsim/internal/run/kind"
)

// RaftListener hears from the Raft libraries of a program with build.Source.RaftHooks. The calls take no virtual time.
type RaftListener interface {
	// Step gets the index 0 if the library does not know it yet.
	Step(step kind.SnapshotStep, index uint64)
	// StartsAfter says that the log of a new node begins after an index. Either a snapshot or the bootstrap has caused that.
	StartsAfter(index uint64)
	// Frequent reports whether the library makes snapshots frequent. Only a library that can do so asks.
	Frequent() bool
	// Leads says that a node has won an election. A library that has no names for its Raft groups gives 0.
	Leads(group uint64)
	// Runs says that a function with a known defect begins: "Raft.VerifyLeader".
	Runs(function string)
	// CountsVote says that a candidate counts the vote of a member, which may be itself.
	CountsVote(voter string, term uint64)
}

var snapshotSteps = map[int64]kind.SnapshotStep{
	abi.SimSnapshotBegins: kind.SnapshotBegins, abi.SimSnapshotTaken: kind.SnapshotTaken,
	abi.SimSnapshotSends: kind.SnapshotSends, abi.SimSnapshotArrives: kind.SnapshotArrives,
	abi.SimSnapshotRestored: kind.SnapshotRestored, abi.SimSnapshotInstalled: kind.SnapshotInstalled,
}

func (p *Process) reportOfRaft(report int64, text string, index, voter uint64) int64 {
	switch listener := p.config.Raft; {
	case listener == nil:
	case report == abi.SimLogStartsAfter:
		listener.StartsAfter(index)
	case report == abi.SimLeads:
		listener.Leads(index)
	case report == abi.SimRuns:
		listener.Runs(text)
	case report == abi.SimCountsVote:
		listener.CountsVote(cmp.Or(text, strconv.FormatUint(voter, 16)), index)
	case report != abi.SimAsksIfFrequent:
		listener.Step(snapshotSteps[report], index)
	case listener.Frequent():
		return 1
	}
	return 0
}
