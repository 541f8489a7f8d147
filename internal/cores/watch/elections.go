package watch

import (
	"raftsim/internal/run/counters"
	"raftsim/raft"
)

// otherLeaderTerm returns the highest term in which another running server leads, or 0.
func (w *Watcher) otherLeaderTerm(n *Server) (term uint64) {
	for _, other := range w.servers {
		if other != n && other.status.Role == raft.StateLeader && other.host.Running() {
			term = max(term, other.status.Term)
		}
	}
	return term
}

// leaderDied counts the situations that the death of a running leader makes.
func (w *Watcher) leaderDied(n *Server, term uint64) {
	w.leadershipEnded(n, term)
	known := uint64(0)
	for _, other := range w.servers {
		if other != n {
			known = max(known, other.reported.commit)
		}
	}
	if n.reported.commit > known && w.run.Voters().Len() > 1 {
		w.countSituation(n, counters.SituationLeaderLostBeforeTelling)
	}
}

// leaderElected is called when n has won a term.
func (w *Watcher) leaderElected(n *Server, term uint64) {
	v := &w.situations
	n.lastAtElection = n.reported.last
	if w.otherLeaderTerm(n) > 0 {
		w.countSituation(n, counters.SituationTwoLeaders)
	}
	if v.candidacy.term == term {
		v.candidacy.led = true
	}
	if len(v.ledTerms) == maxLedTerms {
		v.ledTerms = v.ledTerms[:copy(v.ledTerms, v.ledTerms[1:])]
	}
	v.ledTerms = append(v.ledTerms, term)
}

// candidacyStarted is called when a server becomes a candidate.
func (w *Watcher) candidacyStarted(n *Server, term uint64) {
	c := &w.situations.candidacy
	switch {
	case term == c.term:
		c.candidates++
	case term > c.term:
		if c.candidates > 1 && !c.led {
			w.countSituation(n, counters.SituationSplitVote)
		}
		c.term, c.candidates, c.led = term, 1, false
	}
}

// termChanged is called when a server moves from one term to a later one.
func (w *Watcher) termChanged(n *Server, from, to uint64) {
	if from == 0 || to <= from+1 {
		return
	}
	for _, term := range w.situations.ledTerms {
		if term > from && term < to {
			w.countSituation(n, counters.SituationTermsSkipped)
			return
		}
	}
}

// leaderSteppedDown is called when a server stops leading and keeps running.
func (w *Watcher) leaderSteppedDown(n *Server, st *raft.Status) {
	w.leadershipEnded(n, n.status.Term)
	switch {
	case st.Term > n.status.Term:
		w.countSituation(n, counters.SituationOldLeaderDeposed)
	case w.run.Voters().Has(n.proc):
		w.countSituation(n, counters.SituationLeaderGaveUp)
	}
}

// voteRefused is called when a server is about to refuse its vote.
func (w *Watcher) voteRefused(n *Server, m *raft.Message) {
	switch {
	case w.hasOlderLog(m.To, n.id):
		w.countSituation(n, counters.SituationOlderLogRefused)
	case m.Type == raft.MsgVoteResp && n.status.Vote != raft.None && n.status.Vote != m.To && m.Term == n.status.Term:
		w.countSituation(n, counters.SituationVoteTaken)
	}
}

// hasOlderLog reports whether the log of server a is less up to date than that of server b (paper
// section 5.4.1). It uses the last status that was seen of both.
func (w *Watcher) hasOlderLog(a, b uint64) bool {
	if a < 1 || int(a) > len(w.servers) {
		return false
	}
	x, y := &w.servers[a-1].status, &w.servers[b-1].status
	return x.LastTerm < y.LastTerm || x.LastTerm == y.LastTerm && x.LastIndex < y.LastIndex
}
