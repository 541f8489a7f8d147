package watch

import (
	"errors"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/sim"
)

// This file judges whether leaders answer what they accept. It looks at the core of a server, not
// at its clients: a client that gets no answer asks again, and hides that the first question was
// lost.
//
//   - A leader that has taken a read answers or refuses it within owedReadTimeouts election
//     timeouts. The read came from the leader's own host, or from another server as a
//     raft.MsgReadIndex.
//   - A leader that has accepted a proposal commits entries until it has committed that one. At
//     most owedCommitTimeouts election timeouts pass without progress.
//   - A leader that has applied its whole log refuses no proposal because too many entries wait, and
//     no change of the membership because of an earlier one.
//
// For the first two, time counts only while the leader works and reaches a majority that works.
// progress/workingquorum.go says when servers and links work. In addition, no write may take longer than half
// an election timeout. The two rules do not apply after a clock has exceeded its bound, or if
// applying entries takes time.

const (
	// owedReadTimeouts is the number of election timeouts in which a leader must answer a read. It
	// needs one round of messages, which may begin a heartbeat interval later. Each of its two
	// messages takes at most another heartbeat interval.
	owedReadTimeouts = 2
	// owedCommitTimeouts is the number of election timeouts that a leader may need until a follower
	// accepts more entries. It may have to find the entry from which on their logs differ, which
	// takes a round of messages for each term in between.
	owedCommitTimeouts = 8
	// maxOwedReads bounds the memory per server. Further reads are not judged.
	maxOwedReads = 1 << 10
)

// owed holds what a leader owes in a term.
type owed struct {
	term     uint64
	reads    []owedRead // oldest first
	accepted uint64     // the last entry that was proposed to it
	// moved is the time when the commit index last rose, or a follower last accepted more.
	moved     sim.Time
	committed sim.Time // when it committed an entry of its term; sim.Never before
	due       sim.Time // no answer is overdue before
}

// owedRead is a read that a leader has taken and has not answered.
type owedRead struct {
	from, context uint64
	taken         sim.Time
}

// owes returns what the server owes as the leader of its term, nil if it does not lead.
func (n *Server) owes() *owed {
	if n.Status.Role != raft.StateLeader {
		return nil
	}
	if o := &n.owed; o.term != n.Status.Term {
		*o = owed{term: n.Status.Term, reads: o.reads[:0], committed: sim.Never, due: sim.Never}
	}
	return &n.owed
}

// readTaken is called when the core has taken a read. from is the server whose host asks.
func (n *Server) readTaken(from, context uint64) {
	n.sent.reads++
	if o := n.owes(); o != nil && len(o.reads) < maxOwedReads {
		now := n.watcher.Run.Now()
		o.reads = append(o.reads, owedRead{from, context, now})
		o.due = min(o.due, now.Add(n.Timeouts(owedReadTimeouts)))
	}
}

// readForwarded is called when another server asks for a read index. Some libraries send this
// message without a term. Their followers pass it on, so that it can return to the server that
// asked, which leads by then. Its core answers such a read under a name that is not known here.
func (n *Server) readForwarded(m *raft.Message) {
	if m.From != n.ID && (m.Term == n.Status.Term || m.Term == 0) {
		n.readTaken(m.From, m.Context)
	}
}

// readSettled is called when the core has answered or refused a read.
func (n *Server) readSettled(from, context uint64) {
	if len(n.owed.reads) > 0 {
		n.owed.reads = slices.DeleteFunc(n.owed.reads, func(r owedRead) bool { return r.from == from && r.context == context })
	}
}

// proposalAnswered is called when the core has accepted a proposal as the entry at index, or has
// refused it.
func (n *Server) proposalAnswered(index uint64, err error) {
	o, now := n.owes(), n.watcher.Run.Now()
	switch {
	case o == nil:
	case err == nil:
		if o.accepted <= n.Status.Commit {
			o.moved = now
			o.due = min(o.due, now.Add(n.Timeouts(owedCommitTimeouts)))
		}
		o.accepted = index
	case errors.Is(err, raft.ErrProposalDropped):
		n.judgeRefusal()
	}
}

// judgeRefusal checks a leader that has refused a proposal because too many entries wait.
func (n *Server) judgeRefusal() {
	if !n.isIdleLeader() {
		return
	}
	what := "refuses a proposal"
	if n.HandedOver == n.Status.Term {
		what += " after it has asked another server to take over"
	}
	n.refusedWithoutNeed("a proposal", what)
}

// isIdleLeader reports whether the server leads, votes, transfers nothing, and has applied its whole
// log.
func (n *Server) isIdleLeader() bool {
	st := n.FreshStatus()
	if st.Role != raft.StateLeader || st.Transferee != raft.None || st.Applied < st.LastIndex {
		return false
	}
	conf := n.Host.Configuration()
	return conf.IsVoter(n.ID)
}

func (n *Server) refusedWithoutNeed(mark, what string) {
	st := n.FreshStatus()
	n.watcher.AddMarked(checker.Evidence{}, checker.Liveness, "refused-without-need", mark, n.ID, fmt.Sprintf(
		"n%d leads term %d and %s, but it has applied its whole log, up to entry %d", n.ID, st.Term, what, st.Applied))
}

// judgeRefusedChange checks a server that has refused to change the membership. An idle leader has
// no change under way, and has committed an entry of its term. It must have been idle before the
// question too, because some cores look at their state before the host applies the last entries.
func (n *Server) judgeRefusedChange(err error) {
	if n.watcher.Config.OwnCore {
		n.judgeRefusalOfOperator(err)
	}
	if !n.idleBefore || !n.isIdleLeader() {
		return
	}
	if conf := n.Host.Configuration(); len(conf.Outgoing) > 0 {
		return // it must leave the joint configuration first
	}
	for _, reason := range [...]error{raft.ErrNotLeader, raft.ErrTransferring, raft.ErrNoCommitInTerm, raft.ErrConfChangePending} {
		if errors.Is(err, reason) {
			n.refusedWithoutNeed("a change of the membership", fmt.Sprintf("refuses to change the membership (%v)", reason))
		}
	}
}

// judgeRefusalOfOperator checks a leader whose configuration is committed. It must not refuse a change
// because an earlier one is not committed. And it must not call a change impossible, because the
// operator asks only for changes that are possible in this configuration. There is one exception: if
// the operator changes one member at a time, it may ask the last voter to become a learner. Other cores
// may wait until the earlier change is applied.
func (n *Server) judgeRefusalOfOperator(err error) {
	var impossible *raft.ConfChangeError
	if !errors.Is(err, raft.ErrConfChangePending) && (!errors.As(err, &impossible) || impossible.Rule == raft.RuleNoVoter) {
		return
	}
	st := n.FreshStatus()
	if st.Role == raft.StateLeader && st.ConfIndex <= st.Commit {
		n.watcher.AddMarked(checker.Evidence{}, checker.Liveness, "refused-without-need", "a change that the configuration allows", n.ID, fmt.Sprintf(
			"n%d leads term %d and refuses a change of the membership (%v), but its configuration, of entry %d, is committed and allows the change", n.ID, st.Term, err, st.ConfIndex))
	}
}

// askedChange is the state of a server when an operator begins to ask it for a change.
type askedChange struct{ term, configuration uint64 }

// judgeAcceptedChange checks a leader that has accepted a change of the membership. A core whose
// configurations take effect when they are in the log then has a new one.
func (n *Server) judgeAcceptedChange() {
	if n.watcher.Config.Abilities.AppliedConfigurations || !n.Host.Running() || n.Host.Dying() {
		return
	}
	st := n.FreshStatus()
	if st.Role == raft.StateLeader && st.Term == n.asked.term && st.ConfIndex <= n.asked.configuration {
		n.watcher.AddFinding(checker.Liveness, "change-not-begun", n.ID, fmt.Sprintf(
			"n%d leads term %d and has accepted a change of the membership, but its log does not have the change", n.ID, st.Term))
	}
}

// commitRose is called when the commit index of a server has risen.
func (n *Server) commitRose(st *raft.Status) {
	if st.Role != raft.StateLeader {
		return
	}
	o, now := n.owes(), n.watcher.Run.Now()
	o.moved = now
	if o.committed == sim.Never {
		if line, _ := n.watcher.Checker.LedgerAt(st.Commit); line.EntryTerm == st.Term {
			o.committed = now
		}
	}
}

// followerMoved is called when a leader hears that a follower has accepted more.
func (n *Server) followerMoved() {
	if o := n.owes(); o != nil {
		o.moved = n.watcher.Run.Now()
	}
}

// judgeOwed checks a running server after each event. It costs something only when an answer may be
// overdue.
func (n *Server) judgeOwed() {
	w := n.watcher
	now := w.Run.Now()
	if now <= n.owed.due {
		return
	}
	o := n.owes()
	if o == nil {
		n.owed.due = sim.Never
		return
	}
	o.due = sim.Never
	if w.HasBrokenClocks || w.Config.Costs {
		return
	}
	quorum := n.ReachesQuorumSince()
	if len(o.reads) > 0 {
		r := &o.reads[0]
		since := max(r.taken, o.committed, quorum)
		if n.isOverdue(since, owedReadTimeouts) {
			w.AddFinding(checker.Liveness, "read-without-answer", n.ID, fmt.Sprintf(
				"n%d leads term %d. It took a read of n%d at %v and has neither answered nor refused it, although it has reached a working majority since %v%s",
				n.ID, o.term, r.from, r.taken, since, n.singleVoter(r.taken)))
			o.reads = o.reads[:0]
		}
	}
	if o.accepted > n.Status.Commit {
		since := max(o.moved, quorum)
		if n.isOverdue(since, owedCommitTimeouts) {
			w.AddAgainst(checker.Evidence{Kind: kind.Appended, Node: n.ID, Index: n.Status.Commit + 1},
				checker.Liveness, "proposal-without-commit", n.ID, fmt.Sprintf(
					"n%d leads term %d. It accepted proposals up to entry %d and has committed nothing after entry %d, although it has reached a working majority since %v. In this time, no follower accepted more",
					n.ID, o.term, o.accepted, n.Status.Commit, since))
			o.accepted = 0
		}
	}
}

// configurationChanged is called when another configuration is in force at the server.
func (n *Server) configurationChanged(voters int) {
	now := n.watcher.Run.Now()
	n.ConfiguredAt = now
	if n.aloneUntil == sim.Never {
		n.aloneUntil = now
		n.announcedAt = n.Host.LocalTime() // it had no follower before
	}
	if voters == 1 {
		n.aloneUntil = sim.Never
	}
}

// singleVoter says that there was a single voter after a time, "" if there was none.
func (n *Server) singleVoter(since sim.Time) string {
	if n.aloneUntil < since {
		return ""
	}
	return "; in this time, the cluster had a single voter"
}

// isOverdue reports whether so many election timeouts have passed since a time. If they have not,
// it notes when they will have.
func (n *Server) isOverdue(since sim.Time, timeouts int) bool {
	now, patience := n.watcher.Run.Now(), n.Timeouts(timeouts)
	if since == sim.Never { // what is missing cannot begin before now
		since = now
	}
	if now > since.Add(patience) {
		return true
	}
	n.owed.due = min(n.owed.due, since.Add(patience))
	return false
}
