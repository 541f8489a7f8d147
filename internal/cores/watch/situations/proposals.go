package situations

import (
	"raftsim/internal/cores/watch/facts"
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

// ProposalAppended is called when a leader has appended an entry of its own term to its log.
func (t *Tracker) ProposalAppended(n *facts.Node, e *raft.Entry) {
	var op statemachine.Envelope
	if e.Type != raft.EntryNormal || len(e.Data) == 0 || len(t.proposals) == maxProposals || statemachine.DecodeEnvelope(e.Data, &op) != nil {
		return
	}
	o := proposal{index: e.Index, term: e.Term, client: op.Client, superseded: e.Index <= t.Checker.LedgerEnd()}
	if o.noMajority = !t.reachesMajority(n); o.noMajority {
		t.CountSituation(n, counters.SituationNoMajorityWrite)
	}
	if t.otherLeaderTerm(n) > n.Status.Term {
		t.CountSituation(n, counters.SituationCutOffLeaderWrite)
	}
	if t.noMajority > 0 && t.isHeadOfLineBlocked(&o) {
		t.CountSituation(n, counters.SituationHeadOfLineBlocked)
	}
	if o.noMajority {
		t.noMajority++
	}
	t.proposals = append(t.proposals, o)
}

// isHeadOfLineBlocked reports whether an operation of another client, which cannot reach a
// majority, precedes o in the log of the same leader.
func (t *Tracker) isHeadOfLineBlocked(o *proposal) bool {
	for i := range t.proposals {
		if b := &t.proposals[i]; b.noMajority && b.term == o.term && b.index < o.index && b.client != o.client {
			return true
		}
	}
	return false
}

// reachesMajority reports whether a server can exchange messages with a majority of the committed
// configuration. The server itself counts.
func (t *Tracker) reachesMajority(n *facts.Node) bool {
	voters := t.Run.Voters()
	reached := 0
	for _, other := range t.Nodes {
		switch {
		case !voters.Has(other.Proc):
		case other == n,
			other.Host.Up() && !other.Host.Paused() && !t.Run.Blocked(n.Proc, other.Proc) && !t.Run.Blocked(other.Proc, n.Proc):
			reached++
		}
	}
	return 2*reached > voters.Len()
}

// CommitAdvanced is called when an entry is committed that was not known to be committed before.
func (t *Tracker) CommitAdvanced(n *facts.Node) {
	if n.Status.Role == raft.StateLeader {
		t.CountSituation(n, counters.SituationCommitted)
	}
	t.ResolveProposals(n, false)
}

// ResolveProposals decides which tracked operations were committed and which were lost. It looks at
// the entries that are known to be committed. An operation that was superseded from the start is
// lost only when its leader finds out: then includeSuperseded is set.
func (t *Tracker) ResolveProposals(n *facts.Node, includeSuperseded bool) {
	end, kept := t.Checker.LedgerEnd(), 0
	for _, o := range t.proposals {
		if o.index > end || o.superseded && !includeSuperseded {
			t.proposals[kept] = o
			kept++
			continue
		}
		if o.noMajority {
			t.noMajority--
		}
		line, _ := t.Checker.LedgerAt(o.index)
		if line.EntryTerm != o.term {
			t.CountSituation(n, counters.SituationUncommittedLost)
			continue
		}
		if o.noMajority {
			t.CountSituation(n, counters.SituationCommittedAfterReturn)
		}
		if o.leaderGone {
			t.CountSituation(n, counters.SituationUncommittedSurvives)
		}
		newest, _ := t.Checker.LedgerAt(end)
		if n.Status.Role == raft.StateLeader && n.Status.Term > o.term && newest.EntryTerm == n.Status.Term {
			t.CountSituation(n, counters.SituationOldTermCommitted)
		}
	}
	t.proposals = t.proposals[:kept]
}

// leadershipEnded is called when the leader of a term has died or stepped down.
func (t *Tracker) leadershipEnded(n *facts.Node, term uint64) {
	before, with := false, false
	for i := range t.proposals {
		o := &t.proposals[i]
		if o.term != term || o.leaderGone {
			continue
		}
		o.leaderGone = true
		holders := 0
		for _, other := range t.Nodes {
			if t.Run.Voters().Has(other.Proc) && t.Checker.Holds(other.ID, o.index, o.term) {
				holders++
			}
		}
		majority := 2*holders > t.Run.Voters().Len()
		before, with = before || !majority, with || majority
	}
	if before {
		t.CountSituation(n, counters.SituationLeaderLostBeforeMajority)
	}
	if with {
		t.CountSituation(n, counters.SituationLeaderLostBeforeCommit)
	}
}
