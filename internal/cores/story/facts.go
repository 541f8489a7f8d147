package story

// A core does not say why it acts, and one with a bug acts without a reason. So the story only adds facts that it has seen.
// A colon stands before a fact that the core has reported, or that leaves a correct Raft no choice.

import (
	"fmt"

	"raftsim/raft"
	"raftsim/sim"
)

// received has what the present process of a server has got from other servers.
type received struct {
	last     arrival
	votes    []arrival           // since the server last stood for election
	misfits  map[misfit]bool     // whether the log lacked the entry before an append
	requests map[uint64]requests // by leader
	snapshot arrival             // the last piece of one
}

// requests has the last append or snapshot of a leader. A response does not say which request it is for, and may wait for the disk.
type requests struct {
	last       arrival
	isMixed    bool // appends and snapshots have arrived without a response between them
	isAnswered bool
}

// arrival is a message that has arrived.
type arrival struct {
	kind       raft.MessageType
	from, term uint64
	at         sim.Time
	entry      raft.EntryID // the last one of a snapshot, or the one before the entries of an append
	entries    int
}

// String returns "" for the zero value.
func (a arrival) String() string {
	sender, entry := fmt.Sprintf("of n%d in term %d", a.from, a.term), entryName(a.entry.Index, a.entry.Term)
	switch {
	case a.from == 0:
		return ""
	case a.kind == raft.MsgSnap:
		return fmt.Sprintf("a snapshot %s, up to entry %s", sender, entry)
	case a.kind == raft.MsgApp && a.entries == 0:
		return fmt.Sprintf("an empty append %s, after entry %s", sender, entry)
	case a.kind == raft.MsgApp:
		return fmt.Sprintf("an append %s, with entries after %s up to %d", sender, entry, a.entry.Index+uint64(a.entries))
	}
	return fmt.Sprintf("the message %v %s", a.kind, sender)
}

// misfit identifies an append by its sender, and by the index before its entries.
type misfit struct{ leader, index uint64 }

func (s *Story) receive(n *Server, m *raft.Message) {
	r := &s.received[n.ID-1]
	if r.misfits == nil {
		r.misfits, r.requests = map[misfit]bool{}, map[uint64]requests{}
	}
	r.last = arrival{kind: m.Type, from: m.From, term: m.Term, at: s.run.Now(), entry: raft.EntryID{Index: m.Index, Term: m.LogTerm}, entries: len(m.Entries)}
	if m.Type == raft.MsgSnap {
		r.snapshot = r.last
	}
	if before, has := r.requests[m.From]; m.Type == raft.MsgApp || m.Type == raft.MsgSnap {
		r.requests[m.From] = requests{last: r.last, isMixed: has && !before.isAnswered && (before.isMixed || before.last.kind != m.Type)}
	}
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
