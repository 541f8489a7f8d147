package progress

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/sim"
)

// This file says when the quiet end of a run has shown all that the deadlines demand, so that the run
// may end early. It accepts no exemption: a run that needs one lasts until its last deadline. So does a
// run in which a rule has begun to count, such as a leader without its lease.
//
// A bug that shows only after a longer calm needs a run without an early end.

// shownTimeouts is the number of election timeouts for which one leader must have led, while all servers
// worked and reached it. In this time, each server's election timeout ends once, unless the leader resets it,
// and the leader checks its quorum.
const shownTimeouts = 2

// AllShown reports whether the demands of all deadlines are met, and no server or client has work left. The run
// must have a leader. Only all watchers together can say that.
func (j *Judge) AllShown() bool {
	if j.Config.Selection != (facts.Selection{}) || !j.Run.MembershipSettled() || j.Run.PendingMembership() != "" {
		return false
	}
	leader := j.leader()
	voters, learners := j.Run.Members()
	members, steady := voters|learners, max(sim.Time(j.Config.Window), j.QuietUntil, leader.ElectedAt)
	for _, n := range j.servers {
		if members.Has(n.Proc) || n.Host.Up() { // a former member may still disturb the others
			steady = max(steady, leader.ReachesDamagedSince(n.Node), n.ConfiguredAt, n.CommittedAt)
		}
	}
	now := j.Run.Now()
	if steady == sim.Never || now < steady.Add(leader.Timeouts(shownTimeouts)) || !leader.others.OwesNothing(members) {
		return false
	}
	// Clients read at one server after the other, twice in an election timeout. Some routes never lead to a follower.
	visited := now >= steady.Add(leader.Timeouts(len(j.servers))/2)
	for _, n := range j.servers {
		if members.Has(n.Proc) && !(n.isLevelWith(leader) && n.readsShown(visited)) {
			return false
		}
	}
	return !slices.ContainsFunc(j.Clients, func(cl facts.Client) bool { return !j.isServed(cl, members) })
}

// isLevelWith reports whether a server follows the leader, has written and applied all committed entries,
// and has no others.
func (n *Server) isLevelWith(leader *Server) bool {
	st, last := n.FreshStatus(), n.judge.Checker.LedgerEnd()
	return st.Term == leader.Status.Term && st.Lead == leader.ID && st.LastIndex == last && n.AppliedIndex() == last && len(n.Writes) == 0
}

// readsShown reports whether a server's process has answered a read since the faults ended. If clients have had
// time to visit all servers, it is enough that the process got no read. A read that came while it recovered counts,
// because the last deadline demands an answer.
func (n *Server) readsShown(visited bool) bool {
	if n.finalRead.asked != 0 && !n.finalRead.answered {
		return false
	}
	since := max(sim.Time(n.judge.Config.Window), n.Health.Since)
	return n.followerRead.answered >= since || visited && n.followerRead.asked < since
}

// isServed reports whether a client has completed its final operations. If it asks for the list of members,
// it must know them.
func (j *Judge) isServed(cl facts.Client, members faults.Side) bool {
	if c, ok := cl.(interface{ Served() bool }); !ok || !c.Served() {
		return false
	}
	return cl.Refresh() == 0 || !slices.ContainsFunc(j.servers, func(n *Server) bool { return members.Has(n.Proc) && !cl.Knows(n.ID) })
}
