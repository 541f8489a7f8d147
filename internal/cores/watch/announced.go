package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// announcedCommit is the commit index in the last heartbeat of a leader to a follower. It covers only
// entries that the follower has acknowledged, so it shows what the leader knows of the follower.
type announcedCommit struct {
	to, commit        uint64
	term, epoch, conf uint64 // in which the heartbeat was sent
}

// judgeHeartbeat checks that a leader does not forget what a follower has acknowledged: its match
// index increases monotonically (paper Figure 2). A member that returns begins again.
func (n *Server) judgeHeartbeat(m *raft.Message) {
	at := announcedCommit{to: m.To, commit: m.Commit, term: m.Term, epoch: m.Epoch, conf: n.Status.ConfIndex}
	for i := range n.announced {
		last := &n.announced[i]
		if last.to != m.To {
			continue
		}
		if last.commit > m.Commit && last.term == at.term && last.epoch == at.epoch && last.conf == at.conf {
			n.watcher.AddFinding(checker.Liveness, "acknowledgement-forgotten", n.ID, fmt.Sprintf(
				"n%d told n%d in term %d that entry %d is committed, and then only that entry %d is", n.ID, m.To, m.Term, last.commit, m.Commit))
		}
		*last = at
		return
	}
	n.announced = append(n.announced, at)
}

// followerLostData is called when a leader hears that a follower may have lost entries. It may forget
// what the follower has acknowledged.
func (n *Server) followerLostData(follower uint64) {
	for i := range n.announced {
		if n.announced[i].to == follower {
			n.announced[i].commit = 0
		}
	}
}
