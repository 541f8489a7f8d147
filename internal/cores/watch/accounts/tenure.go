package accounts

import (
	"fmt"
	"math"
	"slices"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/sim"
)

// This file judges how long a leader of package raft leads without answers (check-quorum, thesis §6.2). It
// looks when the leader sends heartbeats, so it does not matter whether clients write, read or do nothing.

// tenure has the times of a leader, by the clock of its machine.
type tenure struct {
	term, conf uint64
	// quorumUntil is the time until which it may lead without further answers. An election and a change of the
	// membership give it an election timeout, because the members had no time to answer.
	quorumUntil int64
	commit      uint64
	moved       bool     // a follower has answered an append or a part of a snapshot since the last heartbeat
	movedAt     int64    // the last heartbeat after such an answer or a commitment, or while no entry waited
	pausedAt    sim.Time // the end of the last pause or slow time that it knew of then, in the time of the run
}

// tenureGoesOn is called with each Ready of a leader.
func (n *Server) tenureGoesOn(st *raft.Status) {
	if t := &n.accounts.tenure; t.term != st.Term || t.conf != st.ConfIndex {
		now := n.Host.LocalTime()
		if t.term != st.Term {
			t.movedAt = now
		}
		t.term, t.conf, t.quorumUntil = st.Term, st.ConfIndex, now+int64(n.Timeouts(1))
	}
}

// judgeTenure is called when a server sends a heartbeat.
func (n *Server) judgeTenure() {
	a, st := &n.accounts, &n.Status
	t := &a.tenure
	if !a.ownCore || a.options.Raft.DisableCheckQuorum || !n.Leads(t.term) {
		return
	}
	now, timeout := n.Host.LocalTime(), int64(n.Timeouts(1))
	if now > t.quorumUntil+timeout/8 {
		if t.quorumUntil = max(t.quorumUntil, n.lastContact(now)+timeout); n.IsLate(t.quorumUntil) {
			n.Cluster.AddFinding(checker.Liveness, "leads-without-quorum", n.ID, fmt.Sprintf(
				"n%d still leads term %d, although no majority has answered any message that it has sent in the last %v", n.ID, t.term, n.Timeouts(1)))
			t.quorumUntil = now + timeout
		}
	}
	// A core does not count the time in which it was not called.
	if t.moved || t.commit != st.Commit || st.Commit == st.LastIndex || t.pausedAt != max(n.ResumedAt, n.SlowUntil) {
		t.moved, t.commit, t.movedAt, t.pausedAt = false, st.Commit, now, max(n.ResumedAt, n.SlowUntil)
	} else if n.IsLate(t.movedAt + (raft.StalledTimeouts+1)*timeout) {
		n.Cluster.AddFinding(checker.Liveness, "leads-without-answers", n.ID, fmt.Sprintf(
			"n%d still leads term %d, although entry %d waits, and for %v it has committed nothing and no follower has answered an append",
			n.ID, t.term, st.Commit+1, n.Timeouts(raft.StalledTimeouts+1)))
		t.movedAt = now
	}
}

// lastContact returns the newest time since which a majority has answered messages of this leader.
func (n *Server) lastContact(now int64) int64 {
	conf, last := n.Host.Configuration(), now
	for _, voters := range [...][]uint64{conf.Voters, conf.Outgoing} {
		if len(voters) == 0 {
			continue
		}
		times := n.times[:0]
		for _, id := range voters {
			at := sim.Time(math.MinInt64)
			if id == n.ID {
				at = sim.Time(now)
			} else if f := n.others.Follower(id); f != nil && f.Answered.Round != 0 {
				at = sim.Time(f.Answered.Local)
			}
			times = append(times, at)
		}
		slices.Sort(times)
		last, n.times = min(last, int64(times[(len(times)-1)/2])), times
	}
	return last
}
