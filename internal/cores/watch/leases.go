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
	if !w.Config.Raft.LeaseReads || w.leasesVoid {
		return
	}
	for _, o := range w.servers {
		if o == n || !o.Host.Running() {
			continue
		}
		if held, _ := o.Host.LeaseHeld(); !held {
			continue
		}
		if st := o.Host.Status(); st.Term < term {
			w.AddAgainst(checker.Evidence{Kind: kind.UsedLease + " " + kind.Led, Node: o.ID, Term: st.Term},
				checker.Linearizability, "lease-overlaps-leader", o.ID,
				fmt.Sprintf("n%d won term %d while n%d still has a lease in term %d", n.ID, term, o.ID, st.Term))
		}
	}
}

// leaselessTimeouts is the number of election timeouts for which a leader may lack a lease. A single
// answer may be late, so that the lease ends before the next round of heartbeats is answered.
const leaselessTimeouts = 8

// judgeMissingLease is called once per election timeout. A leader that reaches a working majority has a
// lease, unless it has asked another server to stand for election in this term (thesis §6.4.1). Without
// a lease it answers the same reads, but each takes a round of messages.
func (n *Server) judgeMissingLease() {
	w, st := n.watcher, &n.Status
	if !w.Config.Raft.LeaseReads || st.Role != raft.StateLeader {
		n.leaseless = 0
		return
	}
	held, known := n.Host.LeaseHeld()
	if held || !known || st.Transferee != raft.None || n.HandedOver == st.Term || n.owed.term != st.Term || n.owed.committed == sim.Never ||
		w.HasBrokenClocks || w.Config.Costs || !w.leasesOutlastHeartbeats() || w.Run.Now() < n.ReachesQuorumSince().Add(n.Timeouts(2)) {
		n.leaseless = 0
		return
	}
	if n.leaseless++; n.leaseless == leaselessTimeouts {
		w.AddFinding(checker.Liveness, "lease-missing", n.ID, fmt.Sprintf(
			"n%d leads term %d and has had no lease for %v, although it reaches a working majority", n.ID, st.Term, n.Timeouts(leaselessTimeouts)))
	}
}

// leasesOutlastHeartbeats reports whether a lease lasts until the next round of heartbeats is answered.
// If clocks may be very wrong, a lease is much shorter than an election timeout.
func (w *Watcher) leasesOutlastHeartbeats() bool {
	c := &w.Config.Raft
	wrong := c.ElectionTimeout / 1_000_000 * time.Duration(2*c.MaxClockDriftPPM)
	return c.ElectionTimeout-wrong > 2*c.HeartbeatInterval
}
