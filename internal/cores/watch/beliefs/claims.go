package beliefs

import (
	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// This file compares the messages of leaders and candidates with the truth. It looks at a message when
// the core hands it out. The comments of raft.MessageType say what each field means. No core may claim
// more than is true. Package raft also promises not to claim less.

// judgeClaims is called with each message of a Ready. st is the status after that Ready.
func (n *Server) judgeClaims(m *raft.Message, st *raft.Status) {
	own := n.Cluster.Config.OwnCore
	if m.Commit > st.Commit || m.CommitTerm != 0 {
		n.judgeAnnounced(m, m.Commit, m.CommitTerm)
	}
	if own && (m.From != n.ID || m.To == n.ID) {
		n.Violated(checker.Liveness, "request-untrue", "sends a message of type %v that says it goes from n%d to n%d", m.Type, m.From, m.To)
	}
	leads := st.Role == raft.StateLeader && st.Term == m.Term
	switch m.Type {
	case raft.MsgApp:
		if leads {
			n.judgeAppendClaims(m)
		}
	case raft.MsgHeartbeat:
		if leads && own {
			n.judgeHeartbeatCommit(m, st)
		}
	case raft.MsgSnap:
		n.judgeAnnounced(m, m.Index, m.LogTerm)
		n.judgeSnapshotClaims(m)
	case raft.MsgVote, raft.MsgPreVote:
		n.judgeCandidateClaims(m, st)
	case raft.MsgTimeoutNow:
		n.judgeHandover(m)
	case raft.MsgReadIndex:
		if own && (m.To != st.Lead || m.Term != st.Term) {
			n.Violated(checker.Liveness, "request-untrue", "asks n%d in term %d for a read index, but it follows n%d in term %d", m.To, m.Term, st.Lead, st.Term)
		}
		if own {
			n.judgeReadName(m)
		}
	default:
		n.judgeAnswerClaims(m, st)
	}
}

// judgeAnnounced checks a message which says that an entry is committed. A term of 0 is not known.
func (n *Server) judgeAnnounced(m *raft.Message, index, term uint64) {
	line, committed := n.Cluster.Checker.LedgerAt(index)
	switch {
	case committed && term != 0 && line.EntryTerm != term:
		n.Violated(checker.StateMachineSafety, "uncommitted-announced", "tells n%d in a message of type %v that entry %d/t%d is committed; the committed entry has term %d",
			m.To, m.Type, index, term, line.EntryTerm)
	case !committed && index > n.Status.Commit:
		n.Violated(checker.StateMachineSafety, "uncommitted-announced", "tells n%d in a message of type %v that entry %d is committed; no server has committed an entry after %d",
			m.To, m.Type, index, n.Cluster.Checker.LedgerEnd())
	}
}

// judgeAppendClaims checks an append of a leader. Log matching does the rest, when a follower stores it.
func (n *Server) judgeAppendClaims(m *raft.Message) {
	w := n.Cluster
	if m.Index > 0 && m.Index <= n.Reported.Last && !w.Checker.Holds(n.ID, m.Index, m.LogTerm) {
		n.Violated(checker.LogMatching, "append-not-from-log", "leads term %d and sends n%d an append after entry %d/t%d, which is not in its log", m.Term, m.To, m.Index, m.LogTerm)
	}
	if !w.Config.OwnCore {
		return
	}
	if m.Commit < n.beliefs.commit {
		n.Violated(checker.Liveness, "commit-understated", "leads term %d and sends n%d an append with the commit index %d; its own is %d", m.Term, m.To, m.Commit, n.beliefs.commit)
	}
	n.judgeToldCommit(m)
	if m.Quiet && len(m.Entries) > 0 || !m.Quiet && m.Round == 0 {
		n.Violated(checker.Liveness, "request-untrue", "leads term %d and sends n%d an append with %d entries in round %d, which is quiet: %t", m.Term, m.To, len(m.Entries), m.Round, m.Quiet)
	}
}

// judgeToldCommit checks that a quiet append has news for a follower that waits for them.
func (n *Server) judgeToldCommit(m *raft.Message) {
	f := n.others.Follower(m.To)
	if f == nil {
		return
	}
	commit := min(m.Commit, m.Index+uint64(len(m.Entries)))
	if m.Quiet && f.Epoch == m.Epoch && !f.Away && (f.Told.Patient || commit <= f.Told.Index && f.Snapshot == 0) {
		n.Violated(checker.Bound, "needless-announcement", "leads term %d and sends n%d an append only to say that entry %d is committed. It has told it of entry %d before, and n%d is patient: %t",
			m.Term, m.To, commit, f.Told.Index, m.To, f.Told.Patient)
	}
	f.Told.Index = max(f.Told.Index, commit)
}

// judgeHeartbeatCommit checks what a leader believes about a follower. The commit index of a heartbeat
// covers the committed entries that the follower has acknowledged, and no others.
func (n *Server) judgeHeartbeatCommit(m *raft.Message, st *raft.Status) {
	if f := n.others.Follower(m.To); f != nil && f.Epoch == m.Epoch && !f.Away && m.Commit != min(f.Acked, st.Commit) {
		n.Violated(checker.Liveness, "match-untrue", "leads term %d and sends n%d a heartbeat with the commit index %d; its own is %d, and n%d has acknowledged the log up to entry %d",
			m.Term, m.To, m.Commit, st.Commit, m.To, f.Acked)
	}
}

// judgeSnapshotClaims checks a part of a snapshot. A leader continues where the follower says that it is.
func (n *Server) judgeSnapshotClaims(m *raft.Message) {
	if m.Conf != nil && m.Offset == 0 {
		n.judgeConfigurationAt(m.Index, m.Conf, "sends a snapshot")
	}
	q := n.beliefs.request
	if n.Cluster.Config.OwnCore && q != nil && q.Type == raft.MsgSnapResp && q.From == m.To && (q.Index != m.Index || q.Offset != m.Offset) {
		n.Violated(checker.Liveness, "snapshot-offset-untrue", "hears that n%d has %d bytes of the snapshot of entry %d, and sends it the snapshot of entry %d from byte %d on",
			m.To, q.Offset, q.Index, m.Index, m.Offset)
	}
}

// mayBeLate reports whether the core may have kept back the messages of this Ready for a write, so that
// they are about an earlier state.
func (n *Server) mayBeLate() bool {
	return n.beliefs.request == nil && n.SyncedAt == n.Cluster.Run.Now()
}

// ballots are the requests and answers of a server's newest election.
type ballots struct {
	asking           bool // the current Ready has requests
	counted          bool // the judges have seen the election from its beginning
	role             raft.Role
	term             uint64
	asked            faults.Side
	granted, refused faults.Side // by the first answer of each server
}

// judgeCandidateClaims checks a request for a vote or pre-vote.
func (n *Server) judgeCandidateClaims(m *raft.Message, st *raft.Status) {
	b, role, term := &n.beliefs, raft.StateCandidate, st.Term
	if m.Type == raft.MsgPreVote {
		role, term = raft.StatePreCandidate, term+1
	}
	own := n.Cluster.Config.OwnCore
	if n.mayBeLate() || st.Role != role || !own && (m.Term != term || role == raft.StatePreCandidate && len(n.Writes) > 0) {
		b.ballots = ballots{}
		return
	}
	claimed, last := raft.EntryID{Index: m.Index, Term: m.LogTerm}, raft.EntryID{Index: st.LastIndex, Term: st.LastTerm}
	if claimed.NewerThan(last) {
		n.Violated(checker.LeaderCompleteness, "log-overstated", "asks n%d for a vote in term %d, and says that its log ends with entry %d/t%d; it ends with %d/t%d",
			m.To, m.Term, m.Index, m.LogTerm, last.Index, last.Term)
		return
	}
	if !own {
		return
	}
	invited := b.request != nil && b.request.Type == raft.MsgTimeoutNow
	if claimed != last || m.Term != term || m.Transfer != invited {
		n.Violated(checker.Liveness, "request-untrue", "asks n%d for a %v in term %d with the last entry %d/t%d, for a transfer: %t; true are term %d, entry %d/t%d and %t",
			m.To, m.Type, m.Term, m.Index, m.LogTerm, m.Transfer, term, last.Index, last.Term, invited)
	}
	n.judgeSharedCommit(m, st.Commit)
	n.judgeSilenceAfterRestart(n.ID, m.Term)
	if !b.ballots.asking {
		b.ballots = ballots{asking: true, counted: true, role: role, term: st.Term}
	}
	b.ballots.asked |= faults.SideOf(sim.ProcID(m.To))
}

// judgeSharedCommit checks a message that carries the commit index of its sender, and the term of that
// entry. See raft.Message.Commit.
func (n *Server) judgeSharedCommit(m *raft.Message, least uint64) {
	if m.Commit < least || m.Commit > 0 && m.CommitTerm == 0 {
		n.Violated(checker.Liveness, "commit-understated", "sends n%d a message of type %v with the committed entry %d/t%d; it knows that entry %d is committed",
			m.To, m.Type, m.Commit, m.CommitTerm, least)
	}
}

// judgeAskedVoters checks that a candidate asks all other voters of its configuration, and only these.
func (n *Server) judgeAskedVoters(st *raft.Status) {
	b := &n.beliefs
	b.ballots.asking = false
	if !n.knowsConfiguration(st) {
		b.ballots.counted = false
	} else if others := (b.inForce.voters | b.inForce.outgoing) &^ faults.SideOf(n.Proc); b.ballots.asked != others {
		n.Violated(checker.Liveness, "request-untrue", "stands for election after term %d and asks %v; the other voters are %v", st.Term, b.ballots.asked, others)
	}
}

// judgeBallots is called when a server has handled the answer to a request for a vote or pre-vote. It
// must know that it has lost if no majority is left that could still vote for it.
func (n *Server) judgeBallots(m *raft.Message) {
	v, st := &n.beliefs.ballots, n.FreshStatus()
	if st.Role != v.role || st.Term != v.term || len(n.Writes) > 0 && v.role == raft.StatePreCandidate {
		v.counted = false
	}
	from := faults.SideOf(sim.ProcID(m.From))
	if !v.counted || (m.Type == raft.MsgVoteResp) != (v.role == raft.StateCandidate) || (v.granted|v.refused)&from != 0 {
		return
	}
	if !m.Reject {
		v.granted |= from
	} else if m.Term == v.term {
		v.refused |= from
	}
	for _, half := range [...]faults.Side{n.beliefs.inForce.voters, n.beliefs.inForce.outgoing} {
		if half != 0 && 2*(half&^v.refused).Len() <= half.Len() {
			v.counted = false
			n.Violated(checker.Liveness, "lost-election-continued", "is still a %v in term %d, although %v of the voters %v have refused it", st.Role, st.Term, v.refused, half)
			return
		}
	}
}
