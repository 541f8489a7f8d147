package watch

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/raft"
)

// judgeSilence checks a running server after each event. A leader must send something to its
// followers at least once per election timeout, even if its state machine is busy, or with AsyncWrites its disk.
// Pauses of its machine do not count, and neither do times in which a fault makes it slow. The rule
// applies only while all clocks are within their bound.
func (n *Server) judgeSilence(st *raft.Status) {
	w := n.watcher
	if st.Role != raft.StateLeader || w.clocksBroken || w.config.Costs {
		n.announcedTerm = 0
		return
	}
	now := n.host.LocalTime()
	if n.slowUntil > 0 && n.watcher.run.Now() <= n.slowUntil {
		n.announcedAt = now
	}
	if st.Term != n.announcedTerm { // it has just won the term
		n.announcedAt, n.announcedTerm = now, st.Term
	}
	if silent := time.Duration(now - n.announcedAt); silent > w.config.Raft.ElectionTimeout {
		if w.exempt(checker.ExemptWaitsForDisk, len(n.writes) > 0 && !w.config.Abilities.AsyncWrites) {
			return
		}
		n.announcedAt = now
		other := func(id uint64) bool { return id != n.id }
		conf := n.host.Configuration()
		if slices.ContainsFunc(conf.Voters, other) || slices.ContainsFunc(conf.Outgoing, other) || slices.ContainsFunc(conf.Learners, other) {
			w.addFinding(checker.Liveness, "silent-leader", n.id, fmt.Sprintf("n%d leads term %d and runs, but has sent nothing to its followers for %v%s", n.id, st.Term, silent, n.diskWait()))
		}
	}
}

// diskWait names a write that has not ended, as a cause of silence. It returns "" if there is no such write.
func (n *Server) diskWait() string {
	if len(n.writes) == 0 {
		return ""
	}
	return fmt.Sprintf("; it has waited for its disk since %v", n.writes[0].at)
}
