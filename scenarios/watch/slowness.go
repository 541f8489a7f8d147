package watch

import "raftsim/checker"

// Slowness says which progress a cluster need not make, because the options of the run make it too
// slow. The zero value belongs to a cluster that must make all of it.
type Slowness struct {
	Leaders   bool // heartbeats and votes wait too long at servers, disks or links
	Answers   bool // clients may wait for an answer until the run ends
	Faults    bool // the same, but only before the faults end
	Turns     bool // other clients may take all places at the leader until the run ends
	Writes    bool // a write of many entries may take longer than an election timeout
	Applies   bool // the same for a state machine that applies them
	Snapshots bool // a server may receive a snapshot until the run ends
	Doubled   bool // most messages arrive twice, so there are more answers
}

// outOfLuck reports whether a client has got no answer only because other clients took all places
// at the leader. A server has refused it as busy, and it may have asked askedServers others since
// then, for one timeout each. Another client has written.
func (w *Watcher) outOfLuck(cl Client) bool {
	busy, timeout := cl.Waits().Busy, max(w.config.Raft.ElectionTimeout, w.config.AttemptTimeout)
	if !w.config.Slowness.Turns || busy == 0 || w.run.Now() > busy.Add(askedServers*timeout) {
		return false
	}
	for _, other := range w.clients {
		if other.Wrote() {
			return true
		}
	}
	return false
}

// catchesUp reports whether a server that has applied nothing new is about to: it writes entries,
// or has got more than this number of parts of snapshots. That is progress only if it takes long.
func (n *Server) catchesUp(pieces uint64) bool {
	w, slow := n.watcher, &n.watcher.config.Slowness
	return w.exempt(checker.ExemptSlowCatchUp, slow.Leaders || slow.Writes && len(n.writes) > 0 || slow.Applies && n.applies()) ||
		w.exempt(checker.ExemptSlowSnapshots, slow.Snapshots && n.pieces > pieces)
}

// applies reports whether a server has committed entries that wait for its disk or its state machine. A batch takes
// less than leadingTimeouts, unless the options excuse a missing leader too.
func (n *Server) applies() bool {
	works := len(n.writes) > 0 || n.watcher.run.Now() <= n.batchAt.Add(n.timeouts(leadingTimeouts))
	return works && n.reported.commit > n.appliedIndex()
}

// majorityLost reports whether servers that do not run, because a fault has damaged their disks,
// are half of the voters or more. Faults damage a minority, but the membership may shrink to it
// later.
func (w *Watcher) majorityLost() bool {
	voters, _ := w.run.Members()
	lost := 0
	for _, n := range w.servers {
		if voters.Has(n.proc) && n.health.damaged && !n.host.Running() {
			lost++
		}
	}
	return lost > 0 && 2*lost >= voters.Len()
}
