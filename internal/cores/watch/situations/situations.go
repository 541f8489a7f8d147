// Package situations recognises the situations of package counters in a run, and counts old answers and optimisations.
// It reports no violation.
package situations

import (
	"errors"

	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/sim"
)

// Tracker recognises situations. It learns the same events as the judges, and remembers
// those whose outcome is still open. Its memory is bounded by maxProposals, maxLedTerms and the
// number of servers.
type Tracker struct {
	*facts.Cluster

	commitTimes []sim.Time // of the committed entries; index 1 comes first

	// Operations in a leader's log that are not known to be committed, oldest first.
	proposals  []proposal
	noMajority int      // how many of proposals have noMajority set
	candidacy  struct { // in the highest term that has had a candidate
		term, candidates uint64
		led              bool
	}
	ledTerms     []uint64 // the last terms that had a leader, in rising order
	acknowledged []acknowledgedIndex
	// notCounted is the entry of an earlier term that was last seen on a majority without being
	// committed, with the term of its leader.
	notCounted acknowledgedIndex
}

// acknowledgedIndex is the last index that a follower has acknowledged to the leader of a term. A member
// that returns has a later epoch, and may begin with an empty log.
type acknowledgedIndex struct{ term, epoch, index uint64 }

// Reset begins a new run, and reuses the memory of the last one.
func (t *Tracker) Reset(c *facts.Cluster) {
	*t = Tracker{Cluster: c, commitTimes: t.commitTimes[:0], proposals: t.proposals[:0], ledTerms: t.ledTerms[:0], acknowledged: t.acknowledged[:0]}
	for range c.Config.Slots * c.Config.Slots {
		t.acknowledged = append(t.acknowledged, acknowledgedIndex{})
	}
}

// LogTruncated is called when a server loses the entries from index on.
func (t *Tracker) LogTruncated(n *facts.Node, from uint64) {
	t.Story.LogTruncated(&n.Told, from)
	t.ResolveProposals(n, true)
	if n.Status.Role == raft.StateLeader || n.Reported.NewestTerm >= n.Status.Term { // it may lose entries of this leader
		return
	}
	for _, leader := range t.Nodes {
		if leader.Status.Role == raft.StateLeader && leader.Status.Term == n.Status.Term && n.Reported.Last > leader.LastAtElection {
			t.CountSituation(n, counters.SituationSurplusOverwritten)
			return
		}
	}
}

// AppendAcknowledged is called when a server has handled an acknowledgement. If the server leads
// and a majority has acknowledged the entry, the entry is committed by now, unless it is of an
// earlier term. It reports whether the follower has accepted more than before.
func (t *Tracker) AppendAcknowledged(n *facts.Node, m *raft.Message) (isNew bool) {
	if m.Type != raft.MsgAppResp || m.Reject || !n.Host.Running() || n.Host.Dying() {
		return false
	}
	st := &n.Status // of the Ready that followed, if there was one
	if st.Role != raft.StateLeader || m.Term != st.Term {
		return false
	}
	slots := len(t.Nodes)
	row := t.acknowledged[int(n.ID-1)*slots : int(n.ID)*slots]
	at := &row[m.From-1]
	if at.term != st.Term || at.epoch < m.Epoch {
		*at = acknowledgedIndex{term: st.Term, epoch: m.Epoch}
	}
	if m.Index <= at.index || m.Epoch < at.epoch {
		return false
	}
	at.index = m.Index
	if m.Index <= st.Commit || m.Index > n.LastAtElection {
		// The entry is committed. Or it is of the leader's own term, and may only be missing on the
		// leader's disk.
		return true
	}
	have := 0
	for i, k := range row {
		if voter := t.Nodes[i]; t.Run.Voters().Has(voter.Proc) && (voter == n || k.term == st.Term && k.index >= m.Index) {
			have++
		}
	}
	if found := (acknowledgedIndex{term: st.Term, index: m.Index}); 2*have > t.Run.Voters().Len() && t.notCounted != found {
		t.notCounted = found
		t.Story.OldTermNotCounted(&n.Told, m.Index)
		t.CountSituation(n, counters.SituationOldTermNotCounted)
	}
	return true
}

// CommandAnswered is called when a server tells a client that its command is done.
func (t *Tracker) CommandAnswered(n *facts.Node) {
	if n.Status.Role != raft.StateLeader {
		t.CountSituation(n, counters.SituationOwnLogAnswer)
	}
}

// RequestArrived is called before a server handles a request.
func (t *Tracker) RequestArrived(n *facts.Node, r *client.Request) {
	t.Story.RequestArrived(&n.Told, r)
	if r.Hops > 0 && r.Kind != client.KindRead && n.Host.Running() && n.Status.Role != raft.StateLeader {
		t.CountSituation(n, counters.SituationExLeaderReached)
	}
}

// ChangeAnswered is called when a leader has answered a request to change the membership.
func (t *Tracker) ChangeAnswered(n *facts.Node, err error) {
	if errors.Is(err, raft.ErrNoCommitInTerm) {
		t.Story.ChangeRefused(&n.Told)
		t.CountSituation(n, counters.SituationChangeRefused)
	}
}
