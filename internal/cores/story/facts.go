package story

// A core does not say why it acts, and one with a bug acts without a reason. So the story only adds facts that it has seen.
// A colon stands before a fact that the core has reported, or that leaves a correct Raft no choice.

import (
	"raftsim/raft"
	"raftsim/sim"
)

// received has what the present process of a server has got from other servers.
type received struct {
	last    arrival
	votes   []arrival       // since the server last stood for election
	misfits map[misfit]bool // whether the log lacked the entry before an append
}

// arrival is a message that has arrived.
type arrival struct {
	kind       raft.MessageType
	from, term uint64
	at         sim.Time
}

// misfit identifies an append by its sender, and by the index before its entries.
type misfit struct{ leader, index uint64 }

func (s *Story) receive(n *Server, m *raft.Message) {
	r := &s.received[n.ID-1]
	if r.misfits == nil {
		r.misfits = map[misfit]bool{}
	}
	r.last = arrival{kind: m.Type, from: m.From, term: m.Term, at: s.run.Now()}
	if m.Type == raft.MsgVoteResp && !m.Reject {
		r.votes = append(r.votes, r.last)
	}
	if m.Type == raft.MsgApp && n.Host.Running() {
		r.misfits[misfit{leader: m.From, index: m.Index}] = s.lacksEntry(n, m.Index, m.LogTerm)
	}
}

// lacksEntry is false if the core does not show that entry.
func (s *Story) lacksEntry(n *Server, index, term uint64) bool {
	st := n.Host.Status()
	if index > st.LastIndex {
		return true
	}
	return index >= max(st.FirstIndex, 1) && !st.Replacing && s.termAt(n, index, &st) != term
}

// justReceived returns the zero value unless a message has arrived at this very time.
func (s *Story) justReceived(n *Server) arrival {
	if last := s.received[n.ID-1].last; last.at == s.run.Now() {
		return last
	}
	return arrival{}
}

// withVotes adds the votes that a new leader has got to its event.
func (s *Story) withVotes(n *Server, f fact) fact {
	var voters, terms []uint64
	var times []int64
	for _, vote := range s.received[n.ID-1].votes {
		voters, terms, times = append(voters, vote.from), append(terms, vote.term), append(times, int64(vote.at))
	}
	return f.with("votes", procs(voters), "vote-terms", terms, "vote-times", times)
}
