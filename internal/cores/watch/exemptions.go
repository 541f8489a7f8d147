package watch

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// This file notes the exemptions of checker.Exemption that a run uses. There are two kinds:
//
//   - Some switch rules off. A run uses them as soon as their condition holds.
//   - Some excuse a demand after the faults. A run uses them only if the demand is not met.

// Exemptions returns the exemptions that the run has used.
func (w *Watcher) Exemptions() checker.Exemptions {
	if w == nil {
		return 0
	}
	return w.exemptions
}

// exempt notes an exemption if its condition holds, and returns the condition.
func (w *Watcher) exempt(e checker.Exemption, holds bool) bool {
	if holds {
		w.exemptions.Add(e)
	}
	return holds
}

// exemptByOptions notes the rules that the options of the run switch off. progressJudge.reset has the
// others.
func (w *Watcher) exemptByOptions(decodeDisks bool) {
	c := &w.config
	w.exempt(checker.ExemptLossyLinks, c.LossyLinks)
	w.exempt(checker.ExemptWorkTakesTime, c.Costs)
	w.exempt(checker.ExemptShortTimeout, !w.timeoutOutlastsHeartbeats() || c.Raft.LeaseReads && !w.leasesOutlastHeartbeats())
	w.exempt(checker.ExemptUndecodedDisks, !decodeDisks)
}

// excusesMissingLeader reports whether the cluster may lack a leader after the faults.
func (w *Watcher) excusesMissingLeader() bool {
	return w.excusesByLoss() || w.exempt(checker.ExemptSlowLeader, w.config.Slowness.Leaders)
}

// excusesByLoss reports whether the cluster has lost its majority for good.
func (w *Watcher) excusesByLoss() bool { return w.exempt(checker.ExemptMajorityLost, w.majorityLost()) }

// excusesByCatchUp reports whether clients have waited for a voter that catches up, or for the leader's replay, after a time.
func (w *Watcher) excusesByCatchUp(since sim.Time) bool {
	return w.exempt(checker.ExemptSlowCatchUp, w.catchUpAt > max(since, 0))
}

// changeTimeouts is the number of election timeouts that may pass between two steps of a change of the membership. A
// leader that removes itself needs a successor.
const changeTimeouts = 4

// excusesByChange reports whether a core that does not promise FastCatchUp is still at work on the operator's changes.
func (w *Watcher) excusesByChange() bool {
	if w.config.Abilities.FastCatchUp {
		return false
	}
	since := max(w.run.Now().Add(-changeTimeouts*w.config.Raft.ElectionTimeout), sim.Time(w.config.Window))
	hasChanged := func(n *Server) bool { return n.configuredAt > since }
	hasMoved := func(n *Server) bool { return hasChanged(n) || n.steppedLately() }
	isChanging := !w.run.MembershipSettled() || slices.ContainsFunc(w.servers, hasChanged)
	return w.exempt(checker.ExemptSlowCatchUp, isChanging && slices.ContainsFunc(w.servers, hasMoved))
}

// excusesLag reports whether a member may stay at an entry, although later ones are committed. A new leader learns of
// those only when a majority has caught up.
func (w *Watcher) excusesLag(applied uint64) bool {
	leader := w.server(w.run.Leader())
	if leader == nil {
		return w.excusesByLoss() || w.excusesByChange()
	}
	waitsForLeader := !w.config.Abilities.FastCatchUp && applied >= leader.reported.commit
	return waitsForLeader && w.excusesByCatchUp(w.run.Now().Add(-w.config.Raft.ElectionTimeout)) || w.excusesByChange()
}

// excusesWait reports whether a client may still wait for an answer after the faults.
func (w *Watcher) excusesWait(cl Client) bool {
	return w.excusesByLoss() || w.exempt(checker.ExemptSlowAnswers, w.config.Slowness.Answers) || w.excusesBySnapshot() ||
		w.exempt(checker.ExemptFewPlaces, w.outOfLuck(cl)) || w.excusesByOverload()
}

// excusesBySnapshot reports whether snapshots are slow, and a server has got a part of one since the faults ended.
func (w *Watcher) excusesBySnapshot() bool {
	return w.exempt(checker.ExemptSlowSnapshots, w.config.Slowness.Snapshots && w.end.pieceAt > sim.Time(w.config.Window))
}

// excusesByOverload reports whether a server has dropped a request in the last quarter of the quiet end,
// while a client has written since the faults ended.
func (w *Watcher) excusesByOverload() bool {
	return w.exempt(checker.ExemptOverload, w.shedWithin(w.config.Liveness/4) && slices.ContainsFunc(w.clients, Client.Wrote))
}

// shedWithin reports whether a server has dropped a request within this time before now.
func (w *Watcher) shedWithin(d time.Duration) bool {
	return w.shedAt > 0 && w.run.Now().Sub(w.shedAt) <= d
}

// excusesSilentServer reports whether a server may have answered no read after the faults.
func (w *Watcher) excusesSilentServer() bool {
	return w.excusesByLoss() || w.exempt(checker.ExemptSlowAnswers, w.config.Slowness.Leaders) || w.excusesBySnapshot() || w.excusesByOverload()
}

// lackedPlaces reports whether a server has refused a request as busy since the faults ended.
func (n *Server) lackedPlaces() bool { return n.fullAt > sim.Time(n.watcher.config.Window) }

// excusesLongWait reports whether a client that has reached a working quorum since a time may be without
// an answer during the faults. In the first three cases, commands of other clients take effect.
func (w *Watcher) excusesLongWait(quorum faults.Side, since sim.Time) bool {
	now, served := w.run.Now(), w.progress.served
	half := now.Sub(since) / 2 // of the wait
	return w.exempt(checker.ExemptOverload, now.Sub(served) <= half && w.shedWithin(half)) ||
		w.exempt(checker.ExemptLossyForwarding, now.Sub(served) <= raft.StalledTimeouts*w.config.Raft.ElectionTimeout && w.forwardsAreLost(quorum, since)) ||
		w.excusesByCatchUp(since) || w.excusesByLoss()
}

// forwardsAreLost reports whether the leader is outside of the quorum, and no server of the quorum has
// had a working link with it since a time. While this leader commits, Raft cannot promise an answer. A
// majority answers the leader, so no server has a reason for an election (thesis §4.2.3 and §6.2). And the
// network may lose just those requests that the quorum forwards for one client.
func (w *Watcher) forwardsAreLost(quorum faults.Side, since sim.Time) bool {
	leader := w.run.Leader()
	return w.config.Forwards && leader != 0 && !quorum.Has(leader) &&
		!slices.ContainsFunc(w.servers, func(n *Server) bool { return quorum.Has(n.proc) && w.linked(n.proc, leader, since) })
}

// excusesDelay reports whether a server may act a little later than its deadline, because input has
// waited for it within the last election timeout.
func (n *Server) excusesDelay() bool {
	w := n.watcher
	return w.exempt(checker.ExemptWorkTakesTime, n.busyAt > 0 && w.run.Now() <= n.busyAt.Add(n.timeouts(1)))
}
