package beliefs

import (
	"errors"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// This file follows a transfer of the leadership from the operator's request to the election of its
// target (thesis §3.10). It judges each step when the server takes it. watch/transfers.go judges the steps that
// do not come in time.

// handover is the last transfer that an operator has asked a server for.
type handover struct {
	to, term uint64
	last     uint64 // the last entry of the leader's log then
	at       int64  // by the clock of its machine
	invited  bool   // the leader has asked the target to stand for election
	before   uint64 // the target of the transfer that was under way then
}

// TransferWanted is called before an operator asks the server to transfer its leadership.
func (n *Server) TransferWanted(to uint64) {
	if !n.truths.judged || !n.Host.Running() {
		return
	}
	st := n.Host.Status()
	n.beliefs.wanted = handover{to: to, term: st.Term, last: st.LastIndex, at: n.Host.LocalTime(), before: st.Transferee}
}

// TransferDecided is called with the server's answer to that.
func (n *Server) TransferDecided(err error) {
	w, b := n.Cluster, &n.beliefs
	h := b.wanted
	b.wanted = handover{}
	if h.to == raft.None || !n.IsAlive() {
		return
	}
	st := n.Host.Status()
	if st.Transferee == h.to && h.before != h.to {
		b.handover = h
	}
	if !w.Config.OwnCore {
		return
	}
	var want error
	if conf := n.Host.Configuration(); st.Role != raft.StateLeader {
		want = raft.ErrNotLeader
	} else if h.to == n.ID || !facts.SideOfIDs(conf.Voters).Has(sim.ProcID(h.to)) {
		want = raft.ErrNotTransferable
	}
	switch {
	case !errors.Is(err, want), err == nil && st.Transferee != h.to, errors.Is(err, raft.ErrNotTransferable) && st.Transferee != h.before:
		n.Violated(checker.Liveness, "reason-untrue", "is asked for a transfer to n%d and returns the error %v, where %v is right; its status is %+v", h.to, err, want, st)
	case err == nil && h.before != h.to && !h.invited && n.hasAcknowledged(h.to, h.last):
		n.Violated(checker.Liveness, "transfer-not-begun", "leads term %d and begins a transfer to n%d. It does not ask n%d to stand for election, although n%d has acknowledged its whole log, up to entry %d",
			st.Term, h.to, h.to, h.to, h.last)
	}
}

// hasAcknowledged reports whether a follower is certain to have acknowledged an entry to this leader.
func (n *Server) hasAcknowledged(id, index uint64) bool {
	f := n.others.Follower(id)
	return f != nil && !f.Away && f.Acked >= index
}

// judgeHandover is called when a leader asks a server to stand for election. Other cores may do so without
// an operator, for example when they are removed.
func (n *Server) judgeHandover(m *raft.Message) {
	h := &n.beliefs.handover
	if n.beliefs.wanted.to == m.To && n.beliefs.wanted.before != m.To {
		h = &n.beliefs.wanted
	}
	wanted, target := h.to == m.To && h.term == m.Term, n.others.Follower(m.To)
	switch {
	case n.Cluster.Config.OwnCore && (!wanted || h.invited || n.Status.Transferee != m.To && n.Leads(m.Term)):
		n.Violated(checker.Liveness, "transfer-not-as-asked", "asks n%d in term %d to stand for election. The operator has not asked for that, or the leader has done so before", m.To, m.Term)
	case wanted && n.Leads(m.Term) && target != nil && target.Acked < h.last:
		n.Violated(checker.Liveness, "transfer-not-as-asked", "leads term %d and asks n%d to stand for election. Its log has entries up to %d, and n%d has acknowledged only those up to %d",
			m.Term, m.To, h.last, m.To, target.Acked)
	}
	h.invited = h.invited || wanted
}

// judgeHandoverEnd is called when a leader of package raft goes on leading without its transfer. The target
// has an election timeout, as long as it votes.
func (n *Server) judgeHandoverEnd() {
	h, timeout := n.beliefs.handover, n.Cluster.Config.Raft.ElectionTimeout
	n.beliefs.handover = handover{}
	took := time.Duration(n.Host.LocalTime() - h.at)
	if conf := n.Host.Configuration(); took < timeout && !n.Cluster.HasBrokenClocks && facts.SideOfIDs(conf.Voters).Has(sim.ProcID(h.to)) {
		n.Violated(checker.Liveness, "transfer-not-as-asked", "leads term %d and gives up the transfer to n%d after %v; the election timeout is %v", h.term, h.to, took, timeout)
	}
}

// judgeInvitation is called when a server of package raft has handled its leader's request to stand for
// election, or the request for a vote that follows from that. Both begin the next term at once.
func (n *Server) judgeInvitation(m *raft.Message) {
	st := n.FreshStatus()
	switch {
	case n.mayBeSilent():
	case m.Type == raft.MsgVote:
		if st.Term < m.Term {
			n.Violated(checker.Liveness, "transfer-disregarded", "stays in term %d, although n%d stands for term %d because its leader has asked for that", st.Term, m.From, m.Term)
		}
	case st.Term != m.Term || st.Lead != m.From || n.JoinedAfter > 0 && m.Epoch <= n.JoinedAfter:
	case !st.Abstaining && !st.Stalled && !n.beliefs.snapshot.installing && n.knowsConfiguration(st) && n.beliefs.inForce.voters.Has(n.Proc):
		n.Violated(checker.Liveness, "transfer-disregarded", "votes and follows n%d in term %d, but does not stand for election when n%d asks for that", m.From, m.Term, m.From)
	}
}

// judgeLeaseInTransfer is called with each Ready of package raft. The election that a leader asks for ignores its lease, and
// may begin at any later time of the term.
func (n *Server) judgeLeaseInTransfer(st *raft.Status) {
	if st.Role != raft.StateLeader || st.Transferee == raft.None && n.HandedOver != st.Term {
		return
	}
	if held, _ := n.Host.LeaseHeld(); held {
		n.Violated(checker.Linearizability, "lease-during-transfer", "has a lease in term %d, although it has begun to transfer its leadership", st.Term)
	}
}
