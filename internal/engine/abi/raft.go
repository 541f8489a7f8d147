package abi

// This file is also compiled into the Raft libraries of servers, so it has no imports and its names begin with Sim.

// These are further kinds of SimReport. The argument is the index of a snapshot, or 0.
const (
	SimSnapshotBegins = 48 + iota
	SimSnapshotTaken
	SimSnapshotSends
	SimSnapshotArrives
	SimSnapshotRestored
	SimSnapshotInstalled
	SimLogStartsAfter // like SimSnapshotRestored, but the snapshot may be the one that has bootstrapped the node
	SimAsksIfFrequent // with the result 1, the library makes snapshots frequent
	SimLeads          // the node has won an election; the argument is its Raft group, or 0
	SimRuns           // the function in the text begins
	SimCountsVote     // the argument is the term; the text, or else the next argument, is the id of the voter
)
