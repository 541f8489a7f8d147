package watch

import (
	"errors"

	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/client"
)

// situationTracker recognises situations. It learns the same events as the judges, and remembers
// those whose outcome is still open. Its memory is bounded by maxProposals, maxLedTerms and the
// number of servers.
type situationTracker struct {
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

func (v *situationTracker) reset(servers int) {
	*v = situationTracker{proposals: v.proposals[:0], ledTerms: v.ledTerms[:0], acknowledged: v.acknowledged[:0]}
	for range servers * servers {
		v.acknowledged = append(v.acknowledged, acknowledgedIndex{})
	}
}

// countSituation counts a situation at server n.
func (w *Watcher) countSituation(n *Server, what counters.Situation) {
	w.counts.Situations[what]++
	w.story.AddSituation(&n.told, what)
}

// logTruncated is called when a server loses the entries from index on.
func (w *Watcher) logTruncated(n *Server, from uint64) {
	w.story.LogTruncated(&n.told, from)
	w.resolveProposals(n, true)
	if n.status.Role == raft.StateLeader || n.reported.newestTerm >= n.status.Term { // it may lose entries of this leader
		return
	}
	for _, leader := range w.servers {
		if leader.status.Role == raft.StateLeader && leader.status.Term == n.status.Term && n.reported.last > leader.lastAtElection {
			w.countSituation(n, counters.SituationSurplusOverwritten)
			return
		}
	}
}

// appendAcknowledged is called when a server has handled an acknowledgement. If the server leads
// and a majority has acknowledged the entry, the entry is committed by now, unless it is of an
// earlier term.
func (w *Watcher) appendAcknowledged(n *Server, m *raft.Message) {
	if m.Type == raft.MsgSnapResp && !m.Reject {
		n.followerMoved()
	}
	if m.Type != raft.MsgAppResp || m.Reject || !n.host.Running() || n.host.Dying() {
		return
	}
	st := &n.status // of the Ready that followed, if there was one
	if st.Role != raft.StateLeader || m.Term != st.Term {
		return
	}
	slots := len(w.servers)
	row := w.situations.acknowledged[int(n.id-1)*slots : int(n.id)*slots]
	at := &row[m.From-1]
	if at.term != st.Term || at.epoch < m.Epoch {
		*at = acknowledgedIndex{term: st.Term, epoch: m.Epoch}
	}
	if m.Index <= at.index || m.Epoch < at.epoch {
		return
	}
	at.index = m.Index
	n.followerMoved()
	if m.Index <= st.Commit || m.Index > n.lastAtElection {
		// The entry is committed. Or it is of the leader's own term, and may only be missing on the
		// leader's disk.
		return
	}
	have := 0
	for i, k := range row {
		if voter := w.servers[i]; w.run.Voters().Has(voter.proc) && (voter == n || k.term == st.Term && k.index >= m.Index) {
			have++
		}
	}
	if found := (acknowledgedIndex{term: st.Term, index: m.Index}); 2*have > w.run.Voters().Len() && w.situations.notCounted != found {
		w.situations.notCounted = found
		w.story.OldTermNotCounted(&n.told, m.Index)
		w.countSituation(n, counters.SituationOldTermNotCounted)
	}
}

// commandAnswered is called when a server tells a client that its command is done.
func (w *Watcher) commandAnswered(n *Server) {
	if n.status.Role != raft.StateLeader {
		w.countSituation(n, counters.SituationOwnLogAnswer)
	}
}

// requestArrived is called before a server handles a request.
func (w *Watcher) requestArrived(n *Server, r *client.Request) {
	w.story.RequestArrived(&n.told, r)
	if r.Hops > 0 && r.Kind != client.KindRead && n.host.Running() && n.status.Role != raft.StateLeader {
		w.countSituation(n, counters.SituationExLeaderReached)
	}
}

// changeAnswered is called when a leader has answered a request to change the membership.
func (w *Watcher) changeAnswered(n *Server, err error) {
	if errors.Is(err, raft.ErrNoCommitInTerm) {
		w.story.ChangeRefused(&n.told)
		w.countSituation(n, counters.SituationChangeRefused)
	}
}
