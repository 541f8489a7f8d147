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
	case raft.MsgAppResp, raft.MsgSnapResp:
		s.requestAnswered(n, m)
	}
}

// requestAnswered tells a refusal of an append or a snapshot, unless its sender is of an earlier term.
func (s *Story) requestAnswered(n *Server, m *raft.Message) {
	r := &s.received[n.ID-1]
	asked, has := r.requests[m.To]
	if has {
		asked.isAnswered = true
		r.requests[m.To] = asked
	}
	if !m.Reject || m.Term != n.Status.Term || n.Status.Lead != m.To && asked.last.term != m.Term {
		return
	}
	what, why := "an append", ""
	switch {
	case m.Type == raft.MsgSnapResp:
		what = "a piece of a snapshot"
	case asked.isMixed:
		what = "an append or a snapshot"
	case asked.last.kind == raft.MsgSnap:
		what = "a snapshot"
	case r.misfits[misfit{leader: m.To, index: m.Index}]:
		why = ": the entry before it is missing or differs"
	}
	refusal := as(kind.RefusedAppend, "peer", sim.ProcID(m.To), "term", m.Term, "on", asked.last.String(), "end", entryName(n.Status.LastIndex, n.Status.LastTerm))
	s.addClause(n.Proc, refusal, "refuses %s of n%d%s", what, m.To, why)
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
		s.addClause(n.Proc, aboutVote(kind.RefusedVote, m.To, m.Term).milestone(), "refuses %s a pre-vote", to)
	default:
		s.addClause(n.Proc, aboutVote(kind.RefusedVote, m.To, m.Term).milestone(), "refuses %s a vote", to)
	}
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

// MessageArrived is called before a server handles a message of another server.
func (s *Story) MessageArrived(n *Server, m *raft.Message) {
	if s == nil {
		return
	}
	s.receive(n, m)
	s.asked = turn{}
	if m.Type == raft.MsgReadIndex {
		s.asked = turn{s.run.Now(), n.Proc}
	}
}
