package watch

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/raft"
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
func (w *Watcher) AllShown() bool {
	if w == nil || w.config.Selection != (Selection{}) || !w.run.MembershipSettled() || w.run.PendingMembership() != "" {
		return false
	}
	leader := w.server(w.run.Leader())
	voters, learners := w.run.Members()
	members, steady := voters|learners, max(sim.Time(w.config.Window), leader.electedAt)
	for _, n := range w.servers {
		if members.Has(n.proc) || n.host.Up() { // a former member may still disturb the others
			steady = max(steady, leader.reachesDamagedSince(n), n.configuredAt, n.committedAt)
		}
	}
	now := w.run.Now()
	if steady == sim.Never || now < steady.Add(leader.timeouts(shownTimeouts)) || !leader.owesNothing(members) {
		return false
	}
	// Clients read at one server after the other, twice in an election timeout. Some routes never lead to a follower.
	visited := now >= steady.Add(leader.timeouts(len(w.servers))/2)
	for _, n := range w.servers {
		if members.Has(n.proc) && !(n.isLevelWith(leader) && n.readsShown(visited)) {
			return false
		}
	}
	return !slices.ContainsFunc(w.clients, func(cl Client) bool { return !w.isServed(cl, members) })
}

// EndedEarly is called instead of the last two deadlines, if AllShown is true.
func (w *Watcher) EndedEarly() {
	w.Tell(kind.EndedEarly, "the cluster has shown all that it must show, so the run ends early")
	w.judgePeriodically()
	w.recordApplied()
	w.judgeConvergence()
}

// owesNothing reports whether no rule waits for a leader, and its cluster has sent no more than it needs.
func (n *Server) owesNothing(members faults.Side) bool {
	w, st := n.watcher, &n.scratch
	n.host.ReadStatus(st)
	if len(n.owed.reads) > 0 || n.leaseless > 0 || n.leavesJoint || st.Transferee != raft.None || n.transfer.asked != sim.Never {
		return false
	}
	if w.calm.leader != n {
		return true
	}
	sent, allowed, _, _ := w.countMessages(n, members)
	return sent <= allowed && n.sent.bytes-n.sentBefore.bytes <= needCopies*(n.sent.needed-n.sentBefore.needed)
}

// isLevelWith reports whether a server follows the leader, has written and applied all committed entries,
// and has no others.
func (n *Server) isLevelWith(leader *Server) bool {
	st, last := &n.scratch, n.watcher.judges.LedgerEnd()
	n.host.ReadStatus(st)
	return st.Term == leader.status.Term && st.Lead == leader.id && st.LastIndex == last && n.appliedIndex() == last && len(n.writes) == 0
}

// readsShown reports whether a server's process has answered a read since the faults ended. If clients have had
// time to visit all servers, it is enough that the process got no read. A read that came while it recovered counts,
// because the last deadline demands an answer.
func (n *Server) readsShown(visited bool) bool {
	if n.finalRead.asked != 0 && !n.finalRead.answered {
		return false
	}
	since := max(sim.Time(n.watcher.config.Window), n.health.since)
	return n.followerRead.answered >= since || visited && n.followerRead.asked < since
}

// isServed reports whether a client has completed its final operations. If it asks for the list of members,
// it must know them.
func (w *Watcher) isServed(cl Client, members faults.Side) bool {
	if c, ok := cl.(interface{ Served() bool }); !ok || !c.Served() {
		return false
	}
	return cl.Refresh() == 0 || !slices.ContainsFunc(w.servers, func(n *Server) bool { return members.Has(n.proc) && !cl.Knows(n.id) })
}
