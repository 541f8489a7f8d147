package watch

import (
	"cmp"
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// This file judges what a cluster must do without being asked. It looks at all servers once per
// election timeout:
//
//   - A leader that asked the target of a transfer to stand for election is replaced (transfers.go).
//   - A server that hears no leader stands for election (standing.go).
//   - A leader leaves a joint configuration that ends by itself.
//   - A leader that reaches a majority holds a lease, if there are leases (leases.go).
//   - A member that reaches the leader gets what is committed.
//   - Without faults, servers send each other no more than they need (traffic.go).

const (
	// jointTimeouts is the number of election timeouts for which a leader may keep a joint
	// configuration after it could leave it. It needs no message for that.
	jointTimeouts = 2
	// lagTimeouts is the number of election timeouts for which a member may get nothing new from a
	// leader that it reaches.
	lagTimeouts = 8
)

// lag is what a member still has to get.
type lag struct {
	known uint64   // all that the member had, as a sum that only rises when it gets something
	until uint64   // the last committed entry when it last got something, or had everything
	since sim.Time // this time
}

// judgePeriodically is called once per election timeout.
func (w *Watcher) judgePeriodically() {
	w.nextLook = w.run.Now().Add(w.config.Raft.ElectionTimeout)
	if w.config.NoLogs || w.config.NoRequests || w.config.NoReactions || w.config.NoDuties {
		w.nextLook = sim.Never
		return
	}
	leader, members := w.server(w.run.Leader()), faults.Side(0)
	if leader != nil {
		voters, learners := w.run.Members()
		members = voters | learners
	}
	w.judgeTraffic(leader, members)
	w.noteCatchUp(leader)
	for _, n := range w.servers {
		if !n.host.Running() {
			n.lag, n.jointSince = lag{}, 0
			continue
		}
		n.judgeTransfer()
		n.judgeSnapshotsAtRest()
		n.judgeStall()
		n.judgeDeafLeader()
		n.judgeStanding()
		n.judgeJoint()
		n.judgeMissingLease()
		if members.Has(n.proc) {
			n.judgeLag(leader)
		} else if leader != nil {
			n.lag = lag{}
		}
	}
}

// judgeJoint checks that a leader leaves a joint configuration (paper §6). Cores whose configurations
// take effect when they are applied may wait until another entry is applied.
func (n *Server) judgeJoint() {
	st := &n.status
	if !n.leavesJoint || n.watcher.config.Abilities.AppliedConfigurations || st.Role != raft.StateLeader || n.owed.term != st.Term || n.owed.committed == sim.Never || st.Commit < st.ConfIndex {
		n.jointSince = 0
		return
	}
	now := n.watcher.run.Now()
	n.jointSince = cmp.Or(n.jointSince, now)
	if since := max(n.jointSince, n.health.since); n.host.Paused() || now <= since.Add(n.timeouts(jointTimeouts)) {
		return
	}
	n.watcher.addFinding(checker.Liveness, "joint-not-left", n.id, fmt.Sprintf(
		"n%d leads term %d. The joint configuration of entry %d has been committed since %v, and n%d has not left it",
		n.id, st.Term, st.ConfIndex, n.jointSince, n.id))
	n.leavesJoint = false
}

// judgeLag checks that a member gets committed entries, and the commit index, without any request
// of a client.
func (n *Server) judgeLag(leader *Server) {
	l, w := &n.lag, n.watcher
	now := w.run.Now()
	if known := n.reported.last + n.reported.commit + n.pieces + n.steps.count; known != l.known || n.reported.commit >= l.until || l.since == 0 || n == leader ||
		leader.reported.commit < l.until { // until is from another leader, which may be out of reach
		*l = lag{known, leader.reported.commit, now}
		return
	}
	if w.clocksBroken || w.config.Costs || now <= l.since.Add(n.timeouts(lagTimeouts)) {
		return
	}
	// A member whose disk has lost entries gets them again.
	since := max(l.since, leader.reachesSince(leader), leader.reachesDamagedSince(n), leader.electedAt, n.configuredAt)
	if now > since.Add(n.timeouts(lagTimeouts)) {
		w.addFinding(checker.Liveness, "member-left-behind", n.id, fmt.Sprintf(
			"n%d has had entries up to %d and has known of commitments up to %d since %v, but n%d leads and has committed entries up to %d. Both have worked and reached each other since %v",
			n.id, n.reported.last, n.reported.commit, l.since, leader.id, leader.reported.commit, since))
		l.since = 0
	}
}
