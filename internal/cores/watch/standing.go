package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// This file judges what a follower does about a silent leader. It keeps its leader for an election
// timeout after the last message. After two of them at the latest, it stands for election.

// standing says what a server must know to stand for election.
type standing struct {
	// since is when its election timeout last began, by the clock of its machine.
	since int64
	conf  uint64 // index of its newest configuration
	term  uint64 // of that entry; 0 if the log does not have it
	known bool   // it has one
	// It votes in this configuration, or in the one before.
	votes, votedBefore bool
}

// timeoutBegins is called when the election timeout of a server may begin anew.
func (n *Server) timeoutBegins() { n.standing.since = max(n.standing.since, n.Host.LocalTime()) }

// membershipChanged is called when another configuration is in force at the server.
func (n *Server) membershipChanged(index uint64, conf *raft.ConfState) {
	s, votes := &n.standing, conf.IsVoter(n.ID)
	entry, _, _ := n.Host.Entry(index)
	if index != s.conf || entry.Term != s.term || !s.known {
		former, held, _ := n.Host.Entry(s.conf)
		wasCut := held && former.Term != s.term
		s.votedBefore = s.known && s.votes && !wasCut && n.nextChange(s.conf) == index
	}
	s.conf, s.term, s.known, s.votes = index, entry.Term, true, votes
	n.readRounds.begun = [maxReadRounds]uint64{} // other followers confirm the next ones
	for i := range n.followers {
		if !conf.IsMember(uint64(i + 1)) {
			n.followers[i].Away = true
		}
	}
}

// nextChange returns the index of the first change of the membership after an entry, 0 if there is none
// or if the log does not have all entries up to there.
func (n *Server) nextChange(after uint64) uint64 {
	for i := after + 1; ; i++ {
		if e, held, _ := n.Host.Entry(i); !held {
			return 0
		} else if e.Type == raft.EntryConfChange {
			return i
		}
	}
}

// judgeForgottenLeader is called when a follower no longer knows a leader, and its term is the same.
func (n *Server) judgeForgottenLeader() {
	if d, ok := n.silentFor(); ok && n.watcher.Config.OwnCore && d < n.watcher.Config.Raft.ElectionTimeout {
		n.watcher.AddFinding(checker.Liveness, "leader-forgotten", n.ID, fmt.Sprintf(
			"n%d knows no leader any more, although it has heard n%d, which leads term %d, %v ago; the election timeout is %v",
			n.ID, n.Status.Lead, n.Heard.Term, d, n.watcher.Config.Raft.ElectionTimeout))
	}
}

// judgeStanding checks a running server from time to time. It votes, or it voted before a change that is
// not committed yet. So it may be the only server that can be elected.
func (n *Server) judgeStanding() {
	w, s := n.watcher, &n.standing
	timeout := int64(w.Config.Raft.ElectionTimeout)
	if !w.Config.OwnCore || w.Config.Costs || w.HasBrokenClocks || n.Status.Role != raft.StateFollower || len(n.Writes) > 0 || !s.votes && !s.votedBefore ||
		n.Host.LocalTime()-max(n.Heard.At, s.since) <= 2*timeout+timeout/8 {
		return
	}
	st := n.FreshStatus()
	if st.Role != raft.StateFollower || st.Abstaining || st.Stalled || st.Replacing || st.ConfIndex != s.conf || !s.votes && st.ConfIndex <= st.Commit ||
		!n.RunsSince(w.Run.Now().Add(-w.Config.Raft.ElectionTimeout/4)) || n.SlowWrite > 0 && w.Run.Now() < n.SlowWrite.Add(n.Timeouts(3)) || n.ExcusesDelay() {
		return
	}
	w.AddFinding(checker.Liveness, "election-missing", n.ID, fmt.Sprintf(
		"n%d may be elected and has heard no leader of term %d for %v, but it does not stand for election; the election timeout is %v",
		n.ID, st.Term, w.Config.Raft.ElectionTimeout*2, w.Config.Raft.ElectionTimeout))
	s.since = n.Host.LocalTime()
}
