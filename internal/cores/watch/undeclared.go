package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// This file has what depends on the promises of server.Abilities that go beyond the paper.

// noteSearch is called when a leader sends an append. It is a step if its entries begin earlier than all since the
// follower last acknowledged more.
func (n *Server) noteSearch(f *follower, m *raft.Message) {
	if len(m.Entries) == 0 || f.searched != 0 && m.Index+1 >= f.searched {
		return
	}
	if f.refused {
		n.followerStepped(m.To)
	}
	f.searched = m.Index + 1
}

// noteAcknowledgement is called when a follower accepts entries. It is a step if these are new, and old ones are left.
func (n *Server) noteAcknowledgement(f *follower, m *raft.Message) {
	if m.Index <= f.Acked {
		return
	}
	f.searched = 0
	if m.Index < max(n.Reported.Commit, n.LastAtElection) {
		n.followerStepped(m.From)
	}
}

// followerStepped is called when a leader has brought a follower nearer to the committed entries.
func (n *Server) followerStepped(id uint64) {
	if w := n.watcher; !w.Config.Abilities.FastCatchUp {
		s := &w.servers[id-1].Steps
		*s = facts.Steps{Count: s.Count + 1, At: w.Run.Now()}
		n.followerMoved()
	}
}

// deafTimeouts is the number of election timeouts for which a leader with check-quorum may hear no majority. It
// may count the answers of each timeout, and look at the end of the next one.
const deafTimeouts = 4

// judgeDeafLeader checks from time to time that a leader steps down if no majority answers. accounts/tenure.go has a
// shorter bound for package raft.
func (n *Server) judgeDeafLeader() {
	w := n.watcher
	if w.Config.OwnCore || w.LacksCheckQuorum() || n.accounts.Options().Raft.DisableCheckQuorum || !n.Leads(n.Status.Term) {
		return
	}
	since := w.Run.Now().Add(-n.Timeouts(deafTimeouts))
	if w.HasBrokenClocks || w.Config.Costs || !n.RunsSince(since) || max(n.ElectedAt, n.ConfiguredAt, n.ResumedAt, n.SlowUntil, n.BusyAt) > since {
		return
	}
	heard := faults.SideOf(n.Proc)
	for i := range n.followers {
		if n.followers[i].heardAt >= since {
			heard |= faults.SideOf(sim.ProcID(i + 1))
		}
	}
	if !n.HasQuorum(heard) {
		w.AddFinding(checker.Liveness, "leads-without-quorum", n.ID, fmt.Sprintf(
			"n%d still leads term %d, although no majority has answered it in the last %v", n.ID, n.Status.Term, n.Timeouts(deafTimeouts)))
	}
}
