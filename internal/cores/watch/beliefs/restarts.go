package beliefs

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/raft"
)

// This file checks that a server of package raft respects what it may have promised or asked before: as an earlier
// process, on an earlier disk, or in an earlier term. Such a mistake does harm only after a very short downtime or
// with a very late message, so the checks do not wait for the harm. Other cores may prevent it by other means.

// judgeRightToVote is called when a server grants the request q for a vote or pre-vote.
func (n *Server) judgeRightToVote(q *raft.Message, st *raft.Status) {
	n.judgeSilenceAfterRestart(q.From, q.Term)
	if n.abstainsFrom(q, st) {
		n.Violated(checker.LeaderCompleteness, "vote-while-abstaining", "supports n%d in term %d, although it may have forgotten entries or votes", q.From, q.Term)
	}
	c, promised := &n.Cluster.Config.Raft, &n.beliefs.promised
	since := time.Duration(n.Host.LocalTime() - promised.At)
	if c.LeaseReads && !q.Transfer && promised.Term != 0 && since < c.ElectionTimeout {
		n.Violated(checker.Linearizability, "vote-during-lease", "supports n%d in term %d only %v after it has answered the leader of term %d, whose lease relies on it",
			q.From, q.Term, since, promised.Term)
	}
}

// abstainsFrom reports whether a server must refuse the request q because it may have forgotten something. A server that
// joins votes for a candidate that means the new member.
func (n *Server) abstainsFrom(q *raft.Message, st *raft.Status) bool {
	return st.Abstaining && (n.beliefs.lost.Term != 0 || q.Epoch <= n.JoinedAfter)
}

// mayBeSilent reports whether a lease may still depend on the process before this one.
func (n *Server) mayBeSilent() bool {
	c := &n.Cluster.Config.Raft
	return c.LeaseReads && n.Host.Restarted() && n.Host.LocalTime()-n.beliefs.startedAt <= int64(c.ElectionTimeout)
}

// judgeSilenceAfterRestart is called when a server supports a candidate, which may be itself.
func (n *Server) judgeSilenceAfterRestart(candidate, term uint64) {
	since := time.Duration(n.Host.LocalTime() - n.beliefs.startedAt)
	if n.beliefs.hadTerm && n.mayBeSilent() && since < n.Cluster.Config.Raft.ElectionTimeout {
		n.Violated(checker.Linearizability, "vote-after-restart", "supports n%d in term %d only %v after its restart, although a lease may rely on the process before", candidate, term, since)
	}
}

// judgeAddressee is called when a server answers the message q of a leader.
func (n *Server) judgeAddressee(q *raft.Message) {
	if n.JoinedAfter > 0 && q.Epoch <= n.JoinedAfter {
		n.Violated(checker.ConfigurationSafety, "answer-as-former-member", "has joined after entry %d, and answers n%d, which means the member since entry %d", n.JoinedAfter, q.From, q.Epoch)
	}
}

// readNames has the names under which the processes of a server have asked for read indexes in a term.
type readNames struct {
	term   uint64
	sorted []uint64
}

// judgeReadName is called when a server asks for a read index. The answer to an earlier request with that name may
// still arrive, and would be too old.
func (n *Server) judgeReadName(m *raft.Message) {
	names := &n.readNames
	if names.term != m.Term || n.Health.Damaged { // damage may take the number of the last start
		*names = readNames{term: m.Term, sorted: names.sorted[:0]}
	}
	at, isRepeated := slices.BinarySearch(names.sorted, m.Context)
	if isRepeated {
		n.Violated(checker.Linearizability, "read-name-repeated", "asks for a read index under the name %d, which it has used before in term %d", m.Context, m.Term)
		return
	}
	names.sorted = slices.Insert(names.sorted, at, m.Context)
}
