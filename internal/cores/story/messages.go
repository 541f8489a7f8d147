package story

import (
	"fmt"
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/sim"
)

func (s *Story) MessageSent(n *Server, m *raft.Message) {
	if s == nil {
		return
	}
	s.answered = true
	to, peer := s.receiverText(n, m.To), sim.ProcID(m.To)
	switch m.Type {
	case raft.MsgApp:
		s.appendSent(n, m, to)
	case raft.MsgPreVote:
		s.startLine(n.Proc)
		if !s.saidPreVote {
			s.saidPreVote = true
			s.addClause(n.Proc, as(kind.AskedPreVotes, "term", m.Term), "asks for pre-votes in term %d", m.Term)
		}
	case raft.MsgSnap:
		s.addClause(n.Proc, as(kind.SentSnapshot, "peer", peer, "index", m.Index), "sends %s a piece of the snapshot up to %d", to, m.Index)
	case raft.MsgTimeoutNow:
		s.addClause(n.Proc, as(kind.HandedOver, "peer", peer, "term", m.Term).milestone(), "tells %s to stand for election", to)
	case raft.MsgVoteResp, raft.MsgPreVoteResp:
		s.voteAnswered(n, m, to)
	case raft.MsgReadIndex:
		s.addClause(n.Proc, as(kind.AskedReadIndex, "peer", peer), "asks %s for a read index", to)
	case raft.MsgReadIndexResp:
		if m.Reject {
			s.addClause(n.Proc, as(kind.GaveReadIndex, "peer", peer), "cannot give %s a read index", to)
			return
		}
		s.leadershipConfirmed(n)
		s.addClause(n.Proc, as(kind.GaveReadIndex, "peer", peer, "index", m.Index), "gives %s the read index %s", to, s.log(n.Proc).indexText(m.Index, m.Index))
	case raft.MsgAppResp:
		if m.Reject && m.Term == n.Status.Term && n.Status.Lead == m.To {
			why := ""
			if s.received[n.ID-1].misfits[misfit{leader: m.To, index: m.Index}] {
				why = ": the entry before it is missing or differs"
			}
			s.addClause(n.Proc, as(kind.RefusedAppend, "peer", peer, "term", m.Term), "refuses an append of n%d%s", m.To, why)
		}
	}
}

// appendSent gathers the receivers of the same entries, so that one clause names them all.
func (s *Story) appendSent(n *Server, m *raft.Message, to string) {
	if len(m.Entries) == 0 {
		return
	}
	first, last := m.Entries[0].Index, m.Entries[len(m.Entries)-1].Index
	s.startLine(n.Proc)
	if s.stores.last > 0 || len(s.sends.to) > 0 && (first != s.sends.first || last != s.sends.last || slices.Contains(s.sends.to, to)) {
		s.addGathered()
	}
	s.sends.first, s.sends.last = first, last
	s.sends.to = append(s.sends.to, to)
}

func (s *Story) voteAnswered(n *Server, m *raft.Message, to string) {
	pre := m.Type == raft.MsgPreVoteResp
	switch {
	case !m.Reject && pre:
		s.addClause(n.Proc, aboutVote(kind.GrantedPreVote, m.To, m.Term), "grants %s a pre-vote in term %d", to, m.Term)
	case !m.Reject:
		s.addClause(n.Proc, aboutVote(kind.Voted, m.To, m.Term).milestone(), "votes for %s in term %d", to, m.Term)
	case pre:
		s.addClause(n.Proc, aboutVote(kind.RefusedVote, m.To, m.Term).milestone(), "refuses %s a pre-vote%s", to, s.refusals[voteQuestion{n.Proc, m.To, pre}])
	default:
		s.addClause(n.Proc, aboutVote(kind.RefusedVote, m.To, m.Term).milestone(), "refuses %s a vote%s", to, s.refusals[voteQuestion{n.Proc, m.To, pre}])
	}
}

// voteQuestion is a request for a vote or pre-vote, with its sender and receiver.
type voteQuestion struct {
	voter     sim.ProcID
	candidate uint64
	pre       bool
}

// refusalReason says what speaks against the vote that m asks for, or returns "". It uses only the request and
// what the server knows before it handles the request.
func refusalReason(id uint64, st *raft.Status, m *raft.Message) string {
	sameTerm := m.Term == st.Term
	switch {
	case m.Term < st.Term:
		return fmt.Sprintf(": it is already in term %d", st.Term)
	case sameTerm && st.Vote == id:
		return fmt.Sprintf(": it has voted for itself in term %d", st.Term)
	case sameTerm && st.Vote != raft.None && st.Vote != m.From:
		return fmt.Sprintf(": it has voted for n%d in term %d", st.Vote, st.Term)
	case m.LogTerm < st.LastTerm || m.LogTerm == st.LastTerm && m.Index < st.LastIndex:
		return fmt.Sprintf(": the log of n%d is older, it ends at %s and not at %s", m.From,
			entryName(m.Index, m.LogTerm), entryName(st.LastIndex, st.LastTerm))
	case st.Role == raft.StateLeader && (sameTerm || m.Type == raft.MsgPreVote):
		return fmt.Sprintf(", while it leads term %d", st.Term)
	case sameTerm && st.Vote != m.From && st.Lead != raft.None:
		return fmt.Sprintf(", while it follows n%d in term %d", st.Lead, st.Term)
	}
	return ""
}

func entryName(index, term uint64) string {
	if index == 0 {
		return "0"
	}
	return fmt.Sprintf("%d/t%d", index, term)
}

// receiverText names the receiver of a message, and says if the message cannot arrive.
func (s *Story) receiverText(n *Server, to uint64) string {
	other := s.server(sim.ProcID(to))
	switch {
	case other == nil:
	case s.run.Blocked(n.Proc, other.Proc):
		return fmt.Sprintf("n%d (cut off)", to)
	case !other.Host.Up():
		return fmt.Sprintf("n%d (down)", to)
	}
	return fmt.Sprintf("n%d", to)
}

// MessageArrived is called before a server handles a message of another server, and MessageHandled
// after it.
func (s *Story) MessageArrived(n *Server, m *raft.Message) {
	if s == nil {
		return
	}
	s.receive(n, m)
	s.answered = false
	s.asked = turn{}
	if m.Type == raft.MsgReadIndex {
		s.asked = turn{s.run.Now(), n.Proc}
	}
	if m.Type == raft.MsgVote || m.Type == raft.MsgPreVote {
		s.refusals[voteQuestion{n.Proc, m.From, m.Type == raft.MsgPreVote}] = refusalReason(n.ID, n.Status, m)
	}
}

// MessageHandled is told whether a write of the server is in progress.
func (s *Story) MessageHandled(n *Server, m *raft.Message, isWriting bool) {
	if s == nil || !n.Host.Running() || n.Host.Dying() || s.answered {
		return
	}
	vote, when := "vote", ""
	switch {
	case m.Type == raft.MsgPreVote && !isWriting: // otherwise the response may wait for the disk
		vote = "pre-vote"
	case m.Type != raft.MsgVote || m.Term <= n.Host.Status().Term:
		return
	}
	if n.Status.Role == raft.StateLeader {
		when = fmt.Sprintf(", while it leads term %d", n.Status.Term)
	} else if s.hearsLeader(n) {
		when = soonAfterLeader
	}
	s.addClause(n.Proc, aboutVote(kind.RefusedVote, m.From, m.Term).milestone(), "ignores n%d's request for a %s in term %d%s", m.From, vote, m.Term, when)
}
