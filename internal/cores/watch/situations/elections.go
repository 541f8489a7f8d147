package situations

import (
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/counters"
	"raftsim/raft"
)

// otherLeaderTerm returns the highest term in which another running server leads, or 0.
func (t *Tracker) otherLeaderTerm(n *facts.Node) (term uint64) {
	for _, other := range t.Nodes {
		if other != n && other.Status.Role == raft.StateLeader && other.Host.Running() {
			term = max(term, other.Status.Term)
		}
	}
	return term
}

// LeaderDied counts the situations that the death of a running leader makes.
func (t *Tracker) LeaderDied(n *facts.Node, term uint64) {
	t.leadershipEnded(n, term)
	known := uint64(0)
	for _, other := range t.Nodes {
		if other != n {
			known = max(known, other.Reported.Commit)
		}
	}
	if n.Reported.Commit > known && t.Run.Voters().Len() > 1 {
		t.CountSituation(n, counters.SituationLeaderLostBeforeTelling)
	}
}

// LeaderElected is called when n has won a term.
func (t *Tracker) LeaderElected(n *facts.Node, term uint64) {
	if t.otherLeaderTerm(n) > 0 {
		t.CountSituation(n, counters.SituationTwoLeaders)
	}
	if t.candidacy.term == term {
		t.candidacy.led = true
	}
	if len(t.ledTerms) == maxLedTerms {
		t.ledTerms = t.ledTerms[:copy(t.ledTerms, t.ledTerms[1:])]
	}
	t.ledTerms = append(t.ledTerms, term)
}

// CandidacyStarted is called when a server becomes a candidate.
func (t *Tracker) CandidacyStarted(n *facts.Node, term uint64) {
	c := &t.candidacy
	switch {
	case term == c.term:
		c.candidates++
	case term > c.term:
		if c.candidates > 1 && !c.led {
			t.CountSituation(n, counters.SituationSplitVote)
		}
		c.term, c.candidates, c.led = term, 1, false
	}
}

// TermChanged is called when a server moves from one term to a later one.
func (t *Tracker) TermChanged(n *facts.Node, from, to uint64) {
	if from == 0 || to <= from+1 {
		return
	}
	for _, term := range t.ledTerms {
		if term > from && term < to {
			t.CountSituation(n, counters.SituationTermsSkipped)
			return
		}
	}
}

// LeaderSteppedDown is called when a server stops leading and keeps running.
func (t *Tracker) LeaderSteppedDown(n *facts.Node, st *raft.Status) {
	t.leadershipEnded(n, n.Status.Term)
	switch {
	case st.Term > n.Status.Term:
		t.CountSituation(n, counters.SituationOldLeaderDeposed)
	case t.Run.Voters().Has(n.Proc):
		t.CountSituation(n, counters.SituationLeaderGaveUp)
	}
}

// VoteRefused is called when a server is about to refuse its vote.
func (t *Tracker) VoteRefused(n *facts.Node, m *raft.Message) {
	switch {
	case t.hasOlderLog(m.To, n.ID):
		t.CountSituation(n, counters.SituationOlderLogRefused)
	case m.Type == raft.MsgVoteResp && n.Status.Vote != raft.None && n.Status.Vote != m.To && m.Term == n.Status.Term:
		t.CountSituation(n, counters.SituationVoteTaken)
	}
}

// hasOlderLog reports whether the log of server a is less up to date than that of server b (paper
// section 5.4.1). It uses the last status that was seen of both.
func (t *Tracker) hasOlderLog(a, b uint64) bool {
	if a < 1 || int(a) > len(t.Nodes) {
		return false
	}
	x, y := &t.Nodes[a-1].Status, &t.Nodes[b-1].Status
	return x.LastTerm < y.LastTerm || x.LastTerm == y.LastTerm && x.LastIndex < y.LastIndex
}
