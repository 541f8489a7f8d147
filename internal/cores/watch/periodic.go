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
	w.nextLook = w.Run.Now().Add(w.Config.Raft.ElectionTimeout)
	if w.Config.NoLogs || w.Config.NoRequests || w.Config.NoReactions || w.Config.NoDuties {
		w.nextLook = sim.Never
		return
	}
	leader, members := w.server(w.Run.Leader()), faults.Side(0)
	if leader != nil {
		voters, learners := w.Run.Members()
		members = voters | learners
	}
	w.judgeTraffic(leader, members)
	w.progress.NoteCatchUp()
	for _, n := range w.servers {
		if !n.Host.Running() {
			n.lag, n.jointSince = lag{}, 0
			continue
		}
		n.judgeTransfer()
		n.beliefs.JudgeSnapshotsAtRest()
		n.judgeStall()
		n.judgeDeafLeader()
		n.judgeStanding()
		n.judgeJoint()
		n.judgeMissingLease()
		if members.Has(n.Proc) {
			n.judgeLag(leader)
		} else if leader != nil {
			n.lag = lag{}
		}
	}
}

// judgeJoint checks that a leader leaves a joint configuration (paper §6). Cores whose configurations
// take effect when they are applied may wait until another entry is applied.
func (n *Server) judgeJoint() {
	st := &n.Status
	if !n.leavesJoint || n.watcher.Config.Abilities.AppliedConfigurations || st.Role != raft.StateLeader || n.owed.term != st.Term || n.owed.committed == sim.Never || st.Commit < st.ConfIndex {
		n.jointSince = 0
		return
	}
	now := n.watcher.Run.Now()
	n.jointSince = cmp.Or(n.jointSince, now)
	if since := max(n.jointSince, n.Health.Since); n.Host.Paused() || now <= since.Add(n.Timeouts(jointTimeouts)) {
		return
	}
	n.watcher.AddFinding(checker.Liveness, "joint-not-left", n.ID, fmt.Sprintf(
		"n%d leads term %d. The joint configuration of entry %d has been committed since %v, and n%d has not left it",
		n.ID, st.Term, st.ConfIndex, n.jointSince, n.ID))
	n.leavesJoint = false
}

// judgeLag checks that a member gets committed entries, and the commit index, without any request
// of a client.
func (n *Server) judgeLag(leader *Server) {
	l, w := &n.lag, n.watcher
	now := w.Run.Now()
	if known := n.Reported.Last + n.Reported.Commit + n.Pieces + n.Steps.Count; known != l.known || n.Reported.Commit >= l.until || l.since == 0 || n == leader ||
		leader.Reported.Commit < l.until { // until is from another leader, which may be out of reach
		*l = lag{known, leader.Reported.Commit, now}
		return
	}
	if w.HasBrokenClocks || w.Config.Costs || now <= l.since.Add(n.Timeouts(lagTimeouts)) {
		return
	}
	// A member whose disk has lost entries gets them again.
	since := max(l.since, leader.ReachesSince(&leader.Node), leader.ReachesDamagedSince(&n.Node), leader.ElectedAt, n.ConfiguredAt)
	if now > since.Add(n.Timeouts(lagTimeouts)) {
		w.AddFinding(checker.Liveness, "member-left-behind", n.ID, fmt.Sprintf(
			"n%d has had entries up to %d and has known of commitments up to %d since %v, but n%d leads and has committed entries up to %d. Both have worked and reached each other since %v",
			n.ID, n.Reported.Last, n.Reported.Commit, l.since, leader.ID, leader.Reported.Commit, since))
		l.since = 0
	}
}
