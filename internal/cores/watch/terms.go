package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// judgeTerm is called when a server has handled a message. If the message has a later term, the
// server must have entered that term (paper §5.1). There are two exceptions. A server that hears its
// leader disregards requests for votes (thesis §4.2.3). The term of a pre-vote has not begun on any
// server.
func (n *Server) judgeTerm(m *raft.Message) {
	if m.Term <= n.status.Term || !n.host.Running() {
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
		if n.joinedAfter > 0 && m.Epoch <= n.joinedAfter {
			return // the leader means the former member with this id
		}
	}
	if term := n.host.Status().Term; term < m.Term {
		why := ""
		answer := m.Type == raft.MsgAppResp || m.Type == raft.MsgHeartbeatResp || m.Type == raft.MsgVoteResp ||
			m.Type == raft.MsgPreVoteResp || m.Type == raft.MsgReadIndexResp
		if conf := n.host.Configuration(); answer && !conf.IsMember(m.From) {
			if !n.watcher.config.Abilities.Strict {
				return
			}
			why = "; that was an answer of a server outside its configuration"
		}
		n.watcher.addFinding(checker.Liveness, "later-term-ignored", n.id, fmt.Sprintf(
			"n%d stays in term %d although n%d has told it of term %d%s", n.id, term, m.From, m.Term, why))
	}
}

// judgeStall checks from time to time that a server whose disk completes no write does not lead. Such
// a leader serves no client, and its heartbeats keep the others from an election. Package raft
// promises to step down. Other cores may go on.
func (n *Server) judgeStall() {
	w, now := n.watcher, n.watcher.run.Now()
	if !n.leads(n.status.Term) || len(n.writes) == 0 || !w.config.OwnCore || n.host.Paused() || w.clocksBroken || w.config.Costs {
		return
	}
	since := max(n.writes[0].at, n.syncedAt, n.resumedAt)
	if now > since.Add(n.timeouts(leadingTimeouts)) {
		w.addFinding(checker.Liveness, "leads-without-disk", n.id, fmt.Sprintf(
			"n%d leads term %d although its disk has completed no write since %v", n.id, n.status.Term, since))
		n.syncedAt = now // report it once in a while
	}
}
