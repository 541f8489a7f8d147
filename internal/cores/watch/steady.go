package watch

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/sim"
)

// This file judges progress under a steady leader, which needs no election. So the bound is much shorter
// than that of progress.go. It also holds without pre-vote and check-quorum, and while the membership changes.
//
// A leader is steady while it leads one term, has committed an entry of it, transfers nothing, and reaches a
// working majority. A member is near if it works and has working links with the leader and the client. The
// other servers are far, and may do anything. The rule reports a client that has no answer while no near
// server stores, commits or applies anything.

// commandTimeouts is the number of election timeouts that a steady leader has for a command. It may have to
// notice a lost append with the next heartbeat, and two writes of half a timeout may follow each other.
const commandTimeouts = 2

// movement says when the log or the state of a server last changed, as seen by samples.
type movement struct {
	sum uint64
	at  sim.Time
}

// steadyPatience returns how long a client may wait under a steady leader. An attempt may have been lost
// before. Each of its two commands may ask each far server in vain.
func (w *Watcher) steadyPatience(far int) time.Duration {
	return commandTimeouts*w.config.Raft.ElectionTimeout + time.Duration(1+2*far)*w.config.AttemptTimeout
}

// steadyLeader takes a sample. It returns the leader or nil, and the time since which that is
// steady, which may be sim.Never.
func (w *Watcher) steadyLeader() (leader *Server, since sim.Time) {
	if c := &w.config; c.NoLogs || c.NoRequests || c.NoReactions || c.NoDuties || c.Costs {
		return nil, sim.Never
	}
	leader = w.server(w.run.Leader())
	if leader == nil || !leader.leads(leader.owed.term) || leader.status.Transferee != 0 {
		return nil, sim.Never
	}
	for _, n := range w.servers {
		sum := n.reported.commit + n.pieces + n.steps.count + n.appliedIndex()
		if n != leader { // a leader appends what clients send, also if it commits nothing
			sum += n.reported.last
		}
		if sum != n.movement.sum {
			n.movement = movement{sum, w.run.Now()}
		}
	}
	return leader, max(leader.owed.committed, leader.transferredAt, leader.reachesQuorumSince())
}

// farServers returns the number of servers that have not been near since a time, and the last movement of
// the others. askers are the client and the fronts.
func (w *Watcher) farServers(leader *Server, askers []sim.ProcID, since sim.Time) (far int, moved sim.Time) {
	voters, learners := w.run.Members()
	for _, n := range w.servers {
		if (voters | learners).Has(n.proc) && leader.reachesSince(n) <= since && w.reached(askers, n.proc, since) {
			moved = max(moved, n.movement.at)
		} else {
			far++
		}
	}
	return far, moved
}

// hasLedLongEnough reports whether the leader has been in office for as long as a client may wait under it.
// Like the bound with elections, this leaves open whether servers and links have worked.
func (w *Watcher) hasLedLongEnough(leader *Server) bool {
	if leader == nil {
		return false
	}
	voters, learners := w.run.Members()
	return max(leader.owed.committed, leader.transferredAt) <= w.run.Now().Add(-w.steadyPatience(len(w.servers)-(voters|learners).Len()))
}

// judgeSteadyWait checks a client that has had no answer since a time, under a leader that has been steady
// since then. It reports whether it has found a violation.
func (w *Watcher) judgeSteadyWait(leader *Server, cl Client, times *waitTimes, from sim.Time) bool {
	for allowed := range w.servers {
		since, waited := w.progress.longWait(times, w.steadyPatience(allowed), w.sampleInterval())
		if waited == 0 || since < from {
			return false
		}
		askers := w.workingAskers(cl, since)
		if askers == nil || !w.reached(askers, leader.proc, since) {
			return false
		}
		far, moved := w.farServers(leader, askers, since)
		if moved > since {
			return false
		}
		if far <= allowed {
			servesReads := slices.ContainsFunc(w.servers, func(n *Server) bool { return n.followerRead.answered >= since })
			if w.exempt(checker.ExemptOverload, servesReads && w.shedWithin(waited)) {
				return false
			}
			w.addAgainst(pendingOf(cl), checker.Liveness, "leader-without-effect", leader.id, fmt.Sprintf(
				"c%d has had no answer for %v, since %v. In this time it could reach n%d, which led term %d and reached a working majority, but nothing was committed or applied",
				cl.ID(), waited, since, leader.id, leader.status.Term))
			return true
		}
	}
	return false
}
