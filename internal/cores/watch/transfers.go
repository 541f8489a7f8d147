package watch

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/sim"
)

// This file judges transfers of leadership (thesis §3.10). The leader must ask its target to stand
// for election as soon as the target has the whole log. If both work and reach each other, the
// target must then begin a new term.

// transfer is the last transfer that a leader has begun.
type transfer struct {
	to    uint64
	term  uint64
	asked sim.Time // when the leader asked the target to stand for election; sim.Never before
	began int64    // by the clock of the leader's machine
}

// transferTimeouts is the number of election timeouts in which the target begins a new term, and the
// leader hears of that. It needs two messages and a write. For the same time before, leader and
// target must have reached each other, so that the target knows its leader.
const transferTimeouts = 2

// transferChanged is called when a leader begins or ends a transfer, before the judges know the new
// status.
func (n *Server) transferChanged(st *raft.Status) {
	t := &n.transfer
	if was := n.Status.Transferee; was == t.to && was != raft.None && t.asked == sim.Never && st.Role == raft.StateLeader && st.Term == t.term &&
		was <= uint64(len(n.followers)) && n.followers[was-1].Acked >= n.Status.LastIndex && n.Status.LastIndex > 0 {
		if conf := n.Host.Configuration(); conf.IsVoter(was) && n.watcher.Config.Abilities.Strict { // a leader must give up if its target no longer votes
			n.watcher.AddFinding(checker.Liveness, "transfer-not-begun", n.ID, fmt.Sprintf(
				"n%d leads term %d and gave up a transfer to n%d. It never asked n%d to stand for election, although n%d had acknowledged its whole log, up to entry %d",
				n.ID, t.term, was, was, was, n.followers[was-1].Acked)+n.diskWait())
		}
	}
	if n.Status.Transferee != raft.None && st.Role == raft.StateLeader && st.Term == n.Status.Term {
		n.judgeTransferTime()
	}
	if st.Transferee != raft.None || t.asked == sim.Never {
		*t = transfer{to: st.Transferee, term: st.Term, asked: sim.Never}
	}
	t.began = n.Host.LocalTime()
}

// judgeTransferTime is called during a transfer, and when a leader has given it up and goes on leading. It
// refuses all proposals during a transfer, so it must not wait for longer than an election timeout.
func (n *Server) judgeTransferTime() {
	w, timeout := n.watcher, n.watcher.Config.Raft.ElectionTimeout
	if w.Config.NoSituations || w.HasBrokenClocks {
		return // without situations, the judges see the end only with the next Ready
	}
	took := time.Duration(n.Host.LocalTime() - n.transfer.began)
	if took <= timeout+timeout/64 || !w.Config.OwnCore || w.Config.Costs || !n.RunsSince(w.Run.Now().Add(-2*timeout)) || n.ExcusesDelay() {
		return
	}
	w.AddFinding(checker.Liveness, "transfer-too-long", n.ID, fmt.Sprintf(
		"n%d leads term %d and has refused all proposals for %v because of a transfer to n%d; the election timeout is %v",
		n.ID, n.Status.Term, took, n.Status.Transferee, timeout))
}

// electionAsked is called when the server sends a request to stand for election.
func (n *Server) electionAsked(m *raft.Message) {
	n.HandedOver = m.Term
	if m.To == n.transfer.to && m.Term == n.transfer.term {
		n.transfer.asked = n.watcher.Run.Now()
	}
}

// judgeTransfer checks a running server from time to time.
func (n *Server) judgeTransfer() {
	t, now := &n.transfer, n.watcher.Run.Now()
	if n.Status.Transferee != raft.None && n.Leads(t.term) {
		n.judgeTransferTime() // it may never give up
	}
	if t.asked == sim.Never || t.to == raft.None || now <= t.asked.Add(n.Timeouts(transferTimeouts)) {
		return
	}
	to, term, asked, target := t.to, t.term, t.asked, n.watcher.server(sim.ProcID(t.to))
	*t = transfer{asked: sim.Never} // judged
	if !n.Leads(term) || target == nil || n.watcher.HasBrokenClocks || n.watcher.Config.Costs || n.mayRefuseElection(target, asked) {
		return
	}
	if since := max(n.ReachesSince(&n.Node), n.ReachesSince(&target.Node)); asked > since.Add(n.Timeouts(transferTimeouts)) {
		n.watcher.AddFinding(checker.Liveness, "transfer-without-effect", n.ID, fmt.Sprintf(
			"n%d asked n%d at %v to stand for election, and still leads term %d. Both have worked and reached each other since %v",
			n.ID, to, asked, term, since))
	}
}

// mayRefuseElection reports whether the target of a transfer may have had a change of the membership to apply when the leader
// asked it. If configurations take effect only then, it must not stand for election: it does not know the voters yet.
func (n *Server) mayRefuseElection(target *Server, asked sim.Time) bool {
	lackedChange := target.ConfiguredAt >= asked || target.Status.ConfIndex < n.Status.ConfIndex
	return n.watcher.Config.Abilities.AppliedConfigurations && lackedChange
}
