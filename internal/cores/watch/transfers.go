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
	if was := n.status.Transferee; was == t.to && was != raft.None && t.asked == sim.Never && st.Role == raft.StateLeader && st.Term == t.term &&
		was <= uint64(len(n.followers)) && n.followers[was-1].acked >= n.status.LastIndex && n.status.LastIndex > 0 {
		if conf := n.host.Configuration(); conf.IsVoter(was) && n.watcher.config.Abilities.Strict { // a leader must give up if its target no longer votes
			n.watcher.addFinding(checker.Liveness, "transfer-not-begun", n.id, fmt.Sprintf(
				"n%d leads term %d and gave up a transfer to n%d. It never asked n%d to stand for election, although n%d had acknowledged its whole log, up to entry %d",
				n.id, t.term, was, was, was, n.followers[was-1].acked)+n.diskWait())
		}
	}
	if n.status.Transferee != raft.None && st.Role == raft.StateLeader && st.Term == n.status.Term {
		n.judgeTransferTime()
	}
	if st.Transferee != raft.None || t.asked == sim.Never {
		*t = transfer{to: st.Transferee, term: st.Term, asked: sim.Never}
	}
	t.began = n.host.LocalTime()
}

// judgeTransferTime is called during a transfer, and when a leader has given it up and goes on leading. It
// refuses all proposals during a transfer, so it must not wait for longer than an election timeout.
func (n *Server) judgeTransferTime() {
	w, timeout := n.watcher, n.watcher.config.Raft.ElectionTimeout
	if w.config.NoSituations || w.clocksBroken {
		return // without situations, the judges see the end only with the next Ready
	}
	took := time.Duration(n.host.LocalTime() - n.transfer.began)
	if took <= timeout+timeout/64 || !w.config.OwnCore || w.config.Costs || !n.runsSince(w.run.Now().Add(-2*timeout)) || n.excusesDelay() {
		return
	}
	w.addFinding(checker.Liveness, "transfer-too-long", n.id, fmt.Sprintf(
		"n%d leads term %d and has refused all proposals for %v because of a transfer to n%d; the election timeout is %v",
		n.id, n.status.Term, took, n.status.Transferee, timeout))
}

// electionAsked is called when the server sends a request to stand for election.
func (n *Server) electionAsked(m *raft.Message) {
	n.handedOver = m.Term
	if m.To == n.transfer.to && m.Term == n.transfer.term {
		n.transfer.asked = n.watcher.run.Now()
	}
}

// judgeTransfer checks a running server from time to time.
func (n *Server) judgeTransfer() {
	t, now := &n.transfer, n.watcher.run.Now()
	if n.status.Transferee != raft.None && n.leads(t.term) {
		n.judgeTransferTime() // it may never give up
	}
	if t.asked == sim.Never || t.to == raft.None || now <= t.asked.Add(n.timeouts(transferTimeouts)) {
		return
	}
	to, term, asked, target := t.to, t.term, t.asked, n.watcher.server(sim.ProcID(t.to))
	*t = transfer{asked: sim.Never} // judged
	if !n.leads(term) || target == nil || n.watcher.clocksBroken || n.watcher.config.Costs {
		return
	}
	if since := max(n.reachesSince(n), n.reachesSince(target)); asked > since.Add(n.timeouts(transferTimeouts)) {
		n.watcher.addFinding(checker.Liveness, "transfer-without-effect", n.id, fmt.Sprintf(
			"n%d asked n%d at %v to stand for election, and still leads term %d. Both have worked and reached each other since %v",
			n.id, to, asked, term, since))
	}
}
