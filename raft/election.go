package raft

import (
	"fmt"

	"raftsim/raft/quorum"
)

// This file is about elections: which server campaigns, which votes it gets, and when a leader
// steps down.
//
// The vote of a candidate for itself counts only when it is durable, for two reasons:
//
//   - With a single voter, this vote is the whole quorum. If the leader forgot it in a crash, it
//     could grant its vote to another candidate in the same term.
//   - With more voters, the requests for votes are Dependent, so the answers arrive after the term
//     is durable. But a host may release messages before it calls Advance. Then a quorum of answers
//     waits for Advance.
//
// So term and vote of a leader are durable before it leads. The messages that it sends as a leader
// depend on nothing that a crash could take back, and may leave before its own writes are durable.

// redraw draws a new jitter. This happens in New, whenever the term changes, and when the server
// becomes a pre-candidate or candidate.
func (r *Raft) redraw() { r.jitter = r.cfg.jitter(r.term) }

// resetElectionTimer restarts the election timeout. This happens when the server becomes a
// pre-candidate or candidate, grants a vote, hears the leader of its term, or steps down (paper
// §5.2). A call of a client or the host does not restart it. Neither does a new term of
// another server. Otherwise a server with short timeouts that cannot win would keep all others from
// campaigning.
func (r *Raft) resetElectionTimer() {
	r.electionAt = after(r.now, int64(r.cfg.ElectionTimeout)+r.jitter)
}

// becomeFollower joins a term, or steps down within the current one. If the term does not change,
// the vote does not change either (E03).
func (r *Raft) becomeFollower(term, lead uint64) {
	wasLeader := r.role == StateLeader
	changed := wasLeader || term != r.term || lead != r.lead
	r.role = StateFollower
	r.lead = lead
	r.appendPending = false
	r.transferee = None
	if term != r.term {
		r.term = term
		r.vote = None
		r.heardRound = 0
		r.redraw()
	}
	if wasLeader {
		r.resetElectionTimer() // a leader has no election timer
	}
	if changed {
		r.refuseReads()
	}
}

func (r *Raft) becomePreCandidate() {
	r.role = StatePreCandidate
	r.lead = None
	r.refuseReads()
	r.tracker.clearVotes()
	r.redraw()
	r.resetElectionTimer()
}

func (r *Raft) becomeCandidate() {
	r.role = StateCandidate
	r.lead = None
	r.term++
	r.vote = r.id
	r.heardRound = 0
	r.refuseReads()
	r.tracker.clearVotes()
	r.redraw()
	r.resetElectionTimer()
}

// becomeLeader starts to lead. It appends an empty entry, because a leader can only commit entries
// of its own term by counting, and earlier ones together with them (paper §5.4.2 and §8).
func (r *Raft) becomeLeader() {
	if r.role != StateCandidate || r.durable.Term != r.term || r.durable.Vote != r.id {
		panic(fmt.Sprintf("raft: n%d would lead term %d as a %v whose durable vote is for n%d in term %d",
			r.id, r.term, r.role, r.durable.Vote, r.durable.Term))
	}
	r.role = StateLeader
	r.lead = r.id
	r.leaderSince = r.now
	r.work.answered = r.now
	r.leaseLost = false
	r.rounds.reset(int64(r.cfg.ElectionTimeout))
	next := r.log.lastIndex() + 1
	for i := range r.tracker.peers {
		r.tracker.peers[i].resetForTerm(next)
	}
	r.noteOwnProgress()
	r.updateQuorumDeadline()
	r.heartbeatAt = after(r.now, int64(r.cfg.HeartbeatInterval))
	r.log.appendOwn(r.term, nil)
	r.appendPending = true
}

// campaign asks for pre-votes, or directly for votes if DisablePreVote is set.
func (r *Raft) campaign() {
	if r.cfg.DisablePreVote {
		r.requestVotes(false)
		return
	}
	r.becomePreCandidate()
	r.tracker.recordVote(r.id, true) // a pre-vote is not a promise, so it need not be durable
	r.broadcastVoteRequest(Message{Type: MsgPreVote, Term: r.term + 1})
	r.tally()
}

// requestVotes begins a new term. Advance counts this server's own vote. transfer means that the
// leader has asked for the election.
func (r *Raft) requestVotes(transfer bool) {
	r.becomeCandidate()
	r.broadcastVoteRequest(Message{Type: MsgVote, Term: r.term, Transfer: transfer})
}

func (r *Raft) broadcastVoteRequest(m Message) {
	m.Index, m.LogTerm = r.log.lastIndex(), r.log.lastTerm()
	r.addCommit(&m)
	for i := range r.tracker.peers {
		if m.To = r.tracker.peers[i].id; m.To != r.id && r.tracker.config.Contains(m.To) {
			m.Epoch = r.tracker.peers[i].epoch
			r.send(&m)
		}
	}
}

// tally acts on the votes so far.
func (r *Raft) tally() {
	switch r.tracker.config.VoteResult(&r.tracker) {
	case quorum.VoteWon:
		switch {
		case r.role == StatePreCandidate:
			r.requestVotes(false)
		case r.durable.Term == r.term && r.durable.Vote == r.id:
			r.becomeLeader()
		}
	case quorum.VoteLost:
		r.becomeFollower(r.term, None)
	}
}

// inLease reports whether this server believes that a leader is alive. That is the case if it has
// heard one within the election timeout, or is one that a quorum has answered recently (Step has
// checked this). Then it takes no part in elections. A server that knows no leader believes no such
// thing, even if its timers have not expired.
func (r *Raft) inLease() bool {
	if r.cfg.DisableCheckQuorum || r.lead == None {
		return false
	}
	return r.role == StateLeader || r.now < after(r.heardAt, int64(r.cfg.ElectionTimeout))
}

// ignoresElection reports whether this server ignores a request for a vote or pre-vote of a later
// term, and the term itself. This protects the leader (thesis §4.2.3), unless the leader has asked
// for the election. A server that must not vote yet ignores all of them.
func (r *Raft) ignoresElection(m *Message) bool {
	return r.now < r.silentUntil || !m.Transfer && (r.inLease() || r.leasePromised())
}

// handleVote answers a request for a vote or pre-vote of this term, or for a pre-vote of a later
// one.
func (r *Raft) handleVote(m *Message) {
	r.learnCommit(m)
	reply := Message{Type: MsgVoteResp, To: m.From, Term: m.Term}
	if m.Type == MsgPreVote {
		reply.Type = MsgPreVoteResp
	}
	var can bool
	switch {
	case !r.mayVote(m):
	case m.Type == MsgPreVote && m.Term > r.term:
		can = r.role != StateLeader // a leader does not support the election of another one (P07)
	case r.vote == m.From:
		can = true // repeat the vote, because the first answer may be lost
	default:
		can = r.vote == None && r.lead == None
	}
	if !can || !r.log.upToDate(m.Index, m.LogTerm) {
		reply.Reject = true
		if reply.Term = r.term; r.term == 0 {
			return // a server that joins has no term to answer with
		}
	} else if m.Type == MsgVote {
		r.vote = m.From
		if r.role == StatePreCandidate {
			// Its own campaign would disturb the candidate that it votes for.
			r.becomeFollower(r.term, None)
		}
		r.resetElectionTimer()
	}
	r.addCommit(&reply)
	r.send(&reply)
}

// handleVoteResp counts an answer in the current election.
func (r *Raft) handleVoteResp(m *Message) {
	r.learnCommit(m)
	switch {
	case r.role == StateCandidate && m.Type == MsgVoteResp:
	case r.role == StatePreCandidate && m.Type == MsgPreVoteResp && (m.Reject || m.Term == r.term+1):
	default:
		return // this election is already decided
	}
	r.tracker.recordVote(m.From, !m.Reject)
	r.tally()
}

// addCommit adds the commit index and the term of that entry to a request for votes, its answer, or
// an answer to a read. So a server that cannot win learns the commit index even if there is no
// leader.
func (r *Raft) addCommit(m *Message) {
	m.Commit = r.log.commit
	m.CommitTerm, _ = r.log.term(r.log.commit)
}

// learnCommit uses the commit index from addCommit. The sender knows that the entry (Commit,
// CommitTerm) is committed. If this log has that entry, it also has the same entries before it (Log
// Matching).
//
// Only leaders from the term of a commitment on must have its entry (paper figure 8). So a server
// must not learn it in an earlier term, in which it still obeys leaders that may replace the entry.
func (r *Raft) learnCommit(m *Message) {
	if m.highestTermOfSender() > r.term {
		return
	}
	if r.role == StateLeader || m.CommitTerm == 0 || m.Commit <= r.log.commit || !r.log.matches(m.Commit, m.CommitTerm) {
		return
	}
	r.log.commitTo(m.Commit)
	if r.role != StateFollower && !r.promotable() {
		r.becomeFollower(r.term, None) // its removal is committed, so it is no longer needed
	}
}

// highestTermOfSender returns the latest term in which the sender can have been. A request for a
// pre-vote names the term after that of its sender, and a granted pre-vote repeats that term. Neither
// brings the receiver into it.
func (m *Message) highestTermOfSender() uint64 {
	if m.Type == MsgPreVote {
		return m.Term - 1
	}
	return m.Term
}

// recordContact updates the last contact with a follower from the round that it has answered.
func (r *Raft) recordContact(pr *progress, round uint64) {
	if round > pr.round && round <= r.rounds.newest {
		pr.round = round
		r.advanceReads()
	}
	at, ok := r.rounds.begun(round)
	if !ok || contactOf(at) <= pr.contact {
		return
	}
	pr.contact = contactOf(at)
	r.updateQuorumDeadline()
}

// updateQuorumDeadline sets the time at which a leader without further answers must step down. This
// is one election timeout after the newest time at which a quorum was known to follow it. The
// election counts as such a time.
func (r *Raft) updateQuorumDeadline() {
	contact := r.tracker.config.CommittedIndex(contacted{&r.tracker})
	// With ^uint64(0), this server is a quorum by itself.
	if r.cfg.DisableCheckQuorum || contact == ^uint64(0) {
		r.quorumAt = NoDeadline
		return
	}
	since := r.leaderSince
	if contact != 0 {
		since = max(since, timeOf(contact))
	}
	r.quorumAt = after(since, int64(r.cfg.ElectionTimeout))
}

// expireLeadership makes a leader step down if no quorum has followed it for an election timeout
// (thesis §6.2). It is called at the deadline, and before everything that relies on leadership. So
// a leader that was paused steps down at once.
func (r *Raft) expireLeadership() {
	if r.role == StateLeader && r.now >= r.quorumAt {
		r.becomeFollower(r.term, None)
	}
}
