package watch

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// quietEnd holds the facts about the time after the faults that the deadlines need.
type quietEnd struct {
	halfOver bool // the first deadline has passed
	// Last index that each server had applied one election timeout before the end.
	applied []uint64
	pieces  []uint64 // parts of snapshots that each server had got then
	// Last index committed at that time; servers may not have heard of later entries.
	committed uint64
	pieceAt   sim.Time // when a server last got a part of a snapshot
}

// judgeDeadline judges what must be true at a deadline after the faults.
func (w *Watcher) judgeDeadline(number int) {
	switch number {
	case 1:
		w.end.halfOver = true
		w.judgeProgress()
	case 2:
		w.recordApplied()
	default:
		if w.exemptions.Has(checker.ExemptSlowCatchUp) {
			w.judgeWrites() // the first deadline may have been too soon after a voter had caught up
		}
		w.judgeConvergence()
	}
}

// judgeProgress checks the middle of the liveness phase: a leader exists, and every client has
// completed a new write. exemptions.go has the exceptions.
func (w *Watcher) judgeProgress() {
	if w.run.Leader() == 0 && !w.excusesMissingLeader() && !w.excusesByChange() {
		why := ""
		if w.formerVotersDecide() {
			why = "; the voters need the votes of removed servers or learners"
		}
		w.addFinding(checker.Liveness, "no-leader", 0, fmt.Sprintf("no leader %v %s%s", w.config.Liveness/2, w.run.AfterFaults(), why))
	}
	w.judgeWrites()
}

// judgeWrites checks that every client has completed a new write. It has half of the liveness phase for
// that, from the end of the faults, or from the time at which a majority had caught up.
func (w *Watcher) judgeWrites() {
	since := w.run.Now().Add(-w.config.Liveness / 2)
	for i, cl := range w.clients {
		if !cl.Wrote() && !w.excusesWait(cl) && !w.excusesByCatchUp(since) {
			w.addAgainst(pendingOf(cl),
				checker.Liveness, "no-progress", 0,
				fmt.Sprintf("c%d completed no new write within %v %s", i+1, w.run.Now().Sub(sim.Time(w.config.Window)), w.run.AfterFaults())+w.formerVoterLeads())
			return
		}
	}
}

// formerVotersDecide reports whether no running voter can win an election without servers that do
// not vote in the committed configuration. That happens if the voters do not know this
// configuration yet.
func (w *Watcher) formerVotersDecide() bool {
	voters, _ := w.run.Members()
	asked := 0
	for _, n := range w.servers {
		if !voters.Has(n.proc) || !n.host.Running() {
			continue
		}
		asked++
		if n.hasQuorum(voters) {
			return false
		}
	}
	return asked > 0
}

// recordApplied remembers how far every server has applied the log.
func (w *Watcher) recordApplied() {
	w.end.applied, w.end.pieces, w.end.committed = w.end.applied[:0], w.end.pieces[:0], w.judges.LedgerEnd()
	for _, n := range w.servers {
		w.end.applied = append(w.end.applied, n.appliedIndex())
		w.end.pieces = append(w.end.pieces, n.pieces)
	}
}

// judgeConvergence checks the end of a run: every member has applied everything that was committed,
// or is still catching up. How long it takes to catch up depends on how far the faults left a
// server behind and on how much a leader may send at once. So there is no bound on the whole, but
// within one election timeout the server must have applied something.
func (w *Watcher) judgeConvergence() {
	last, slow := w.judges.LedgerEnd(), &w.config.Slowness
	isExcused := func() bool {
		return w.excusesByLoss() || w.exempt(checker.ExemptSlowLeader, slow.Leaders) || w.excusesBySnapshot()
	}
	if wanted := w.run.PendingMembership(); wanted != "" && !isExcused() && !w.excusesByChange() {
		w.addFinding(checker.Liveness, "membership-not-reached", 0, wanted+w.formerVoterLeads())
	}
	w.judgeFinalReads()
	w.judgeKnownMembers()
	voters, learners := w.run.Members()
	for i, n := range w.servers {
		if n.host.GivenUp() || n.host.DiskLost() || !(voters | learners).Has(n.proc) {
			// Servers that panicked too often have a violation of their own. Servers without a disk
			// and servers that are not members need not catch up.
			continue
		}
		if !n.host.Running() {
			w.addAgainst(checker.Evidence{Kind: kind.Ended + " " + kind.RefusedStart, Node: n.id},
				checker.Liveness, "server-missing", n.id, fmt.Sprintf("n%d does not run at the end of the liveness phase", n.id))
			return
		}
		applied := n.appliedIndex()
		isStuck := applied < w.end.committed && applied <= w.end.applied[i] && !n.catchesUp(w.end.pieces[i])
		if isStuck && !w.excusesLag(applied) {
			w.addAgainst(checker.Evidence{Kind: kind.Committed, Index: applied + 1},
				checker.Liveness, "no-convergence", n.id, fmt.Sprintf(
					"n%d has applied entries up to %d and no more in the last %v, but %d entries are committed", n.id, applied, w.config.Raft.ElectionTimeout, last))
			return
		}
	}
}

// judgeFinalReads checks that reads of every kind are answered, and that every member answers them
// that has applied what was committed when it was asked. A refusal does not count as an answer,
// because in the second half of the quiet end every member knows a leader. Servers are checked
// before the clients that may be waiting for them.
func (w *Watcher) judgeFinalReads() {
	voters, learners := w.run.Members()
	for _, n := range w.servers {
		v := &n.finalRead
		if !n.host.Running() || n.host.GivenUp() || !(voters | learners).Has(n.proc) || v.asked == 0 || v.answered {
			continue
		}
		if w.caughtUp(n, v.floor) && w.readIsOverdue(v.asked, 2*w.config.Raft.ElectionTimeout, n.lackedPlaces()) && !w.excusesSilentServer() {
			w.addFinding(checker.Liveness, "server-answers-no-reads", n.id,
				fmt.Sprintf("n%d got a read at %v and has not answered any", n.id, time.Duration(v.asked))+w.formerVoterLeads())
			break
		}
	}
	round := time.Duration(w.attemptsToFindServer(voters|learners)) * w.config.AttemptTimeout
	full := slices.ContainsFunc(w.servers, (*Server).lackedPlaces)
	for i, cl := range w.clients {
		if owed := cl.Owed(); owed > 0 && cl.Wrote() && w.readIsOverdue(cl.LastBegin(), round, full) && !w.excusesWait(cl) {
			w.addAgainst(pendingOf(cl),
				checker.Liveness, "no-final-reads", 0,
				fmt.Sprintf("c%d still waits for %d of its reads %v %s", i+1, owed, w.config.Liveness, w.run.AfterFaults())+w.formerVoterLeads())
			break
		}
	}
}

// attemptsToFindServer returns how many attempts a client may need to reach the only server that answers. It may try all
// others first. Spares and servers without a disk stay silent, and each front must learn that by itself.
func (w *Watcher) attemptsToFindServer(members faults.Side) int {
	attempts := len(w.servers) + 2
	for _, n := range w.servers {
		if !members.Has(n.proc) || !n.host.Running() {
			attempts += max(len(w.fronts)-1, 0)
		}
	}
	return attempts
}

// A server keeps the place of a read whose question to the leader was lost for lostReadTimeouts
// election timeouts, unless its client asks again.
const (
	lostReadTimeouts = 64
	// With manyReads places, lost reads do not take all of them.
	manyReads = 64
)

// readIsOverdue reports whether a read has waited for longer than patience. If the case gives servers
// few places for reads, and they were full, it may also wait until lost reads have given up theirs.
func (w *Watcher) readIsOverdue(asked sim.Time, patience time.Duration, full bool) bool {
	late, most := w.run.Now().Sub(asked)-patience, w.config.Server.MaxReads
	return late > 0 && !w.exempt(checker.ExemptLostReads, full && most > 0 && most < manyReads && late <= lostReadTimeouts*w.config.Raft.ElectionTimeout)
}

// caughtUp reports whether a server had applied the entry at index one election timeout before the
// end.
func (w *Watcher) caughtUp(n *Server, index uint64) bool { return w.end.applied[n.id-1] >= index }

// judgeKnownMembers checks that the clients which ask for the list of members know all of them, some
// time after the last change, and after the last fault, which can lose a question or its answer. They
// find a new leader by redirects even without such a list, so only this rule notices if they get none.
func (w *Watcher) judgeKnownMembers() {
	if !w.run.MembershipSettled() || w.run.Leader() == 0 {
		return
	}
	voters, learners := w.run.Members()
	changed := sim.Time(w.config.Window) // the faults ended then
	for _, n := range w.servers {
		if (voters | learners).Has(n.proc) {
			changed = max(changed, n.configuredAt, n.committedAt, n.steps.at) // a change can wait for a slow member
		}
	}
	for _, cl := range w.clients {
		asked := cl.LastBegin()
		if cl.Refresh() == 0 || asked < changed.Add(2*cl.Refresh()) || w.run.Now() < asked.Add(w.config.Raft.ElectionTimeout) {
			continue
		}
		for _, n := range w.servers {
			if (voters | learners).Has(n.proc) && !cl.Knows(n.id) {
				w.addFinding(checker.Routing, "member-unknown", 0, fmt.Sprintf(
					"c%d does not know the member n%d. It asks for the list of members every %v, and the last change was at %v", cl.ID(), n.id, cl.Refresh(), changed))
				return
			}
		}
	}
}
