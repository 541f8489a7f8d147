package watch

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// This file judges whether a leader had a reason to believe that it still led when it confirmed a
// read.

// roundsKept is the number of rounds whose time is known. An answer to an older one counts as an
// answer to the newest.
const roundsKept = 128

// roundSent is called when a leader sends an append, a heartbeat or a part of a snapshot.
func (n *Server) roundSent(m *raft.Message) {
	if m.Round > n.newestRound && n.Leads(m.Term) {
		n.newestRound = m.Round
		n.rounds[m.Round%roundsKept] = facts.SentRound{Round: m.Round, At: n.watcher.Run.Now(), Local: n.Host.LocalTime()}
	}
}

// roundAnswered is called when a leader gets an answer of a follower.
func (n *Server) roundAnswered(f *follower, m *raft.Message) {
	r := &n.rounds[m.Round%roundsKept]
	if r.Round != m.Round {
		r = &n.rounds[n.newestRound%roundsKept]
	}
	if r.At > f.Answered.At {
		f.Answered = *r
	}
}

// contactWithin reports whether a majority has answered messages that this leader has sent within a
// time, by the clock of its machine. Only the rounds of package raft are known.
func (n *Server) contactWithin(d int64) bool {
	contacts := faults.SideOf(n.Proc)
	for i := range n.followers {
		if a := &n.followers[i].Answered; a.Round != 0 && n.Host.LocalTime()-a.Local < d {
			contacts |= faults.SideOf(sim.ProcID(i + 1))
		}
	}
	conf := n.Host.Configuration()
	return contacts.HasMajorityOf(conf.Voters) && contacts.HasMajorityOf(conf.Outgoing)
}

// judgeReadQuorum is called when a leader confirms a read. A majority must have answered messages that
// the leader has sent since the read arrived: that shows that it still led then (thesis §6.4). A lease
// allows the leader to rely on older answers. Their messages must have left within an election timeout,
// less what clocks may differ in that time (thesis §6.4.1).
func (n *Server) judgeReadQuorum(r *openRead, term uint64) {
	w := n.watcher
	if !n.Leads(term) || w.Config.NoReactions {
		return
	}
	n.judgeOwnCommit()
	timeout := int64(w.Config.Raft.ElectionTimeout)
	lease := r.lease && w.Config.Raft.LeaseReads
	length := timeout - timeout*2*int64(w.Config.Raft.MaxClockDriftPPM)/1_000_000
	since := r.arrived
	if lease && !w.Config.OwnCore {
		since = min(since, w.Run.Now()-sim.Time(timeout)*9/8)
	}
	contacts := faults.SideOf(n.Proc)
	for i, o := range w.servers {
		switch {
		case o == n:
			continue
		case !w.Config.OwnCore:
			// Other cores may number their rounds in another way. So it counts what the server has got. What it
			// got before it heard a later leader is not known.
			if o.Followed.Term < term || o.Followed.Term == term && o.Followed.At < since {
				continue
			}
		case i >= len(n.followers) || n.followers[i].Answered.Round == 0:
			continue
		case n.followers[i].Answered.At < since && !(lease && n.Host.LocalTime()-n.followers[i].Answered.Local <= length):
			continue
		}
		contacts |= faults.SideOf(o.Proc)
	}
	conf := n.Host.Configuration()
	if contacts.HasMajorityOf(conf.Voters) && contacts.HasMajorityOf(conf.Outgoing) {
		return
	}
	why, mark := fmt.Sprintf("messages that it has sent since %v", since), "without a lease"
	if lease {
		mark = "by a lease"
		why += fmt.Sprintf(", or within a lease of %v", sim.Time(length))
	}
	if !conf.IsVoter(n.ID) && len(conf.Voters) == 1 && len(conf.Outgoing) == 0 {
		why += "; the only voter is another server"
	}
	w.AddMarked(checker.Evidence{}.With(r.client, workload.Operation(r.seq)),
		checker.Linearizability, "read-without-quorum", mark, n.ID, fmt.Sprintf(
			"n%d leads term %d and confirms c%d#%d, which arrived at %v; of the voters, only %v have answered %s",
			n.ID, term, r.client, r.seq, r.arrived, contacts, why))
}

// judgeForwardedRead is called when a leader of package raft confirms the read of another server, which no lease covers.
// A copy of the request may arrive after the first answer, so only that answer is checked.
func (n *Server) judgeForwardedRead(m *raft.Message) {
	if !n.watcher.Config.OwnCore || !n.Leads(m.Term) || m.To > uint64(len(n.followers)) {
		return
	}
	n.judgeOwnCommit()
	asker := &n.followers[m.To-1]
	at := slices.IndexFunc(n.owed.reads, func(r owedRead) bool { return r.from == m.To && r.context == m.Context })
	if at < 0 || m.Context <= asker.lastRead {
		return
	}
	asker.lastRead = m.Context
	arrived, contacts := n.owed.reads[at].taken, faults.SideOf(n.Proc)
	for i := range n.followers {
		if a := &n.followers[i].Answered; a.Round != 0 && a.At >= arrived {
			contacts |= faults.SideOf(sim.ProcID(i + 1))
		}
	}
	if conf := n.Host.Configuration(); !contacts.HasMajorityOf(conf.Voters) || !contacts.HasMajorityOf(conf.Outgoing) {
		n.watcher.AddMarked(checker.Evidence{}, checker.Linearizability, "read-without-quorum", "for another server", n.ID, fmt.Sprintf(
			"n%d leads term %d and confirms a read of n%d, which arrived at %v; of the voters, only %v have answered messages that it has sent since",
			n.ID, m.Term, m.To, arrived, contacts))
	}
}

// judgeOwnCommit is called when a leader confirms a read. Until it has committed an entry of its term, it may not know all
// committed entries (thesis §6.4). Other cores may wait for that entry in another place.
func (n *Server) judgeOwnCommit() {
	st := &n.Status
	if line, _ := n.watcher.Checker.LedgerAt(st.Commit); n.watcher.Config.OwnCore && line.EntryTerm != st.Term {
		n.Violated(checker.Linearizability, "read-before-own-commit", "leads term %d and confirms a read, although its last committed entry is %d/t%d", st.Term, st.Commit, line.EntryTerm)
	}
}
