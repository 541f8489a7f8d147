package raft

// None stands for an absent vote or an unknown leader. A server must not have this id.
const None uint64 = 0

// EntryType is the kind of an entry.
type EntryType uint8

const (
	// EntryNormal carries a command for the state machine. An entry without data is the no-op of a
	// new leader.
	EntryNormal EntryType = iota
	// EntryConfChange carries an encoded ConfChange. A server uses the resulting configuration as
	// soon as the entry is in its log, committed or not (paper §6). If the entry is cut off, the
	// server returns to the configuration before.
	EntryConfChange
	entryTypeEnd
)

// String names the type as it appears in transcripts.
func (t EntryType) String() string {
	switch t {
	case EntryNormal:
		return "normal"
	case EntryConfChange:
		return "conf-change"
	}
	return "unknown"
}

// Entry is one slot of the replicated log. (Term, Index) is its identity: if two logs have an entry
// with the same identity, they are equal up to that entry (Log Matching, paper §5.3).
type Entry struct {
	Term  uint64
	Index uint64
	Type  EntryType
	Data  []byte // never changed once the entry exists; nil when empty
}

// HardState is what a server must remember across a crash, besides its entries (paper figure 2,
// persistent state).
//
// A new Term or Vote must be durable before the server sends a message that depends on it. Commit
// is a hint that saves work after a restart, and losing it is safe. So it is written only together
// with something else, and never causes a sync. The Commit that Ready returns never names an entry
// that may be missing on this server's disk, except for entries in the same write.
type HardState struct {
	Term   uint64
	Vote   uint64
	Commit uint64
}

// IsEmpty reports whether h is the state of a server that has never taken part.
func (h HardState) IsEmpty() bool { return h == HardState{} }

// EntryID is the identity of an entry. The zero value is the beginning of every log.
type EntryID struct {
	Index uint64
	Term  uint64
}

// NewerThan reports whether a log that ends with e is newer than one that ends with o (paper
// §5.4.1).
func (e EntryID) NewerThan(o EntryID) bool {
	return e.Term > o.Term || e.Term == o.Term && e.Index > o.Index
}

// SnapshotMeta describes a snapshot, which contains the effect of all entries up to (Index, Term).
type SnapshotMeta struct {
	Index uint64
	Term  uint64
	// ConfState is the configuration in force after the entry at Index.
	ConfState ConfState
	// Size is the number of bytes of the state.
	Size uint64
}

// Chunk is a piece of the snapshot (Index, Term) that this server is receiving. The host writes
// Data at Offset, after the pieces of this snapshot that it already has. It deletes the pieces of
// any other snapshot. Offset 0 starts the snapshot again.
type Chunk struct {
	Index  uint64
	Term   uint64
	Offset uint64
	Data   []byte
}

// ReadState answers a ReadIndex call with the same Context. The host may answer the read once its
// state machine has applied all entries up to Index.
type ReadState struct {
	Context uint64
	Index   uint64
	// Refused means that this server gave up on the read. The host may ask again.
	Refused bool
}

// MessageType is the kind of a Message. The numbers are part of the wire format and of the keys of
// a recorded run.
type MessageType uint8

const (
	// MsgApp (leader to follower) carries the Entries after the entry (Index, LogTerm). Commit is
	// the leader's commit index. A Quiet append has no entries: it announces a new commit index,
	// and the follower does not answer it.
	MsgApp MessageType = iota
	// MsgAppResp answers an append. Index is the last entry that the append verified. With Reject,
	// Index repeats that of the append that did not fit, and (RejectHint, LogTerm) is an entry of
	// the follower from which the leader continues its search.
	MsgAppResp
	// MsgHeartbeat (leader to follower) carries a Commit that is never beyond the last entry which
	// the leader knows to be in the follower's log.
	MsgHeartbeat
	// MsgHeartbeatResp echoes Round and Epoch. It is Abstaining only if the follower has lost part
	// of its log.
	MsgHeartbeatResp
	// MsgVote (candidate to all): (Index, LogTerm) is the candidate's last entry.
	MsgVote
	// MsgVoteResp grants the vote of Term, or with Reject refuses it.
	MsgVoteResp
	// MsgPreVote asks whether the receiver would grant a vote for Term, which is the sender's next
	// term. No server changes its term because of it.
	MsgPreVote
	// MsgPreVoteResp carries the requested Term if it grants, and the responder's own Term if it
	// refuses.
	MsgPreVoteResp
	// MsgSnap (leader to follower) carries the bytes at Offset of the snapshot (Index, LogTerm),
	// which has Size bytes and the configuration Conf. The leader's core leaves Data empty. Its
	// host fills in Length bytes.
	MsgSnap
	// MsgSnapResp reports that the follower has the first Offset bytes of the snapshot (Index,
	// LogTerm). When the follower has installed the snapshot, it sends a MsgAppResp.
	MsgSnapResp
	// MsgTimeoutNow (leader to follower) asks the receiver to campaign at once (thesis §3.10).
	MsgTimeoutNow
	// MsgReadIndex asks the leader for a read index. Context is the sender's name for the request.
	MsgReadIndex
	// MsgReadIndexResp answers the request Context: a state that contains all entries up to Index
	// is recent enough. With Reject, the sender of the request must ask again.
	MsgReadIndexResp
	messageTypeEnd
)

// String names the type as it appears in transcripts and keys.
func (t MessageType) String() string {
	switch t {
	case MsgApp:
		return "app"
	case MsgAppResp:
		return "app-resp"
	case MsgHeartbeat:
		return "heartbeat"
	case MsgHeartbeatResp:
		return "heartbeat-resp"
	case MsgVote:
		return "vote"
	case MsgVoteResp:
		return "vote-resp"
	case MsgPreVote:
		return "pre-vote"
	case MsgPreVoteResp:
		return "pre-vote-resp"
	case MsgSnap:
		return "snap"
	case MsgSnapResp:
		return "snap-resp"
	case MsgTimeoutNow:
		return "timeout-now"
	case MsgReadIndex:
		return "read-index"
	case MsgReadIndexResp:
		return "read-index-resp"
	}
	return "unknown"
}

// IsResponse reports whether messages of this type answer another message. A transport may lose
// them like any other.
func (t MessageType) IsResponse() bool {
	switch t {
	case MsgAppResp, MsgHeartbeatResp, MsgVoteResp, MsgPreVoteResp, MsgSnapResp, MsgReadIndexResp:
		return true
	}
	return false
}

// MessageTypeNames returns the names of all message types, indexed by type. The slice is the
// caller's.
func MessageTypeNames() []string {
	names := make([]string, messageTypeEnd)
	for t := range names {
		names[t] = MessageType(t).String()
	}
	return names
}

// MessageTypeDocs describes the messages of each type, indexed by type.
func MessageTypeDocs() []string {
	return []string{
		MsgApp: "appends: a leader sends entries or its commit index", MsgAppResp: "responses to appends",
		MsgHeartbeat: "heartbeats of leaders", MsgHeartbeatResp: "responses to heartbeats",
		MsgVote: "requests of candidates for votes", MsgVoteResp: "votes, granted or refused",
		MsgPreVote: "requests for pre-votes, before a term begins", MsgPreVoteResp: "pre-votes, granted or refused",
		MsgSnap: "chunks of snapshots from leaders", MsgSnapResp: "responses to chunks of snapshots",
		MsgTimeoutNow: "requests of leaders that a follower campaigns at once, to transfer the leadership",
		MsgReadIndex:  "requests of followers for a read index", MsgReadIndexResp: "responses to these requests",
	}
}

// Message is any message between two servers. The comment of each MessageType says which fields it
// uses. Unused fields are zero.
type Message struct {
	Type   MessageType
	Reject bool
	// Transfer marks a request for votes in an election that the leader itself asked for. Its
	// receivers may vote although they heard that leader recently (thesis §4.2.3).
	Transfer bool
	// Abstaining marks an answer from a server that has lost part of its log, or started with an
	// empty disk. The leader no longer relies on what that server acknowledged earlier.
	Abstaining bool
	// Patient marks an answer from a follower whose host does not wait for commitments
	// (Raft.AwaitCommits). The leader tells it the commit index with the next append or heartbeat.
	Patient bool
	// Quiet marks an append that the follower does not answer.
	Quiet bool

	From    uint64
	To      uint64
	Term    uint64
	LogTerm uint64
	Index   uint64
	// Commit is a commit index. Votes, answers to requests for votes, and answers to reads carry
	// the sender's commit index, with the term of that entry in CommitTerm. A receiver that has the
	// entry (Commit, CommitTerm) may treat it as committed.
	Commit     uint64
	CommitTerm uint64
	RejectHint uint64
	// Round is a number that the leader puts on its appends and heartbeats, and that answers
	// repeat. It tells the leader when it sent the message that is answered.
	Round uint64
	// Epoch is the membership epoch of the follower, as the leader knows it. Answers repeat it. A
	// server that was removed and added again is a new member, and the leader must ignore answers
	// of the former one (R10).
	Epoch uint64
	// Context is the name that a server gave to its read. The leader only repeats it (D01).
	Context uint64
	// Offset, Length and Size count bytes of a snapshot.
	Offset  uint64
	Length  uint64
	Size    uint64
	Entries []Entry
	Data    []byte
	Conf    *ConfState
}

// Role is the part that a server plays in its current term.
type Role uint8

const (
	// StateFollower answers other servers and waits for its election deadline.
	StateFollower Role = iota
	// StatePreCandidate asks whether it could win an election, and does not raise its term yet.
	StatePreCandidate
	// StateCandidate has begun a new term and asks for votes.
	StateCandidate
	// StateLeader replicates its log.
	StateLeader
)

// String names the role as it appears in transcripts.
func (s Role) String() string {
	switch s {
	case StateFollower:
		return "follower"
	case StatePreCandidate:
		return "pre-candidate"
	case StateCandidate:
		return "candidate"
	case StateLeader:
		return "leader"
	}
	return "unknown"
}

// InitialState is the state in which a server starts: recovered from its disk, or written by a
// bootstrap.
type InitialState struct {
	HardState HardState
	// ConfState is the configuration after the entry Applied, or after the last snapshot. Later
	// entries in the log may change it. It is empty on a server that joins. Such a server abstains
	// from elections until its log contains a configuration.
	ConfState ConfState
	// FirstVoters are the voters with which the cluster began. Only the simulator knows them, and
	// package raft does not need them.
	FirstVoters []uint64
	// JoinedAfter is only for a server that joins. It is the index of an entry at which a committed
	// configuration did not have this id. No later configuration, committed or not, had the id
	// before the server got its empty disk. It is 0 for an id that was never used.
	JoinedAfter uint64
	// Snapshot is the newest snapshot on this server's disk, which the server can send. Index is 0
	// if there is no snapshot. Entries may begin before the end of the snapshot.
	Snapshot SnapshotMeta
	// Lost is the newest entry that damage took from this server's disk, zero if no entry was lost.
	// The server may have helped to commit that entry. So it does not vote or campaign until its
	// log is at least as new.
	Lost EntryID
	// Incarnation increases with every start of this server, also if it was removed and has joined
	// again under the same id. Its low 40 bits become part of the names of reads.
	Incarnation uint64
	// Offset and OffsetTerm identify the entry before the first one in Entries. They are (0, 0), or
	// the last entry that a snapshot replaced.
	Offset     uint64
	OffsetTerm uint64
	// Entries are all entries after Offset. The core keeps the slice and the data, so the caller
	// must not change them afterwards.
	Entries []Entry
	// Applied is the last entry that the state machine already contains.
	Applied uint64
}

// Ready is the work that the core gives to the host. Its slices are valid until the next call of
// Raft.Ready, even if the host calls other methods in between. The host copies what it keeps
// longer.
type Ready struct {
	// Ticket numbers the Readies that have something to make durable, from 1. It is 0 if this Ready
	// has nothing to make durable. Then the host acknowledges nothing, and Dependent waits only for
	// earlier tickets.
	Ticket uint64
	// HardStateChanged means that the host must make HardState durable. Either Term or Vote has
	// changed, or Commit has changed and entries are written anyway. A change of Commit alone never
	// sets it.
	HardStateChanged bool
	HardState        HardState
	// Entries must be made durable. They replace everything on disk from the index of the first one
	// on. One Ready has at most Config.MaxBytesPerWrite of them, and the next Ready continues after
	// them.
	Entries []Entry
	// Chunks are pieces of a snapshot, which the host keeps until the snapshot is complete. They
	// need not be durable before that.
	Chunks []Chunk
	// Snapshot, if not nil, has arrived completely. The host makes it durable under Ticket,
	// replaces the state of the state machine with it, and then calls Advance(Ticket). It also
	// deletes all entries of the log on disk, even those after the snapshot: the core has found
	// that the old log does not have the snapshot's last entry. Until Advance, no later Ready has
	// anything to write.
	Snapshot *SnapshotMeta
	// Messages may be sent at once, even before the write.
	Messages []Message
	// Dependent are messages that the host must not send before this ticket and all earlier ones
	// are durable.
	Dependent []Message
	// Committed are entries for the state machine. The host applies them in order, after it has
	// issued the write. They are already durable on this server. Their effect, such as a snapshot,
	// must not become durable before the hard state of this Ready and of earlier ones.
	Committed []Entry
	// Reads are answers to calls of ReadIndex.
	Reads []ReadState
	// Unpinned are the indexes of snapshots that this server no longer sends (see
	// Raft.SnapshotPinned). The host may delete them, except for the newest snapshot. They alone do
	// not cause a Ready: they wait for the next one.
	Unpinned []uint64
	// WantsSnapshot asks the host for a new snapshot, because a follower cannot use the newest one.
	// Package raft never sets it.
	WantsSnapshot bool
}

// Status is a server's view of itself.
type Status struct {
	ID        uint64
	Term      uint64
	Vote      uint64
	Lead      uint64
	Commit    uint64
	Applied   uint64
	LastIndex uint64
	LastTerm  uint64
	// Handed is the last entry of the log that a Ready has returned for writing.
	Handed uint64
	// Replacing means that a snapshot has replaced the log in memory, and no Ready has returned it
	// for writing yet.
	Replacing bool
	// FirstIndex is the index of the first entry in the log. If the log is empty, it is the index
	// that the next entry gets.
	FirstIndex uint64
	// ConfIndex is the index of the entry that made the configuration in force, 0 for the first
	// configuration.
	ConfIndex uint64
	Role      Role
	// Learner means that this server is a member without a vote in the configuration in force.
	Learner bool
	// Abstaining means that this server does not vote or campaign, because it may have forgotten
	// entries or votes (InitialState.Lost and JoinedAfter).
	Abstaining bool
	// Stalled means that the host has completed nothing for StalledTimeouts election timeouts, so
	// this server must not lead.
	Stalled bool
	// Transferee is the server to which this leader transfers its leadership.
	Transferee uint64
}

// Error is an error that callers can compare with ==. The errors of this package are constants of
// this type.
type Error string

// Error returns the text.
func (e Error) Error() string { return string(e) }

const (
	// ErrNotLeader refuses a proposal because this server is not the leader. The host may forward
	// the proposal.
	ErrNotLeader Error = "raft: not the leader"
	// ErrProposalDropped refuses a proposal because the leader has too many uncommitted entries.
	// The proposal is not in any log.
	ErrProposalDropped Error = "raft: proposal dropped"
	// ErrProposalTooLarge refuses a proposal of more than MaxProposalBytes and an envelope.
	ErrProposalTooLarge Error = "raft: proposal too large"
	// ErrTransferring refuses a proposal because the leader is transferring its leadership. The
	// proposal is not in any log.
	ErrTransferring Error = "raft: leadership is being transferred"
	// ErrNoCommitInTerm refuses a change of the configuration because the leader has not yet
	// committed an entry of its own term. Until then, the configuration before may not be committed
	// (M01, Ongaro 2015).
	ErrNoCommitInTerm Error = "raft: no entry of this term is committed yet"
	// ErrConfChangePending refuses a change of the configuration because the previous change is not
	// committed yet (thesis §4.1).
	ErrConfChangePending Error = "raft: a change of the configuration is not committed yet"
	// ErrUnsupported is the error of a core that lacks the requested feature.
	ErrUnsupported Error = "raft: not supported by this core"
)
