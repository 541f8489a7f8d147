package accounts

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/raft"
)

// This file judges how commitments reach a follower at which a client waits (raft.Raft.AwaitCommits). The
// follower says in its answers whether one does, and the leader then announces each commitment at once.
// Otherwise the client would wait for the next heartbeat, or each commitment would cost a message.

// judgePatience checks the answer to the heartbeat that a server handles. It has applied nothing since the
// heartbeat arrived.
func (n *Server) judgePatience(m *raft.Message) {
	commands, reads := &n.accounts.commands, &n.accounts.reads
	var said string
	switch {
	case m.Patient && (slices.ContainsFunc(commands.list, func(c waitingCommand) bool { return c.taken }) ||
		slices.ContainsFunc(reads.list, func(r waitingRead) bool { return r.sure && r.confirmed })):
		said = "that no client waits for a commitment, but one does"
	case !m.Patient && len(commands.list)+len(reads.list) == 0 && !commands.incomplete && !reads.incomplete && !n.FreshStatus().Abstaining:
		said = "that a client waits for a commitment, but none does"
	default:
		return
	}
	n.Cluster.AddMarked(checker.Evidence{}, checker.Liveness, "waiting-misreported", said, n.ID, fmt.Sprintf("n%d tells n%d %s", n.ID, m.To, said))
}

// judgeUntoldCommit is called after an event if a follower waits for a commitment that it was not told. A
// follower that lacks entries before the log gets a snapshot instead.
func (n *Server) judgeUntoldCommit(w *window, to uint64) {
	w.awaits = false
	conf := n.Host.Configuration()
	if st := n.FreshStatus(); conf.IsMember(to) && st.Role == raft.StateLeader && w.last+1 >= st.FirstIndex {
		n.Cluster.AddFinding(checker.Liveness, "commit-held-back", n.ID, fmt.Sprintf(
			"n%d leads term %d and has committed entry %d. A client waits at n%d, which was only told of entry %d", n.ID, st.Term, min(st.Commit, w.last), to, w.told))
	}
}
