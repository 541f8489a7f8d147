package facts

import "raftsim/sim"

// Follower is what a leader has heard from a follower in its term.
type Follower struct {
	Epoch uint64 // of the membership that the leader sends to
	Away  bool   // it was not a member in a later configuration
	Acked uint64 // the last entry that the follower has acknowledged
	// Snapshot is the last entry of the snapshot that was last sent. Other cores may send a part of it again
	// when the follower no longer needs it.
	Snapshot uint64
	Answered SentRound // the newest round that it has answered
	Told     ToldCommit
}

// ToldCommit is what a leader knows about the commit index of a follower.
type ToldCommit struct {
	Index   uint64 // appends have told it that the entries up to here are committed
	Patient bool   // by its newest answer; see raft.Message.Patient
}

// SentRound says when a leader first sent a message with this round. All servers that answer the
// round got their message later.
type SentRound struct {
	Round uint64
	At    sim.Time
	Local int64 // by the clock of its machine
}
