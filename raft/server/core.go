package server

import "raftsim/raft"

// Core is a consensus implementation, as a function of its state, its input and the local time.
// *raft.Raft is one, and [Drive] makes one of another Raft. now
// is local monotonic time in nanoseconds.
//
// The data of entries never changes. Everything else in a Ready belongs to the core again at the
// next call of Ready. Arguments belong to the caller again when the call returns.
//
// If Ready can hold back entries that are already in the leader's log, add the method
// Entry(index uint64) (raft.Entry, bool), so that the checkers can read them.
type Core interface {
	// Step handles a message from another member. An error means that the core ignored it.
	Step(now int64, m *raft.Message) error
	// Tick handles the timers that have expired. An early call does nothing. Deadline returns the
	// time of the next Tick that is needed.
	Tick(now int64)
	Deadline() int64
	// Campaign starts an election now.
	Campaign(now int64)
	// Propose appends a command to the leader's log and returns the index and term of its entry.
	// From these the server knows whether the command is pending, is lost, or must be proposed
	// again. After an error the command is not in any log.
	Propose(now int64, data []byte) (index, term uint64, err error)
	// ProposeConfChange appends a change of the membership to the leader's log. After an error the
	// change is not in any log.
	ProposeConfChange(now int64, c *raft.ConfChange) (index, term uint64, err error)
	// TransferLeader starts to transfer leadership. An error means that it did not start. Without
	// an error, the transfer may still fail.
	TransferLeader(now int64, to uint64) error
	// ReadIndex asks for the index that this server must have applied before it answers a
	// linearizable read. A server that does not lead gets the index from the leader, or
	// returns raft.ErrNotLeader if the core has only Abilities.LeaderReads. The answer is
	// in Ready.Reads under the same context. It always arrives if this server leads, goes on leading
	// and reaches a majority. It may be missing if messages are lost or the leader changes. lease
	// allows the leader to answer from its lease, without a round of messages.
	ReadIndex(now int64, context uint64, lease bool) error
	// Snapshotted reports a durable snapshot of the state machine. The core may forget the entries
	// that it replaces. Status().FirstIndex is the first entry that is still needed. The server
	// deletes older snapshots, except those for which SnapshotPinned returns true.
	//
	// A server that joins may take a snapshot before it has applied a change of the membership. Then
	// meta.ConfState is empty, also in InitialState.Snapshot after a restart. The core must not send
	// a snapshot without a configuration. It can ignore such a snapshot, and keep the entries.
	Snapshotted(now int64, meta raft.SnapshotMeta)
	SnapshotPinned(index uint64) bool
	// ConfState returns the configuration after the entry at index. That entry is the last applied
	// one, or was in Committed of the last Ready.
	ConfState(index uint64) raft.ConfState
	// HasReady reports whether Ready has anything to write, send or apply.
	HasReady() bool
	Ready() *raft.Ready
	// Advance reports that the writes of the Ready with this ticket, and of every earlier one, are
	// durable.
	Advance(now int64, ticket uint64)
	// Applied reports that the state machine has applied all entries up to index.
	Applied(now int64, index uint64)
	Status() raft.Status
}

// StatusReader is a Core that can fill in an existing Status. The server asks for the status after
// every event, so this saves time. If a core embeds a StatusReader and has its own Status method,
// it needs its own ReadStatus method too.
type StatusReader interface{ ReadStatus(st *raft.Status) }

// CommitWaiter is a Core that uses the information whether the server owes a client an answer that
// depends on a future commitment. Until AwaitCommits(false), the core must assume that it does. If
// a follower owes no such answer, its leader may announce commitments later, which saves messages.
// If a server must first become as new as a state that a client has seen elsewhere, it asks such a
// core for a read index, because the answer also brings the commit index.
type CommitWaiter interface{ AwaitCommits(on bool) }

var _ interface {
	Core
	StatusReader
	CommitWaiter
} = (*raft.Raft)(nil)

// NewCore creates the consensus core of a member from the state on its disk. cfg is valid and has
// its defaults filled in.
type NewCore func(cfg raft.Config, now int64, initial raft.InitialState) (Core, error)

// NewRaft is the NewCore for package raft.
func NewRaft(cfg raft.Config, now int64, initial raft.InitialState) (Core, error) {
	return raft.New(cfg, now, initial)
}
