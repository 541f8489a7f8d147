package watch

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// This file judges whether a leader had a reason to believe that it still led when it confirmed a
// read.

// followed says when a server last got a message of the leader of a term. It outlasts the process.
type followed struct {
	term uint64
	at   sim.Time
}

// sentRound says when a leader first sent a message with this round. All servers that answer the
// round got their message later.
type sentRound struct {
	round uint64
	at    sim.Time
	local int64 // by the clock of its machine
}

// roundsKept is the number of rounds whose time is known. An answer to an older one counts as an
// answer to the newest.
const roundsKept = 128

// roundSent is called when a leader sends an append, a heartbeat or a part of a snapshot.
func (n *Server) roundSent(m *raft.Message) {
	if m.Round > n.newestRound && n.leads(m.Term) {
		n.newestRound = m.Round
		n.rounds[m.Round%roundsKept] = sentRound{m.Round, n.watcher.run.Now(), n.host.LocalTime()}
	}
}

// roundAnswered is called when a leader gets an answer of a follower.
func (n *Server) roundAnswered(f *follower, m *raft.Message) {
	r := &n.rounds[m.Round%roundsKept]
	if r.round != m.Round {
		r = &n.rounds[n.newestRound%roundsKept]
	}
	if r.at > f.answered.at {
		f.answered = *r
	}
}

// contactWithin reports whether a majority has answered messages that this leader has sent within a
// time, by the clock of its machine. Only the rounds of package raft are known.
func (n *Server) contactWithin(d int64) bool {
	contacts := faults.SideOf(n.proc)
	for i := range n.followers {
		if a := &n.followers[i].answered; a.round != 0 && n.host.LocalTime()-a.local < d {
			contacts |= faults.SideOf(sim.ProcID(i + 1))
		}
	}
	conf := n.host.Configuration()
	return contacts.HasMajorityOf(conf.Voters) && contacts.HasMajorityOf(conf.Outgoing)
}

// judgeReadQuorum is called when a leader confirms a read. A majority must have answered messages that
// the leader has sent since the read arrived: that shows that it still led then (thesis §6.4). A lease
// allows the leader to rely on older answers. Their messages must have left within an election timeout,
// less what clocks may differ in that time (thesis §6.4.1).
func (n *Server) judgeReadQuorum(r *openRead, term uint64) {
	w := n.watcher
	if !n.leads(term) || w.config.NoReactions {
		return
	}
	n.judgeOwnCommit()
	timeout := int64(w.config.Raft.ElectionTimeout)
	lease := r.lease && w.config.Raft.LeaseReads
	length := timeout - timeout*2*int64(w.config.Raft.MaxClockDriftPPM)/1_000_000
	since := r.arrived
	if lease && !w.config.OwnCore {
		since = min(since, w.run.Now()-sim.Time(timeout)*9/8)
	}
	contacts := faults.SideOf(n.proc)
	for i, o := range w.servers {
		switch {
		case o == n:
			continue
		case !w.config.OwnCore:
			// Other cores may number their rounds in another way. So it counts what the server has got. What it
			// got before it heard a later leader is not known.
			if o.followed.term < term || o.followed.term == term && o.followed.at < since {
				continue
			}
		case i >= len(n.followers) || n.followers[i].answered.round == 0:
			continue
		case n.followers[i].answered.at < since && !(lease && n.host.LocalTime()-n.followers[i].answered.local <= length):
			continue
		}
		contacts |= faults.SideOf(o.proc)
	}
	conf := n.host.Configuration()
	if contacts.HasMajorityOf(conf.Voters) && contacts.HasMajorityOf(conf.Outgoing) {
		return
	}
	why, mark := fmt.Sprintf("messages that it has sent since %v", since), "without a lease"
	if lease {
		mark = "by a lease"
		why += fmt.Sprintf(", or within a lease of %v", sim.Time(length))
	}
	if !conf.IsVoter(n.id) && len(conf.Voters) == 1 && len(conf.Outgoing) == 0 {
		why += "; the only voter is another server"
	}
	w.addMarked(checker.Evidence{}.With(r.client, workload.Operation(r.seq)),
		checker.Linearizability, "read-without-quorum", mark, n.id, fmt.Sprintf(
			"n%d leads term %d and confirms c%d#%d, which arrived at %v; of the voters, only %v have answered %s",
			n.id, term, r.client, r.seq, r.arrived, contacts, why))
}

// judgeForwardedRead is called when a leader of package raft confirms the read of another server, which no lease covers.
// A copy of the request may arrive after the first answer, so only that answer is checked.
func (n *Server) judgeForwardedRead(m *raft.Message) {
	if !n.watcher.config.OwnCore || !n.leads(m.Term) || m.To > uint64(len(n.followers)) {
		return
	}
	n.judgeOwnCommit()
	asker := &n.followers[m.To-1]
	at := slices.IndexFunc(n.owed.reads, func(r owedRead) bool { return r.from == m.To && r.context == m.Context })
	if at < 0 || m.Context <= asker.lastRead {
		return
	}
	asker.lastRead = m.Context
	arrived, contacts := n.owed.reads[at].taken, faults.SideOf(n.proc)
	for i := range n.followers {
		if a := &n.followers[i].answered; a.round != 0 && a.at >= arrived {
			contacts |= faults.SideOf(sim.ProcID(i + 1))
		}
	}
	if conf := n.host.Configuration(); !contacts.HasMajorityOf(conf.Voters) || !contacts.HasMajorityOf(conf.Outgoing) {
		n.watcher.addMarked(checker.Evidence{}, checker.Linearizability, "read-without-quorum", "for another server", n.id, fmt.Sprintf(
			"n%d leads term %d and confirms a read of n%d, which arrived at %v; of the voters, only %v have answered messages that it has sent since",
			n.id, m.Term, m.To, arrived, contacts))
	}
}

// judgeOwnCommit is called when a leader confirms a read. Until it has committed an entry of its term, it may not know all
// committed entries (thesis §6.4). Other cores may wait for that entry in another place.
func (n *Server) judgeOwnCommit() {
	st := &n.status
	if line, _ := n.watcher.judges.LedgerAt(st.Commit); n.watcher.config.OwnCore && line.EntryTerm != st.Term {
		n.untrue(checker.Linearizability, "read-before-own-commit", "leads term %d and confirms a read, although its last committed entry is %d/t%d", st.Term, st.Commit, line.EntryTerm)
	}
}
