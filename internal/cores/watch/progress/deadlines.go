package progress

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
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

// DeadlineReached judges what must be true at a deadline after the faults.
func (j *Judge) DeadlineReached(number int) {
	switch number {
	case 1:
		j.end.halfOver = true
		j.judgeProgress()
	case 2:
		j.RecordApplied()
	default:
		if j.Exemptions().Has(checker.ExemptSlowCatchUp) {
			j.judgeWrites() // the first deadline may have been too soon after a voter had caught up
		}
		j.judgeConvergence()
	}
}

// judgeProgress checks the middle of the liveness phase: a leader exists, and every client has
// completed a new write. exemptions.go has the exceptions.
func (j *Judge) judgeProgress() {
	if j.Run.Leader() == 0 && !j.excusesMissingLeader() && !j.excusesByChange() {
		j.AddFinding(checker.Liveness, "no-leader", 0, fmt.Sprintf("no leader %v %s%s", j.Run.Now().Sub(sim.Time(j.Config.Window)), j.Run.AfterFaults(), j.whyNoLeader()))
	}
	j.judgeWrites()
}

// judgeWrites checks that every client has completed a new write. It has half of the liveness phase for
// that, from the end of the faults, or from the time at which a majority had caught up.
func (j *Judge) judgeWrites() {
	since := j.Run.Now().Add(-j.Config.Liveness / 2)
	for i, cl := range j.Clients {
		if !cl.Wrote() && !j.excusesWait(cl) && !j.excusesByCatchUp(since) && !j.excusesByRotation(commandsOf(cl), since) {
			j.AddAgainst(pendingOf(cl),
				checker.Liveness, "no-progress", 0,
				fmt.Sprintf("c%d completed no new write within %v %s", i+1, j.Run.Now().Sub(sim.Time(j.Config.Window)), j.Run.AfterFaults())+j.formerVoterLeads())
			return
		}
	}
}

// whyNoLeader names what keeps the voters from an election. It returns "" if there is a leader, or no cause that it knows.
func (j *Judge) whyNoLeader() string {
	switch {
	case j.Run.Leader() != 0:
		return ""
	case j.formerVotersDecide():
		return "; the voters need the votes of removed servers or learners"
	case j.votersLackTheLog():
		return "; the former voters have left before any new voter had an entry"
	case j.outdatedVotersStayAhead():
		return "; a voter in an old configuration stays ahead in terms of a voter that it does not know"
	}
	return ""
}

// formerVotersDecide reports whether no running voter can win an election without servers that do
// not vote in the committed configuration. That happens if the voters do not know this
// configuration yet.
func (j *Judge) formerVotersDecide() bool {
	voters, _ := j.Run.Members()
	asked := 0
	for _, n := range j.servers {
		if !voters.Has(n.Proc) || !n.Host.Running() {
			continue
		}
		asked++
		if n.HasQuorum(voters) {
			return false
		}
	}
	return asked > 0
}

// outdatedVotersStayAhead reports whether each voter that can win needs the vote of one that cannot, and whose
// term is at least as high. Such a server does not know the candidate, and so never sends it a request with its term.
func (j *Judge) outdatedVotersStayAhead() bool {
	voters, candidates := j.Run.Voters(), 0
	isRunningVoter := func(n *Server) bool { return voters.Has(n.Proc) && n.Host.Running() }
	for _, c := range j.servers {
		if !isRunningVoter(c) || !c.HasQuorum(voters) {
			continue
		}
		candidates++
		helpers := voters
		for _, n := range j.servers {
			if !isRunningVoter(n) || n.HasQuorum(voters) {
				continue
			}
			conf := n.Host.Configuration()
			if n.Status.Term >= c.Status.Term && !conf.IsVoter(c.ID) {
				helpers &^= faults.SideOf(n.Proc)
			}
		}
		if c.HasQuorum(helpers) {
			return false
		}
	}
	return candidates > 0
}

// votersLackTheLog reports whether a change of the membership is complete, although all its voters have empty logs.
func (j *Judge) votersLackTheLog() bool {
	voters := j.Run.Voters()
	isVoterWithLog := func(n *Server) bool { return voters.Has(n.Proc) && n.Reported.Last > 0 }
	hasLeft := func(n *Server) bool {
		if !n.Host.Running() || voters.Has(n.Proc) {
			return false
		}
		conf := n.Host.Configuration()
		return len(conf.Outgoing) == 0 && facts.SideOfIDs(conf.Voters) == voters
	}
	return !slices.ContainsFunc(j.servers, isVoterWithLog) && slices.ContainsFunc(j.servers, hasLeft)
}

// RecordApplied remembers how far every server has applied the log.
func (j *Judge) RecordApplied() {
	j.end.applied, j.end.pieces, j.end.committed = j.end.applied[:0], j.end.pieces[:0], j.Checker.LedgerEnd()
	for _, n := range j.servers {
		j.end.applied = append(j.end.applied, n.AppliedIndex())
		j.end.pieces = append(j.end.pieces, n.Pieces)
	}
}

// judgeConvergence checks the end of a run.
func (j *Judge) judgeConvergence() {
	slow := &j.Config.Slowness
	isExcused := func() bool {
		return j.excusesByLoss() || j.Exempt(checker.ExemptSlowLeader, slow.Leaders) || j.excusesBySnapshot()
	}
	if wanted := j.Run.PendingMembership(); wanted != "" && !isExcused() && !j.excusesByChange() {
		j.AddFinding(checker.Liveness, "membership-not-reached", 0, wanted+j.formerVoterLeads())
	}
	j.judgeFinalReads()
	j.judgeKnownMembers()
	j.JudgeCatchUp()
}

// JudgeCatchUp checks that every member has applied everything that was committed, or is still
// catching up. How long that takes depends on how far the faults left a server behind and on how much
// a leader may send at once. So there is no bound on the whole, but the server must have applied
// something since RecordApplied, one election timeout ago.
func (j *Judge) JudgeCatchUp() {
	last := j.Checker.LedgerEnd()
	voters, learners := j.Run.Members()
	for i, n := range j.servers {
		if n.Host.GivenUp() || n.Host.DiskLost() || !(voters | learners).Has(n.Proc) {
			// Servers that panicked too often have a violation of their own. Servers without a disk
			// and servers that are not members need not catch up.
			continue
		}
		if !n.Host.Running() {
			j.AddAgainst(checker.Evidence{Kind: kind.Ended + " " + kind.RefusedStart, Node: n.ID},
				checker.Liveness, "server-missing", n.ID, fmt.Sprintf("n%d does not run at the end of the liveness phase", n.ID))
			return
		}
		applied := n.AppliedIndex()
		isStuck := applied < j.end.committed && applied <= j.end.applied[i] && !n.catchesUp(j.end.pieces[i])
		if isStuck && !j.excusesLag(applied) {
			j.AddAgainst(checker.Evidence{Kind: kind.Committed, Index: applied + 1},
				checker.Liveness, "no-convergence", n.ID, fmt.Sprintf(
					"n%d has applied entries up to %d and no more in the last %v, but %d entries are committed", n.ID, applied, j.Config.Raft.ElectionTimeout, last))
			return
		}
	}
}

// judgeFinalReads checks that reads of every kind are answered, and that every member answers them
// that has applied what was committed when it was asked. A refusal does not count as an answer,
// because in the second half of the quiet end every member knows a leader. Servers are checked
// before the clients that may be waiting for them.
func (j *Judge) judgeFinalReads() {
	voters, learners := j.Run.Members()
	for _, n := range j.servers {
		v := &n.finalRead
		if !n.Host.Running() || n.Host.GivenUp() || !(voters | learners).Has(n.Proc) || v.asked == 0 || v.answered {
			continue
		}
		if j.caughtUp(n, v.floor) && j.readIsOverdue(v.asked, 2*j.Config.Raft.ElectionTimeout, n.lackedPlaces()) && !j.excusesSilentServer() {
			j.AddFinding(checker.Liveness, "server-answers-no-reads", n.ID,
				fmt.Sprintf("n%d got a read at %v and has not answered any", n.ID, time.Duration(v.asked))+j.formerVoterLeads())
			break
		}
	}
	round := time.Duration(j.attemptsToFindServer(voters|learners)) * j.Config.AttemptTimeout
	full := slices.ContainsFunc(j.servers, (*Server).lackedPlaces)
	for i, cl := range j.Clients {
		owed := cl.Owed()
		isOverdue := owed > 0 && cl.Wrote() && j.readIsOverdue(cl.LastBegin(), round, full)
		if isOverdue && !j.excusesWait(cl) && !j.excusesByRotation(readsOf(cl), cl.LastBegin()) {
			j.AddAgainst(pendingOf(cl),
				checker.Liveness, "no-final-reads", 0,
				fmt.Sprintf("c%d still waits for %d of its reads %v %s", i+1, owed, j.Config.Liveness, j.Run.AfterFaults())+j.formerVoterLeads())
			break
		}
	}
}

// attemptsToFindServer returns how many attempts a client may need to reach the only server that answers. It may try all
// others first. Spares and servers without a disk stay silent, and each front must learn that by itself.
func (j *Judge) attemptsToFindServer(members faults.Side) int {
	attempts := len(j.servers) + 2
	for _, n := range j.servers {
		if !members.Has(n.Proc) || !n.Host.Running() {
			attempts += max(len(j.fronts)-1, 0)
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
func (j *Judge) readIsOverdue(asked sim.Time, patience time.Duration, full bool) bool {
	late, most := j.Run.Now().Sub(asked)-patience, j.Config.Server.MaxReads
	return late > 0 && !j.Exempt(checker.ExemptLostReads, full && most > 0 && most < manyReads && late <= lostReadTimeouts*j.Config.Raft.ElectionTimeout)
}

// caughtUp reports whether a server had applied the entry at index one election timeout before the
// end.
func (j *Judge) caughtUp(n *Server, index uint64) bool { return j.end.applied[n.ID-1] >= index }

// judgeKnownMembers checks that the clients which ask for the list of members know all of them, some
// time after the last change, and after the last fault, which can lose a question or its answer. They
// find a new leader by redirects even without such a list, so only this rule notices if they get none.
func (j *Judge) judgeKnownMembers() {
	if !j.Run.MembershipSettled() || j.Run.Leader() == 0 {
		return
	}
	voters, learners := j.Run.Members()
	changed := max(sim.Time(j.Config.Window), j.QuietUntil) // the last operations began then
	for _, n := range j.servers {
		if (voters | learners).Has(n.Proc) {
			changed = max(changed, n.ConfiguredAt, n.CommittedAt, n.Steps.At) // a change can wait for a slow member
		}
	}
	for _, cl := range j.Clients {
		asked := cl.LastBegin()
		if cl.Refresh() == 0 || asked < changed.Add(2*cl.Refresh()) || j.Run.Now() < asked.Add(j.Config.Raft.ElectionTimeout) {
			continue
		}
		for _, n := range j.servers {
			if (voters | learners).Has(n.Proc) && !cl.Knows(n.ID) {
				j.AddFinding(checker.Routing, "member-unknown", 0, fmt.Sprintf(
					"c%d does not know the member n%d. It asks for the list of members every %v, and the last change was at %v", cl.ID(), n.ID, cl.Refresh(), changed))
				return
			}
		}
	}
}

// pendingOf names the operation for which a client waits, if the client tells it.
func pendingOf(cl facts.Client) (e checker.Evidence) {
	if c, ok := cl.(interface{ Pending() uint64 }); ok && c.Pending() != 0 {
		return e.With(cl.ID(), c.Pending())
	}
	return e
}
