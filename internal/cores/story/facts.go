package story

// A core does not say why it acts, and one with a bug acts without a reason. So the story only adds facts that it has seen.
// A colon stands before a fact that the core has reported, or that leaves a correct Raft no choice.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// received has what the present process of a server has got from other servers.
type received struct {
	last     arrival
	from     map[uint64]sim.Time // by server: its last message
	term     uint64              // the highest one of a message
	ofLeader leaderMessage       // the last message of a leader
	votes    []arrival           // since the server last stood for election
	misfits  map[misfit]bool     // whether the log lacked the entry before an append
}

// leaderMessage has the term of a message, and its arrival by the clock of the receiver.
type leaderMessage struct {
	term uint64
	at   int64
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
	if r.from == nil {
		r.from, r.misfits = map[uint64]sim.Time{}, map[misfit]bool{}
	}
	r.last = arrival{kind: m.Type, from: m.From, term: m.Term, at: s.run.Now()}
	r.from[m.From], r.term = r.last.at, max(r.term, m.Term)
	if m.Type == raft.MsgVoteResp && !m.Reject {
		r.votes = append(r.votes, r.last)
	}
	isOfLeader := m.Type == raft.MsgApp || m.Type == raft.MsgHeartbeat || m.Type == raft.MsgSnap
	if isOfLeader && m.Term >= n.Status.Term {
		r.ofLeader = leaderMessage{term: m.Term, at: n.Host.LocalTime()}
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

// hearsLeader reports whether a message of a leader has arrived within an election timeout.
func (s *Story) hearsLeader(n *Server) bool {
	last := s.received[n.ID-1].ofLeader
	return last.term > 0 && n.Host.LocalTime()-last.at < int64(s.config.ElectionTimeout)
}

const soonAfterLeader = ", soon after a message from a leader"

// termWords follows the words for a server that has gone to a later term.
func (s *Story) termWords(n *Server, term uint64) string {
	if s.received[n.ID-1].term < term {
		return fmt.Sprintf(", and goes to term %d", term)
	}
	return fmt.Sprintf(": it hears of term %d", term)
}

// stepDownWords follows the words for a leader that steps down within its term.
func (s *Story) stepDownWords(n *Server, st *raft.Status) string {
	silence, conf := s.silenceOfMajority(n), n.Host.Configuration()
	switch {
	case st.Stalled:
		return ": it reports that its disk or its state machine hangs"
	case !s.run.Voters().Has(n.Proc), !conf.IsVoter(n.ID):
		return ", and is not a voter"
	case silence >= s.config.ElectionTimeout/2:
		return fmt.Sprintf(", after %v without messages from a majority", silence.Truncate(time.Millisecond))
	}
	return ""
}

// silenceOfMajority returns how far a server must look back for messages from a majority of its voters, or 0 if it has none.
func (s *Story) silenceOfMajority(n *Server) time.Duration {
	from, conf := s.received[n.ID-1].from, n.Host.Configuration()
	newestFirst := func(a, b *Server) int { return cmp.Compare(from[b.ID], from[a.ID]) }
	contacts, since := faults.SideOf(n.Proc), s.run.Now()
	for _, other := range slices.SortedStableFunc(slices.Values(s.servers), newestFirst) {
		if contacts.HasMajorityOf(conf.Voters) && contacts.HasMajorityOf(conf.Outgoing) {
			break
		}
		if from[other.ID] == 0 {
			return 0
		}
		contacts, since = contacts|faults.SideOf(other.Proc), from[other.ID]
	}
	return s.run.Now().Sub(since)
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
