package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
)

// judgeTerm is called when a server has handled a message. If the message has a later term, the
// server must have entered that term (paper §5.1). There are two exceptions. A server that hears its
// leader disregards requests for votes (thesis §4.2.3). The term of a pre-vote has not begun on any
// server.
func (n *Server) judgeTerm(m *raft.Message) {
	if m.Term <= n.Status.Term || !n.Host.Running() {
		return
	}
	switch m.Type {
	case raft.MsgVote, raft.MsgPreVote:
		return
	case raft.MsgPreVoteResp:
		if !m.Reject {
			return
		}
	case raft.MsgApp, raft.MsgHeartbeat, raft.MsgSnap, raft.MsgTimeoutNow:
		if n.JoinedAfter > 0 && m.Epoch <= n.JoinedAfter {
			return // the leader means the former member with this id
		}
	}
	if term := n.Host.Status().Term; term < m.Term {
		why := ""
		answer := m.Type == raft.MsgAppResp || m.Type == raft.MsgHeartbeatResp || m.Type == raft.MsgVoteResp ||
			m.Type == raft.MsgPreVoteResp || m.Type == raft.MsgReadIndexResp
		if conf := n.Host.Configuration(); answer && !conf.IsMember(m.From) {
			if !n.watcher.Config.Abilities.Strict {
				return
			}
			why = "; that was an answer of a server outside its configuration"
		}
		n.watcher.AddFinding(checker.Liveness, "later-term-ignored", n.ID, fmt.Sprintf(
			"n%d stays in term %d although n%d has told it of term %d%s", n.ID, term, m.From, m.Term, why))
	}
}

// judgeStall checks from time to time that a server whose disk completes no write does not lead. Such
// a leader serves no client, and its heartbeats keep the others from an election. Package raft
// promises to step down. Other cores may go on.
func (n *Server) judgeStall() {
	w, now := n.watcher, n.watcher.Run.Now()
	if !n.Leads(n.Status.Term) || len(n.Writes) == 0 || !w.Config.OwnCore || n.Host.Paused() || w.HasBrokenClocks || w.Config.Costs {
		return
	}
	since := max(n.Writes[0].At, n.SyncedAt, n.ResumedAt)
	if now > since.Add(n.Timeouts(facts.LeadingTimeouts)) {
		w.AddFinding(checker.Liveness, "leads-without-disk", n.ID, fmt.Sprintf(
			"n%d leads term %d although its disk has completed no write since %v", n.ID, n.Status.Term, since))
		n.SyncedAt = now // report it once in a while
	}
}
