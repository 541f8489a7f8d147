package progress

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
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
func (j *Judge) steadyPatience(far int) time.Duration {
	return commandTimeouts*j.Config.Raft.ElectionTimeout + time.Duration(1+2*far)*j.Config.AttemptTimeout
}

// steadyLeader takes a sample. It returns the leader or nil, and the time since which that is
// steady, which may be sim.Never.
func (j *Judge) steadyLeader() (leader *Server, since sim.Time) {
	if c := &j.Config; c.NoLogs || c.NoRequests || c.NoReactions || c.NoDuties || c.Costs {
		return nil, sim.Never
	}
	leader = j.leader()
	if leader == nil {
		return nil, sim.Never
	}
	term, committed := leader.others.OwnCommit()
	if !leader.Leads(term) || leader.Status.Transferee != 0 {
		return nil, sim.Never
	}
	for _, n := range j.servers {
		sum := n.Reported.Commit + n.Pieces + n.Steps.Count + n.AppliedIndex()
		if n != leader { // a leader appends what clients send, also if it commits nothing
			sum += n.Reported.Last
		}
		if sum != n.movement.sum {
			n.movement = movement{sum, j.Run.Now()}
		}
	}
	return leader, max(committed, leader.TransferredAt, leader.ReachesQuorumSince())
}

// farServers returns the number of servers that have not been near since a time, and the last movement of
// the others. askers are the client and the fronts.
func (j *Judge) farServers(leader *Server, askers []sim.ProcID, since sim.Time) (far int, moved sim.Time) {
	voters, learners := j.Run.Members()
	for _, n := range j.servers {
		if (voters | learners).Has(n.Proc) && leader.ReachesSince(n.Node) <= since && j.reached(askers, n.Proc, since) {
			moved = max(moved, n.movement.at)
		} else {
			far++
		}
	}
	return far, moved
}

// hasLedLongEnough reports whether the leader has been in office for as long as a client may wait under it.
// Like the bound with elections, this leaves open whether servers and links have worked.
func (j *Judge) hasLedLongEnough(leader *Server) bool {
	if leader == nil {
		return false
	}
	voters, learners := j.Run.Members()
	_, committed := leader.others.OwnCommit()
	return max(committed, leader.TransferredAt) <= j.Run.Now().Add(-j.steadyPatience(len(j.servers)-(voters|learners).Len()))
}

// judgeSteadyWait checks a client that has had no answer since a time, under a leader that has been steady
// since then. It reports whether it has found a violation.
func (j *Judge) judgeSteadyWait(leader *Server, cl facts.Client, times *waitTimes, from sim.Time) bool {
	for allowed := range j.servers {
		since, waited := j.waits.longWait(times, j.steadyPatience(allowed), j.sampleInterval())
		if waited == 0 || since < from {
			return false
		}
		askers := j.workingAskers(cl, since)
		if askers == nil || !j.reached(askers, leader.Proc, since) {
			return false
		}
		far, moved := j.farServers(leader, askers, since)
		if moved > since {
			return false
		}
		if far <= allowed {
			servesReads := slices.ContainsFunc(j.servers, func(n *Server) bool { return n.followerRead.answered >= since })
			if j.Exempt(checker.ExemptOverload, servesReads && j.shedWithin(waited)) || j.excusesByRotation(commandsOf(cl), since) {
				return false
			}
			j.AddAgainst(pendingOf(cl), checker.Liveness, "leader-without-effect", leader.ID, fmt.Sprintf(
				"c%d has had no answer for %v, since %v. In this time it could reach n%d, which led term %d and reached a working majority, but nothing was committed or applied",
				cl.ID(), waited, since, leader.ID, leader.Status.Term))
			return true
		}
	}
	return false
}
