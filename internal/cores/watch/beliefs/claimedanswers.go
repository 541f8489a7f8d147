package beliefs

import (
	"raftsim/checker"
	"raftsim/raft"
)

// This file compares the answers of a server with the request that it handles and with its log. It also
// checks what the server has learned from the request.
//
// A core of package raft keeps back answers only until a write completes. So a Ready that follows a
// message has only the answers to that message.

// earlyRounds covers the appends of a term that arrived before the entry in front of them. The answer to
// another append may be about one of them.
type earlyRounds struct {
	term, first, last uint64
	count             int
}

// IsReordered reports whether so many appends of a term were early that package raft may keep even an empty one.
func (n *Server) IsReordered(term uint64) bool {
	const keepAfter = 16 // as in package raft
	return n.beliefs.early.term == term && n.beliefs.early.count >= keepAfter
}

// MessageArrived is called before the server handles a message.
func (n *Server) MessageArrived(m *raft.Message) {
	b := &n.beliefs
	b.request, b.unsynced = m, len(n.Writes) > 0
}

// MessageHandled is called after that.
func (n *Server) MessageHandled(m *raft.Message) {
	w, b := n.Cluster, &n.beliefs
	b.request = nil
	if !n.truths.judged || !w.Config.OwnCore {
		return
	}
	switch m.Type {
	case raft.MsgApp, raft.MsgSnap:
		if e := &b.early; m.Index > n.Reported.Last && m.Type == raft.MsgApp && m.Term >= e.term {
			if e.term != m.Term {
				*e = earlyRounds{term: m.Term, first: m.Round, last: m.Round}
			}
			e.first, e.last = min(e.first, m.Round), max(e.last, m.Round)
			e.count++
		}
		if (b.joining || b.lost.Term != 0) && n.IsAlive() { // the log may change without a Ready
			n.noteReturn(n.FreshStatus())
		}
		if m.Quiet && m.Commit > b.commit && n.IsAlive() {
			n.judgeQuietAppend(m)
		}

	case raft.MsgVote, raft.MsgTimeoutNow:
		if (m.Transfer || m.Type == raft.MsgTimeoutNow) && n.IsAlive() {
			n.judgeInvitation(m)
		}
	case raft.MsgVoteResp, raft.MsgPreVoteResp, raft.MsgReadIndexResp:
		if !n.IsAlive() {
			return
		}
		if m.Type != raft.MsgReadIndexResp {
			n.judgeBallots(m)
		}
		if m.Commit > b.commit {
			n.judgeSharedCommitLearned(m, n.FreshStatus())
		}
	}
}

// judgeAnswerClaims is called with each answer in a Ready.
func (n *Server) judgeAnswerClaims(m *raft.Message, st *raft.Status) {
	q := n.beliefs.request
	if !n.Cluster.Config.OwnCore {
		if q != nil && !n.beliefs.unsynced && q.From == m.To && q.Term == m.Term && q.Type == raft.MsgApp && m.Type == raft.MsgAppResp && m.Reject &&
			m.Index == q.Index && n.Cluster.Checker.Holds(n.ID, q.Index, q.LogTerm) && q.Index >= st.FirstIndex && !st.Abstaining {
			n.refusedFitting(q)
		}
		return
	}
	switch {
	case m.Type == raft.MsgReadIndexResp:
		if !m.Reject {
			n.judgeAnnounced(m, m.Index, 0)
			n.judgeSharedCommit(m, m.Index)
		}
	case q == nil:
	case m.To != q.From || m.Type != q.Type+1 && (q.Type != raft.MsgSnap || m.Type != raft.MsgAppResp):
		n.wrongAnswer(q, m, "it is not an answer to that message")
	case m.Term != st.Term && (m.Type != raft.MsgPreVoteResp || m.Reject):
		n.wrongAnswer(q, m, "that is not its term")
	case m.Type == raft.MsgVoteResp || m.Type == raft.MsgPreVoteResp:
		n.judgeVoteAnswer(q, m, st)
	case q.Term < st.Term:
		if !m.Reject {
			n.wrongAnswer(q, m, "it must refuse a message of an earlier term")
		}
	case st.Lead != q.From:
		n.wrongAnswer(q, m, "it does not follow that server")
	default:
		n.judgeFollowerAnswer(q, m, st)
	}
}

func (n *Server) wrongAnswer(q, m *raft.Message, why string) {
	n.Violated(checker.Liveness, "answer-untrue", "answers [%s] with [%s]: %s", raft.DescribeMessage(nil, q), raft.DescribeMessage(nil, m), why)
}

func (n *Server) refusedFitting(q *raft.Message) {
	n.Violated(checker.Liveness, "fitting-append-refused", "refuses the append of n%d in term %d after entry %d/t%d, although its log has this entry", q.From, q.Term, q.Index, q.LogTerm)
}

// judgeFollowerAnswer checks the answer m to the message q of the server's leader.
func (n *Server) judgeFollowerAnswer(q, m *raft.Message, st *raft.Status) {
	b := &n.beliefs
	// The answer may cover an append that had overtaken this one.
	both := q.Type == raft.MsgApp && !m.Reject && b.early.term == q.Term && b.early.first <= m.Round && m.Round <= b.early.last
	if m.Epoch != q.Epoch || m.Round != q.Round && !both {
		n.wrongAnswer(q, m, "an answer repeats the round and the epoch")
	}
	n.judgeAddressee(q)
	if n.Heard.Term == q.Term && n.Heard.Round == q.Round {
		b.promised = n.Heard
	}
	if q.Type == raft.MsgSnap {
		n.judgeSnapshotAnswer(q, m, st)
		return
	}
	switch {
	case m.Patient && st.Abstaining:
		n.wrongAnswer(q, m, "a follower that abstains is not patient")
	case q.Type == raft.MsgApp && m.Abstaining != st.Abstaining, q.Type == raft.MsgHeartbeat && m.Abstaining != (b.lost.Term != 0):
		n.wrongAnswer(q, m, "it is wrong about whether it has lost entries")
	}
	last := q.Index + uint64(len(q.Entries))
	switch {
	case q.Type == raft.MsgHeartbeat:
		if m.Reject {
			n.wrongAnswer(q, m, "the heartbeat is of its own term")
		} else if !st.Abstaining {
			n.judgeCommitLearned(q, q.Commit, st)
		}
	case m.Reject:
		n.judgeHint(q, m, st)
	case m.Index < max(last, st.Commit), m.Index > max(last, st.Commit) && !both:
		n.wrongAnswer(q, m, "the append has verified its own entries and the committed ones, and no others")
	default:
		n.judgeCommitLearned(q, min(q.Commit, last), st)
	}
}

// judgeHint checks the refusal of an append. Its hint is the last entry that may be in the leader's log:
// all later ones are behind the refused place, or have a later term than the leader has there.
func (n *Server) judgeHint(q, m *raft.Message, st *raft.Status) {
	if q.Index <= st.Commit || n.HasEntry(q.Index, q.LogTerm) {
		n.refusedFitting(q)
		return
	}
	hint, term := min(q.Index, st.LastIndex), uint64(0)
	for ; hint >= st.FirstIndex; hint-- {
		if e, _, _ := n.Host.Entry(hint); e.Term <= q.LogTerm {
			term = e.Term
			break
		}
	}
	if line, ok := n.Cluster.Checker.LedgerAt(hint); ok && term == 0 {
		term = line.EntryTerm // a snapshot has replaced the entry
	}
	if m.Index != q.Index || m.RejectHint != hint || m.LogTerm != term {
		n.Violated(checker.Liveness, "hint-untrue", "refuses the append of n%d after entry %d/t%d, and names that place as %d and the entry %d/t%d as a hint; the last entry that may fit is %d/t%d",
			q.From, q.Index, q.LogTerm, m.Index, m.RejectHint, m.LogTerm, hint, term)
	}
}

// judgeSnapshotAnswer checks the answer to a part of a snapshot. A server acknowledges the snapshot once
// its log covers it. Until then it says how many bytes it has, and takes the next ones.
func (n *Server) judgeSnapshotAnswer(q, m *raft.Message, st *raft.Status) {
	got := n.beliefs.received
	same := got.index == q.Index && got.term == q.LogTerm
	switch {
	case m.Reject:
		n.wrongAnswer(q, m, "the snapshot is of its own term")
	case m.Type == raft.MsgAppResp:
		if m.Index != st.Commit || m.Index < q.Index {
			n.wrongAnswer(q, m, "it must acknowledge the committed entries, and these must cover the snapshot")
		}
	case q.Index <= st.Commit || n.HasEntry(q.Index, q.LogTerm):
		n.wrongAnswer(q, m, "its log has all entries of the snapshot")
	case m.Index != q.Index || m.LogTerm != q.LogTerm:
		n.wrongAnswer(q, m, "that is another snapshot")
	case m.Offset > 0 && (!same || m.Offset != got.bytes), m.Offset > 0 && m.Offset == q.Offset && len(q.Data) > 0:
		n.Violated(checker.Liveness, "snapshot-offset-untrue", "gets the bytes from %d on of the snapshot of entry %d, and says that it has %d; it has stored %d of the snapshot of entry %d",
			q.Offset, q.Index, m.Offset, got.bytes, got.index)
	}
}

// judgeVoteAnswer checks the answer to a request for a vote or pre-vote. judgeVote has the reasons for
// which a server must refuse.
func (n *Server) judgeVoteAnswer(q, m *raft.Message, st *raft.Status) {
	n.judgeSharedCommit(m, st.Commit)
	n.judgeSharedCommitLearned(q, st)
	if !m.Reject {
		if m.Term != q.Term || q.Term < st.Term {
			n.wrongAnswer(q, m, "a vote is for the term of its request")
		}
		n.judgeRightToVote(q, st)
		return
	}
	free := st.Vote == q.From || st.Vote == raft.None && st.Lead == raft.None
	if q.Term > st.Term {
		free = st.Role != raft.StateLeader
	}
	last := raft.EntryID{Index: st.LastIndex, Term: st.LastTerm}
	if q.Term < st.Term || !free || n.abstainsFrom(q, st) || last.NewerThan(raft.EntryID{Index: q.Index, Term: q.LogTerm}) || n.mayBeSilent() || n.mayHavePromised(q) {
		return
	}
	n.Violated(checker.Liveness, "vote-refused-without-reason", "refuses n%d a %v in term %d. It has given no other vote, and its log ends with entry %d/t%d, that of n%d with %d/t%d",
		q.From, q.Type, q.Term, last.Index, last.Term, q.From, q.Index, q.LogTerm)
}

// mayHavePromised reports whether a lease may forbid the server to grant a request of its own term. If the
// request had begun the term, the server would have ignored it instead.
func (n *Server) mayHavePromised(q *raft.Message) bool {
	return n.Cluster.Config.Raft.LeaseReads && !q.Transfer && n.Followed.Term != 0 && q.Term == n.Status.Term
}

// judgeQuietAppend is called when a server has handled an append that it does not answer.
func (n *Server) judgeQuietAppend(q *raft.Message) {
	st := n.FreshStatus()
	if st.Commit < min(q.Commit, q.Index) && st.Term == q.Term && st.Lead == q.From && (n.JoinedAfter == 0 || q.Epoch > n.JoinedAfter) && n.HasEntry(q.Index, q.LogTerm) {
		n.judgeCommitLearned(q, min(q.Commit, q.Index), st)
	}
}

// judgeSharedCommitLearned checks a server that has handled a message with the committed entry of another
// one. If its log has this entry, it is committed here too.
func (n *Server) judgeSharedCommitLearned(q *raft.Message, st *raft.Status) {
	if q.Commit > st.Commit && q.Term == st.Term && st.Role == raft.StateFollower && n.HasEntry(q.Commit, q.CommitTerm) {
		n.judgeCommitLearned(q, q.Commit, st)
	}
}

func (n *Server) judgeCommitLearned(q *raft.Message, commit uint64, st *raft.Status) {
	if st.Commit < commit {
		n.Violated(checker.Liveness, "commit-not-learned", "hears from n%d in a message of type %v that entry %d of its log is committed, but its commit index stays at %d",
			q.From, q.Type, commit, st.Commit)
	}
}
