package progress

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// This file has the exemptions that excuse a missing leader or answer. A run uses one only if the demand is not met.

// excusesMissingLeader reports whether the cluster may lack a leader after the faults.
func (j *Judge) excusesMissingLeader() bool {
	return j.excusesByLoss() || j.Exempt(checker.ExemptSlowLeader, j.Config.Slowness.Leaders)
}

// excusesByLoss reports whether the cluster has lost its majority for good.
func (j *Judge) excusesByLoss() bool { return j.Exempt(checker.ExemptMajorityLost, j.majorityLost()) }

// excusesByCatchUp reports whether clients have waited for a voter that catches up, or for the leader's replay, after a time.
func (j *Judge) excusesByCatchUp(since sim.Time) bool {
	return j.Exempt(checker.ExemptSlowCatchUp, j.catchUpAt > max(since, 0))
}

// changeTimeouts is the number of election timeouts that may pass between two steps of a change of the membership. A
// leader that removes itself needs a successor.
const changeTimeouts = 4

// excusesByChange reports whether a core that does not promise FastCatchUp is still at work on the operator's changes.
func (j *Judge) excusesByChange() bool {
	if j.Config.Abilities.FastCatchUp {
		return false
	}
	since := max(j.Run.Now().Add(-changeTimeouts*j.Config.Raft.ElectionTimeout), sim.Time(j.Config.Window))
	hasChanged := func(n *Server) bool { return n.ConfiguredAt > since }
	hasMoved := func(n *Server) bool { return hasChanged(n) || n.SteppedLately() }
	isChanging := !j.Run.MembershipSettled() || slices.ContainsFunc(j.servers, hasChanged)
	return j.Exempt(checker.ExemptSlowCatchUp, isChanging && slices.ContainsFunc(j.servers, hasMoved))
}

// excusesLag reports whether a member may stay at an entry, although later ones are committed. A new leader learns of
// those only when a majority has caught up.
func (j *Judge) excusesLag(applied uint64) bool {
	leader := j.leader()
	if leader == nil {
		return j.excusesByLoss() || j.excusesByChange()
	}
	waitsForLeader := !j.Config.Abilities.FastCatchUp && applied >= leader.Reported.Commit
	return waitsForLeader && j.excusesByCatchUp(j.Run.Now().Add(-j.Config.Raft.ElectionTimeout)) || j.excusesByChange()
}

// excusesWait reports whether a client may still wait for an answer after the faults.
func (j *Judge) excusesWait(cl facts.Client) bool {
	return j.excusesByLoss() || j.Exempt(checker.ExemptSlowAnswers, j.Config.Slowness.Answers) || j.excusesBySnapshot() ||
		j.Exempt(checker.ExemptFewPlaces, j.outOfLuck(cl)) || j.excusesByOverload()
}

// excusesBySnapshot reports whether snapshots are slow, and a server has got a part of one since the faults ended.
func (j *Judge) excusesBySnapshot() bool {
	return j.Exempt(checker.ExemptSlowSnapshots, j.Config.Slowness.Snapshots && j.end.pieceAt > sim.Time(j.Config.Window))
}

// excusesByOverload reports whether a server has dropped a request in the last quarter of the quiet end,
// while a client has written since the faults ended.
func (j *Judge) excusesByOverload() bool {
	return j.Exempt(checker.ExemptOverload, j.shedWithin(j.Config.Liveness/4) && slices.ContainsFunc(j.Clients, facts.Client.Wrote))
}

// shedWithin reports whether a server has dropped a request within this time before now.
func (j *Judge) shedWithin(d time.Duration) bool {
	return j.shedAt > 0 && j.Run.Now().Sub(j.shedAt) <= d
}

// excusesSilentServer reports whether a server may have answered no read after the faults.
func (j *Judge) excusesSilentServer() bool {
	return j.excusesByLoss() || j.Exempt(checker.ExemptSlowAnswers, j.Config.Slowness.Leaders) || j.excusesBySnapshot() || j.excusesByOverload()
}

// lackedPlaces reports whether a server has refused a request as busy since the faults ended.
func (n *Server) lackedPlaces() bool { return n.fullAt > sim.Time(n.judge.Config.Window) }

// excusesLongWait reports whether a client that has reached a working quorum since a time may be without
// an answer during the faults. In the first three cases, commands of other clients take effect.
func (j *Judge) excusesLongWait(cl facts.Client, quorum faults.Side, since sim.Time) bool {
	now, served := j.Run.Now(), j.waits.served
	half := now.Sub(since) / 2 // of the wait
	return j.Exempt(checker.ExemptOverload, now.Sub(served) <= half && j.shedWithin(half)) ||
		j.Exempt(checker.ExemptLossyForwarding, now.Sub(served) <= raft.StalledTimeouts*j.Config.Raft.ElectionTimeout && j.forwardsAreLost(quorum, since)) ||
		j.excusesByCatchUp(since) || j.excusesByLoss() || j.excusesByRotation(commandsOf(cl), since)
}

// forwardsAreLost reports whether the leader is outside of the quorum, and no server of the quorum has
// had a working link with it since a time. While this leader commits, Raft cannot promise an answer. A
// majority answers the leader, so no server has a reason for an election (thesis §4.2.3 and §6.2). And the
// network may lose just those requests that the quorum forwards for one client.
func (j *Judge) forwardsAreLost(quorum faults.Side, since sim.Time) bool {
	leader := j.Run.Leader()
	return j.Config.Forwards && leader != 0 && !quorum.Has(leader) &&
		!slices.ContainsFunc(j.servers, func(n *Server) bool { return quorum.Has(n.Proc) && j.linked(n.Proc, leader, since) })
}
