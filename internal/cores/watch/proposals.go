package watch

import (
	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/statemachine"
)

// proposal is an operation in the log of the leader that appended it.
type proposal struct {
	index, term, client uint64
	noMajority          bool // the leader reached no majority when it appended the operation
	leaderGone          bool // the leader has died or stepped down
	superseded          bool // another entry was already committed at this index
}

// maxProposals bounds the operations that are tracked. Further ones are ignored. maxLedTerms bounds
// the terms that are remembered.
const (
	maxProposals = 1 << 12
	maxLedTerms  = 64
)

// proposalAppended is called when a leader has appended an entry of its own term to its log.
func (w *Watcher) proposalAppended(n *Server, e *raft.Entry) {
	var op statemachine.Envelope
	v := &w.situations
	if e.Type != raft.EntryNormal || len(e.Data) == 0 || len(v.proposals) == maxProposals || statemachine.DecodeEnvelope(e.Data, &op) != nil {
		return
	}
	o := proposal{index: e.Index, term: e.Term, client: op.Client, superseded: e.Index <= w.judges.LedgerEnd()}
	if o.noMajority = !w.reachesMajority(n); o.noMajority {
		w.countSituation(n, counters.SituationNoMajorityWrite)
	}
	if w.otherLeaderTerm(n) > n.status.Term {
		w.countSituation(n, counters.SituationCutOffLeaderWrite)
	}
	if v.noMajority > 0 && w.isHeadOfLineBlocked(&o) {
		w.countSituation(n, counters.SituationHeadOfLineBlocked)
	}
	if o.noMajority {
		v.noMajority++
	}
	v.proposals = append(v.proposals, o)
}

// isHeadOfLineBlocked reports whether an operation of another client, which cannot reach a
// majority, precedes o in the log of the same leader.
func (w *Watcher) isHeadOfLineBlocked(o *proposal) bool {
	for i := range w.situations.proposals {
		if b := &w.situations.proposals[i]; b.noMajority && b.term == o.term && b.index < o.index && b.client != o.client {
			return true
		}
	}
	return false
}

// reachesMajority reports whether a server can exchange messages with a majority of the committed
// configuration. The server itself counts.
func (w *Watcher) reachesMajority(n *Server) bool {
	voters := w.run.Voters()
	reached := 0
	for _, other := range w.servers {
		switch {
		case !voters.Has(other.proc):
		case other == n,
			other.host.Up() && !other.host.Paused() && !w.run.Blocked(n.proc, other.proc) && !w.run.Blocked(other.proc, n.proc):
			reached++
		}
	}
	return 2*reached > voters.Len()
}

// commitAdvanced is called when an entry is committed that was not known to be committed before.
func (w *Watcher) commitAdvanced(n *Server) {
	if n.status.Role == raft.StateLeader {
		w.countSituation(n, counters.SituationCommitted)
	}
	w.resolveProposals(n, false)
}

// resolveProposals decides which tracked operations were committed and which were lost. It looks at
// the entries that are known to be committed. An operation that was superseded from the start is
// lost only when its leader finds out: then includeSuperseded is set.
func (w *Watcher) resolveProposals(n *Server, includeSuperseded bool) {
	v := &w.situations
	end, kept := w.judges.LedgerEnd(), 0
	for _, o := range v.proposals {
		if o.index > end || o.superseded && !includeSuperseded {
			v.proposals[kept] = o
			kept++
			continue
		}
		if o.noMajority {
			v.noMajority--
		}
		line, _ := w.judges.LedgerAt(o.index)
		if line.EntryTerm != o.term {
			w.countSituation(n, counters.SituationUncommittedLost)
			continue
		}
		if o.noMajority {
			w.countSituation(n, counters.SituationCommittedAfterReturn)
		}
		if o.leaderGone {
			w.countSituation(n, counters.SituationUncommittedSurvives)
		}
		newest, _ := w.judges.LedgerAt(end)
		if n.status.Role == raft.StateLeader && n.status.Term > o.term && newest.EntryTerm == n.status.Term {
			w.countSituation(n, counters.SituationOldTermCommitted)
		}
	}
	v.proposals = v.proposals[:kept]
}

// leadershipEnded is called when the leader of a term has died or stepped down.
func (w *Watcher) leadershipEnded(n *Server, term uint64) {
	before, with := false, false
	for i := range w.situations.proposals {
		o := &w.situations.proposals[i]
		if o.term != term || o.leaderGone {
			continue
		}
		o.leaderGone = true
		holders := 0
		for _, other := range w.servers {
			if w.run.Voters().Has(other.proc) && w.judges.Holds(other.id, o.index, o.term) {
				holders++
			}
		}
		majority := 2*holders > w.run.Voters().Len()
		before, with = before || !majority, with || majority
	}
	if before {
		w.countSituation(n, counters.SituationLeaderLostBeforeMajority)
	}
	if with {
		w.countSituation(n, counters.SituationLeaderLostBeforeCommit)
	}
}
