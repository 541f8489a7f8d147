package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// This file has what depends on the promises of server.Abilities that go beyond the paper.

func (w *Watcher) lacksPreVote() bool {
	return w.config.Raft.DisablePreVote || !w.config.Abilities.PreVote
}

func (w *Watcher) lacksCheckQuorum() bool {
	return w.config.Raft.DisableCheckQuorum || !w.config.Abilities.CheckQuorum
}

// steps are those with which a follower catches up, if the core does not promise that this is fast. The paper
// lets a leader go back by one entry for each refusal, and then send one entry at a time. Under one leader, the
// number of steps is bounded, so they cannot hide that a follower is stuck.
type steps struct {
	count uint64
	at    sim.Time // of the last one
}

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
	if m.Index <= f.acked {
		return
	}
	f.searched = 0
	if m.Index < max(n.reported.commit, n.lastAtElection) {
		n.followerStepped(m.From)
	}
}

// followerStepped is called when a leader has brought a follower nearer to the committed entries.
func (n *Server) followerStepped(id uint64) {
	if w := n.watcher; !w.config.Abilities.FastCatchUp {
		s := &w.servers[id-1].steps
		*s = steps{s.count + 1, w.run.Now()}
		n.followerMoved()
	}
}

// steppedLately reports whether the server has made such a step within an election timeout.
func (n *Server) steppedLately() bool {
	return n.steps.count > 0 && n.watcher.run.Now() <= n.steps.at.Add(n.timeouts(1))
}

// deafTimeouts is the number of election timeouts for which a leader with check-quorum may hear no majority. It
// may count the answers of each timeout, and look at the end of the next one.
const deafTimeouts = 4

// judgeDeafLeader checks from time to time that a leader steps down if no majority answers. tenure.go has a
// shorter bound for package raft.
func (n *Server) judgeDeafLeader() {
	w := n.watcher
	if w.config.OwnCore || w.lacksCheckQuorum() || n.accounts.options.Raft.DisableCheckQuorum || !n.leads(n.status.Term) {
		return
	}
	since := w.run.Now().Add(-n.timeouts(deafTimeouts))
	if w.clocksBroken || w.config.Costs || !n.runsSince(since) || max(n.electedAt, n.configuredAt, n.resumedAt, n.slowUntil, n.busyAt) > since {
		return
	}
	heard := faults.SideOf(n.proc)
	for i := range n.followers {
		if n.followers[i].heardAt >= since {
			heard |= faults.SideOf(sim.ProcID(i + 1))
		}
	}
	if !n.hasQuorum(heard) {
		w.addFinding(checker.Liveness, "leads-without-quorum", n.id, fmt.Sprintf(
			"n%d still leads term %d, although no majority has answered it in the last %v", n.id, n.status.Term, n.timeouts(deafTimeouts)))
	}
}
