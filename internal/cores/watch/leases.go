package watch

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/sim"
)

// judgeLeases is called when a server has won a term. While a lease lasts, no other server can be
// elected. So at this moment, no other server may still hold a lease by its own clock. The rule
// does not wait until such a server answers a read, because a read at the right moment is rare. It
// does not apply once a clock has exceeded the error that leases allow for, or a leader has stood
// still together with its clock.
func (n *Server) judgeLeases(term uint64) {
	w := n.watcher
	if !w.config.Raft.LeaseReads || w.leasesVoid {
		return
	}
	for _, o := range w.servers {
		if o == n || !o.host.Running() {
			continue
		}
		if held, _ := o.host.LeaseHeld(); !held {
			continue
		}
		if st := o.host.Status(); st.Term < term {
			w.addAgainst(checker.Evidence{Kind: kind.UsedLease + " " + kind.Led, Node: o.id, Term: st.Term},
				checker.Linearizability, "lease-overlaps-leader", o.id,
				fmt.Sprintf("n%d won term %d while n%d still has a lease in term %d", n.id, term, o.id, st.Term))
		}
	}
}

// judgeLeaseInTransfer is called with each Ready of package raft. The election that a leader asks for ignores its lease, and
// may begin at any later time of the term.
func (n *Server) judgeLeaseInTransfer(st *raft.Status) {
	if st.Role != raft.StateLeader || st.Transferee == raft.None && n.handedOver != st.Term {
		return
	}
	if held, _ := n.host.LeaseHeld(); held {
		n.untrue(checker.Linearizability, "lease-during-transfer", "has a lease in term %d, although it has begun to transfer its leadership", st.Term)
	}
}

// leaselessTimeouts is the number of election timeouts for which a leader may lack a lease. A single
// answer may be late, so that the lease ends before the next round of heartbeats is answered.
const leaselessTimeouts = 8

// judgeMissingLease is called once per election timeout. A leader that reaches a working majority has a
// lease, unless it has asked another server to stand for election in this term (thesis §6.4.1). Without
// a lease it answers the same reads, but each takes a round of messages.
func (n *Server) judgeMissingLease() {
	w, st := n.watcher, &n.status
	if !w.config.Raft.LeaseReads || st.Role != raft.StateLeader {
		n.leaseless = 0
		return
	}
	held, known := n.host.LeaseHeld()
	if held || !known || st.Transferee != raft.None || n.handedOver == st.Term || n.owed.term != st.Term || n.owed.committed == sim.Never ||
		w.clocksBroken || w.config.Costs || !w.leasesOutlastHeartbeats() || w.run.Now() < n.reachesQuorumSince().Add(n.timeouts(2)) {
		n.leaseless = 0
		return
	}
	if n.leaseless++; n.leaseless == leaselessTimeouts {
		w.addFinding(checker.Liveness, "lease-missing", n.id, fmt.Sprintf(
			"n%d leads term %d and has had no lease for %v, although it reaches a working majority", n.id, st.Term, n.timeouts(leaselessTimeouts)))
	}
}

// leasesOutlastHeartbeats reports whether a lease lasts until the next round of heartbeats is answered.
// If clocks may be very wrong, a lease is much shorter than an election timeout.
func (w *Watcher) leasesOutlastHeartbeats() bool {
	c := &w.config.Raft
	wrong := c.ElectionTimeout / 1_000_000 * time.Duration(2*c.MaxClockDriftPPM)
	return c.ElectionTimeout-wrong > 2*c.HeartbeatInterval
}
