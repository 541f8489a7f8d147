package raft

import (
	"fmt"
	"math"
)

// NoDeadline is the result of Deadline while the server waits for input only.
const NoDeadline int64 = math.MaxInt64

// Raft is one server's consensus state. It is not safe for concurrent use.
type Raft struct {
	cfg Config
	id  uint64
	now int64 // the largest time seen

	term uint64
	vote uint64
	role Role
	lead uint64 // the known leader of the term; this server itself if it leads

	log     raftLog
	tracker tracker
	rounds  rounds

	jitter      int64  // current random part of the election timeout
	electionAt  int64  // when this server campaigns, unless it leads
	heardAt     int64  // when lead was last heard; valid if lead is not None
	heardRound  uint64 // newest round of lead that was heard
	heartbeatAt int64  // when a leader sends the next heartbeats
	leaderSince int64
	quorumAt    int64 // when a leader without further answers steps down

	confs confHistory
	// confDuty means that a leader must act when the configuration in force is committed
	// (settleConf).
	confDuty bool
	reads    reads

	lost        EntryID // InitialState.Lost; zero when the log is as new again
	joining     bool    // this server joins, and its log does not make it a member yet
	joinedAfter uint64  // InitialState.JoinedAfter
	silentUntil int64   // until then this server grants no vote (voteSilence)
	incarnation uint64

	transferee    uint64 // the server that this leader transfers its leadership to
	transferUntil int64
	transferAsked bool
	leaseLost     bool // this leader has asked a follower to campaign in this term

	patient       bool // the host does not wait for commitments (AwaitCommits)
	appendPending bool // the next Ready sends appends
	agreed        agreed
	answered      uint64 // the last entry that an answer to a leader may have covered (answerInPart)
	overtaking    overtaking
	reorder       reorderBuffer

	messages  []Message // for the next Ready.Messages
	dependent []Message // for the next Ready.Dependent
	ready     Ready
	handedHS  HardState // the last hard state in a Ready
	durable   HardState // the last durable hard state, without its Commit
	ticket    uint64    // the last one issued
	tickets   tickets
	work      hostWork

	snapshot   SnapshotMeta // the newest durable snapshot
	pinned     []uint64     // snapshots that were being sent at or after the last Ready
	receiving  receiving    // the snapshot that is being received
	installing installing   // the received snapshot that is not durable yet
	chunks     []Chunk      // for the next Ready.Chunks
}

// New returns a server that starts as a follower without a leader. Its election timer begins at
// now. Everything in initial must be durable. An error means that cfg or initial is impossible.
func New(cfg Config, now int64, initial InitialState) (*Raft, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if err := initial.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.WithDefaults()
	hs := initial.HardState
	// Damage may have taken entries that were known to be committed.
	hs.Commit = min(hs.Commit, initial.Offset+uint64(len(initial.Entries)))
	last := initial.Offset + uint64(len(initial.Entries))
	r := &Raft{
		cfg:  cfg,
		id:   cfg.ID,
		now:  now,
		term: hs.Term,
		vote: hs.Vote,
		log: raftLog{
			id:         cfg.ID,
			offset:     initial.Offset,
			offsetTerm: initial.OffsetTerm,
			entries:    initial.Entries[:len(initial.Entries):len(initial.Entries)],
			// Applied entries, and those in a snapshot, are committed, even if the hint in the hard
			// state is older.
			commit:   max(hs.Commit, initial.Applied),
			applying: initial.Applied,
			applied:  initial.Applied,
			handed:   last,
			stable:   last,
		},
		tracker:     newTracker(cfg.ID, cfg.MaxInflight),
		heardAt:     never,
		lost:        initial.Lost,
		joining:     initial.ConfState.IsEmpty() || initial.JoinedAfter > 0,
		joinedAfter: initial.JoinedAfter,
		silentUntil: cfg.voteSilence(now, hs),
		incarnation: initial.Incarnation,
		handedHS:    hs,
		durable:     hs,
	}
	if !initial.Snapshot.ConfState.IsEmpty() {
		r.snapshot = initial.Snapshot.Clone()
	}
	r.log.settled = r.log.commit
	r.log.unsettled = dataBytes(r.log.slice(r.log.commit+1, last))
	since := initial.Applied
	if initial.ConfState.IsEmpty() {
		since = initial.Offset // the log has the first configuration
	}
	r.confs.reset(since, initial.ConfState)
	if _, err := r.scanConf(since + 1); err != nil {
		return nil, fmt.Errorf("raft: the recovered log is impossible: %w", err)
	}
	r.switchConf()
	r.redraw()
	r.resetElectionTimer()
	return r, nil
}

// Step handles a message from another server. It keeps no reference to the message or its entries.
// An error means that no correct server sends this message to this one. The message then has no
// effect.
func (r *Raft) Step(now int64, m *Message) error {
	r.raiseClock(now)
	if err := r.check(m); err != nil {
		return err
	}
	if r.meantForFormerMember(m) {
		return nil
	}
	switch m.Type {
	case MsgAppResp, MsgHeartbeatResp, MsgSnapResp:
		// An answer can show that the leadership has not expired, so it is handled first.
	default:
		r.expireLeadership()
	}
	switch {
	case m.Term > r.term:
		if (m.Type == MsgVote || m.Type == MsgPreVote) && r.ignoresElection(m) {
			return nil
		}
		switch {
		case m.Type == MsgPreVote:
			// A question about a term does not begin it.
		case m.Type == MsgPreVoteResp && !m.Reject:
			// The granted term is the requested one, which no server has begun yet.
		case m.Type == MsgApp || m.Type == MsgHeartbeat || m.Type == MsgSnap:
			r.becomeFollower(m.Term, m.From)
		default:
			r.becomeFollower(m.Term, None)
		}
	case m.Term < r.term:
		r.answerStale(m)
		return nil
	}
	switch m.Type {
	case MsgApp:
		if r.follow(m) {
			r.handleAppend(m)
		}
	case MsgHeartbeat:
		if r.follow(m) {
			r.handleHeartbeat(m)
		}
	case MsgAppResp:
		r.work.answered = r.now
		if err := r.handleAppendResp(m); err != nil {
			return err
		}
		r.settleConf()
	case MsgHeartbeatResp:
		r.handleHeartbeatResp(m)
	case MsgSnap:
		if r.follow(m) {
			r.handleSnap(m)
		}
	case MsgSnapResp:
		r.work.answered = r.now
		return r.handleSnapResp(m)
	case MsgVote, MsgPreVote:
		r.handleVote(m)
	case MsgVoteResp, MsgPreVoteResp:
		r.handleVoteResp(m)
	case MsgTimeoutNow:
		r.handleTimeoutNow(m)
	case MsgReadIndex:
		r.handleReadIndex(m)
	case MsgReadIndexResp:
		r.handleReadIndexResp(m)
	}
	return nil
}

// answerStale answers a request of an earlier term with the current term (paper §5.1). A server
// that was cut off may have a larger term than the others. They ignore its requests for votes as
// long as they hear their leader, and it ignores that leader. This answer tells the leader about
// the larger term. Answers of an earlier term are dropped, because their questions no longer
// matter (E02, R26).
func (r *Raft) answerStale(m *Message) {
	reply := Message{To: m.From, Term: r.term, Reject: true}
	switch m.Type {
	case MsgApp:
		reply.Type = MsgAppResp
	case MsgHeartbeat:
		reply.Type = MsgHeartbeatResp
	case MsgSnap:
		reply.Type = MsgSnapResp
	case MsgVote:
		reply.Type = MsgVoteResp
		r.addCommit(&reply)
	case MsgPreVote:
		reply.Type = MsgPreVoteResp
		r.addCommit(&reply)
	case MsgReadIndex:
		reply.Type, reply.Context = MsgReadIndexResp, m.Context
	default:
		return
	}
	r.send(&reply)
}

// Tick handles the timers that have expired: elections, heartbeats, and the loss of a quorum.
// Before Deadline it does nothing.
func (r *Raft) Tick(now int64) {
	r.raiseClock(now)
	if r.role != StateLeader {
		r.expireReads()
		r.missOvertaken()
		switch {
		case r.now < r.electionAt:
		case r.stalled():
			r.becomeFollower(r.term, None)
			r.resetElectionTimer()
		case r.promotable():
			r.campaign()
		case r.lead != None:
			// It cannot campaign, but it must not send clients to a silent leader.
			r.becomeFollower(r.term, None)
		}
		return
	}
	if r.stalled() {
		r.becomeFollower(r.term, None)
	}
	if r.role == StateLeader && !r.cfg.DisableCheckQuorum && r.unanswered() {
		r.becomeFollower(r.term, None)
		r.electionAt = after(r.now, 3*int64(r.cfg.ElectionTimeout))
	}
	r.expireLeadership()
	if r.transferee != None && r.now >= r.transferUntil {
		r.abortTransfer() // T06
	}
	if r.role == StateLeader && r.now >= r.heartbeatAt {
		r.broadcastHeartbeat()
	}
}

// Deadline returns the time of the next Tick that will do something, or NoDeadline. That time may
// be in the past. Any other call may change it.
func (r *Raft) Deadline() int64 {
	switch {
	case r.role == StateLeader:
		at := min(r.heartbeatAt, r.quorumAt, r.workDeadline())
		if r.transferee != None {
			at = min(at, r.transferUntil)
		}
		return at
	case r.promotable() || r.lead != None:
		return min(r.electionAt, r.readDeadline(), r.overtakingDeadline())
	}
	return r.readDeadline()
}

// Campaign starts an election now, as if the election timeout had passed. Leaders, servers without
// a vote, and stalled servers (StalledTimeouts) ignore the call. With LeaseReads, a server also
// ignores it while a leader may hold a lease that relies on this server: its own vote would break
// that lease.
func (r *Raft) Campaign(now int64) {
	r.raiseClock(now)
	r.expireLeadership()
	if r.role != StateLeader && r.promotable() && !r.leasePromised() && r.now >= r.silentUntil && !r.stalled() {
		r.campaign()
	}
}

// Status returns the server's view of itself.
func (r *Raft) Status() (st Status) {
	r.ReadStatus(&st)
	return st
}

// ReadStatus sets all fields of st to the server's view of itself. It is a faster Status for
// callers that ask after every event.
func (r *Raft) ReadStatus(st *Status) {
	conf := r.confs.newest()
	// Set each field alone. If the struct were built and then copied in wider parts, the processor
	// would have to wait for its own stores.
	st.ID = r.id
	st.Term = r.term
	st.Vote = r.vote
	st.Lead = r.lead
	st.Commit = r.log.commit
	st.Applied = r.log.applied
	st.LastIndex = r.log.lastIndex()
	st.LastTerm = r.log.lastTerm()
	st.Handed = r.log.handed
	st.Replacing = r.installing.active && r.installing.ticket == 0
	st.FirstIndex = r.log.offset + 1
	st.ConfIndex = conf.index
	st.Role = r.role
	st.Learner = !r.tracker.voter && conf.state.IsMember(r.id)
	st.Abstaining = r.abstaining()
	st.Stalled = r.stalled()
	st.Transferee = r.transferee
}

// Term returns the term of the entry at index; ok is false if the log does not have it. The log
// also knows the term of the entry before its first one.
func (r *Raft) Term(index uint64) (term uint64, ok bool) { return r.log.term(index) }

// LogTerm returns the term of the entry at index, or 0 if the log does not have it.
func (r *Raft) LogTerm(index uint64) uint64 {
	term, _ := r.log.term(index)
	return term
}

// Entry returns the entry at index; ok is false if the log does not have it. The caller must not
// change its data.
func (r *Raft) Entry(index uint64) (e Entry, ok bool) {
	if index <= r.log.offset || index > r.log.lastIndex() {
		return Entry{}, false
	}
	return r.log.entries[index-r.log.offset-1], true
}

// Stable returns the index of the last entry that is known to be durable on this server.
func (r *Raft) Stable() uint64 { return r.log.stable }

func (r *Raft) raiseClock(now int64) {
	if now <= r.now {
		return
	}
	if d := now - r.now; d > 2*int64(r.cfg.ElectionTimeout) {
		r.slept(d)
	}
	r.now = now
}

// after returns the time d after at, or NoDeadline if that overflows.
func after(at, d int64) int64 {
	if at > NoDeadline-d {
		return NoDeadline
	}
	return at + d
}

// check refuses a message that no correct server sends to this one.
func (r *Raft) check(m *Message) error {
	switch {
	case m.Type >= messageTypeEnd:
		return fmt.Errorf("raft: n%d got a message of the unknown type %d", r.id, m.Type)
	case m.To != r.id:
		return fmt.Errorf("raft: n%d got a message for n%d", r.id, m.To)
	case m.From == None || m.From == r.id:
		return fmt.Errorf("raft: n%d got a message from n%d", r.id, m.From)
	case m.Term == 0:
		return fmt.Errorf("raft: n%d got a message without a term", r.id)
	case m.Type != MsgApp:
		if len(m.Entries) > 0 {
			return fmt.Errorf("raft: n%d got %d entries in a message of type %v", r.id, len(m.Entries), m.Type)
		}
		if m.Type == MsgSnap {
			return r.checkSnap(m)
		}
		return nil
	case (m.Index == 0) != (m.LogTerm == 0) || m.LogTerm > m.Term:
		return fmt.Errorf("raft: n%d got an append of term %d after entry %d of term %d", r.id, m.Term, m.Index, m.LogTerm)
	}
	index, term := m.Index, m.LogTerm
	for i := range m.Entries {
		e := &m.Entries[i]
		if e.Index != index+1 || e.Index == 0 || e.Term < term || e.Term == 0 || e.Term > m.Term || e.Type >= entryTypeEnd {
			return fmt.Errorf("raft: n%d got an append of term %d with entry %d of term %d after entry %d of term %d",
				r.id, m.Term, e.Index, e.Term, index, term)
		}
		if e.Type == EntryConfChange {
			if err := checkConfEntry(e); err != nil {
				return fmt.Errorf("raft: n%d got an append of term %d with an impossible change: %w", r.id, m.Term, err)
			}
		}
		index, term = e.Index, e.Term
	}
	return nil
}
