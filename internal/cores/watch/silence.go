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
	if st.Role != raft.StateLeader || w.HasBrokenClocks || w.Config.Costs {
		n.announcedTerm = 0
		return
	}
	now := n.Host.LocalTime()
	if n.SlowUntil > 0 && n.watcher.Run.Now() <= n.SlowUntil {
		n.announcedAt = now
	}
	if st.Term != n.announcedTerm { // it has just won the term
		n.announcedAt, n.announcedTerm = now, st.Term
	}
	if silent := time.Duration(now - n.announcedAt); silent > w.Config.Raft.ElectionTimeout {
		if w.Exempt(checker.ExemptWaitsForDisk, len(n.Writes) > 0 && !w.Config.Abilities.AsyncWrites) {
			return
		}
		n.announcedAt = now
		other := func(id uint64) bool { return id != n.ID }
		conf := n.Host.Configuration()
		if slices.ContainsFunc(conf.Voters, other) || slices.ContainsFunc(conf.Outgoing, other) || slices.ContainsFunc(conf.Learners, other) {
			w.AddFinding(checker.Liveness, "silent-leader", n.ID, fmt.Sprintf("n%d leads term %d and runs, but has sent nothing to its followers for %v%s", n.ID, st.Term, silent, n.diskWait()))
		}
	}
}

// diskWait names a write that has not ended, as a cause of silence. It returns "" if there is no such write.
func (n *Server) diskWait() string {
	if len(n.Writes) == 0 {
		return ""
	}
	return fmt.Sprintf("; it has waited for its disk since %v", n.Writes[0].At)
}
