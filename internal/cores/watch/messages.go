package watch

import (
	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
)

// This file handles the messages that a server gets from other servers, and the messages, requests
// and replies that it sends.

func (n *Server) messageArrived(m *raft.Message) {
	if n.watcher.config.NoReactions {
		return
	}
	switch m.Type {
	case raft.MsgApp:
		n.leaderHeard(m)
		n.appendArrived(m)
	case raft.MsgHeartbeat:
		n.leaderHeard(m)
	case raft.MsgSnap:
		n.leaderHeard(m)
		n.pieces++
	case raft.MsgTimeoutNow:
		// Its leader asks for an election. If the server disregards that, it still waits for its timeout.
		n.timeoutBegins()
		n.heard.at = n.host.LocalTime() - int64(n.watcher.config.Raft.ElectionTimeout)
	case raft.MsgVote, raft.MsgPreVote:
		n.voteRequested(m)
	case raft.MsgAppResp, raft.MsgHeartbeatResp, raft.MsgSnapResp:
		n.followerAnswered(m)
	}
}

func (n *Server) messageSent(m *raft.Message) {
	w := n.watcher
	if !w.config.NoReactions {
		n.judgeReaction(m)
	}
	if !w.config.NoPromises {
		n.judgePromises(m)
	}
	if w.config.NoRequests {
		return
	}
	switch {
	case m.Type == raft.MsgReadIndexResp:
		n.readSettled(m.To, m.Context)
	case m.Type == raft.MsgApp, m.Type == raft.MsgHeartbeat, m.Type == raft.MsgSnap:
		n.announcedAt = n.host.LocalTime()
		if m.Type == raft.MsgHeartbeat {
			n.judgeHeartbeat(m)
		}
		if len(m.Entries) > 0 && !w.config.NoSituations {
			n.countAppend(m)
		}
	case w.config.NoSituations:
	case m.Reject && (m.Type == raft.MsgVoteResp || m.Type == raft.MsgPreVoteResp):
		w.voteRefused(n, m)
	case (m.Type == raft.MsgVote || m.Type == raft.MsgPreVote) && !w.run.Voters().Has(n.proc):
		w.countSituation(n, counters.SituationRemovedStands)
	}
	w.counts.Messages[m.Type]++
	if m.Type != raft.MsgSnap && m.Type != raft.MsgSnapResp {
		n.sent.messages++
	} else if m.Type == raft.MsgSnap {
		n.beliefs.seen.chunks++
	}
	if w.story != nil {
		w.story.MessageSent(&n.told, m)
	}
}

// judgeReaction compares a message with those that the server has got.
func (n *Server) judgeReaction(m *raft.Message) {
	switch m.Type {
	case raft.MsgTimeoutNow:
		n.electionAsked(m)
	case raft.MsgReadIndexResp:
		if !m.Reject {
			n.judgeForwardedRead(m)
		}
	case raft.MsgVoteResp, raft.MsgPreVoteResp:
		if !m.Reject {
			n.judgeVote(m)
			n.timeoutBegins()
		}
	case raft.MsgHeartbeat:
		n.roundSent(m)
		n.heartbeatSent(m)
		n.judgeReadRound(m)
	case raft.MsgApp, raft.MsgSnap:
		n.roundSent(m)
		n.judgeReplication(m)
	}
}

// judgePromises reports what a message promises. The disk of its sender must hold that.
func (n *Server) judgePromises(m *raft.Message) {
	j := &n.watcher.judges
	switch {
	case m.Type == raft.MsgApp, m.Type == raft.MsgHeartbeat, m.Type == raft.MsgSnap:
		// A leader has voted for itself. A request for votes does not prove this: only a vote that
		// the candidate counts does.
		j.Promised(n.id, m.Term, n.id)
	case m.Type == raft.MsgVoteResp && !m.Reject:
		j.Promised(n.id, m.Term, m.To)
	case m.Type == raft.MsgAppResp && !m.Reject:
		j.Promised(n.id, m.Term, 0)
		j.AckedIn(n.id, m.Term, m.Index)
	}
}

func (n *Server) requestForwarded(to uint64, r *client.Request) {
	w := n.watcher
	w.counts.Forwards++
	if again := n.countReforwarded(); !again {
		w.countSituation(n, counters.SituationForwarded)
	}
	w.story.RequestForwarded(&n.told, to, r)
	if !w.config.NoDuties {
		n.judgeForward(to, r)
		n.judgeForwardedAgain(r)
	}
}

func (n *Server) replySent(r *client.Reply) {
	w := n.watcher
	w.story.ReplySent(&n.told, r)
	n.upkeep.replyCounted(r)
	if !w.config.NoDuties {
		n.judgeReplyRoute(r)
		n.judgeUnkept(r)
	}
	read, found := n.finishRead(r)
	switch r.Status {
	case client.ReplyOK:
		switch {
		case found:
			w.counts.Reads++
			n.followerRead.answered = w.run.Now()
			n.finalRead.answered = n.finalRead.answered || n.finalRead.asked > 0
			if read.lease && w.leasesVoid {
				read.floor = 0
			}
			w.judges.ReadAnswered(n.id, r.Index, read.floor)
		case r.Session != 0:
		default:
			switch w.session.Asked(r.Client, workload.Operation(r.Seq)) {
			case client.ReadLog:
				w.judges.AcknowledgedOperation(n.id, r.Client, workload.Operation(r.Seq))
				w.commandAnswered(n)
			case client.ReadStale:
				w.addAnswer(&w.counts.Stale, r.Index)
			case client.ReadSequential:
				w.addAnswer(&w.counts.Sequential, r.Index)
			}
		}
	case client.ReplyRedirect:
		w.counts.Redirects++
		if n.requestHops > 0 {
			w.counts.Routing.ForwardRedirects++
		} else {
			w.counts.Routing.FollowerRedirects++
		}
	case client.ReplyExpired:
		w.counts.Expired++
	case client.ReplyDropped:
		w.counts.Dropped++
	}
}

// countReforwarded counts a request that waited for a leader and is forwarded now. It reports
// whether it was one.
func (n *Server) countReforwarded() bool {
	if n.watcher.config.Server.Reforward == 0 {
		return false
	}
	now := n.host.Counters().Reforwarded
	again := now > n.counted.Reforwarded
	if n.counted.Reforwarded = now; again {
		n.watcher.counts.Routing.Reforwarded++
		n.watcher.countSituation(n, counters.SituationReforwarded)
	}
	return again
}

// countHeld counts a request that waits because the server knows no leader.
func (n *Server) countHeld() {
	if n.watcher.config.Server.Reforward == 0 || !n.host.Up() {
		return
	}
	if now := n.host.Counters().Held; now > n.counted.Held {
		n.counted.Held = now
		n.watcher.counts.Routing.Held++
		n.watcher.countSituation(n, counters.SituationHeldForLeader)
	}
}
