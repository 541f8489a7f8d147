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
	if n.watcher.Config.NoReactions {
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
		n.Pieces++
	case raft.MsgTimeoutNow:
		// Its leader asks for an election. If the server disregards that, it still waits for its timeout.
		n.timeoutBegins()
		n.Heard.At = n.Host.LocalTime() - int64(n.watcher.Config.Raft.ElectionTimeout)
	case raft.MsgVote, raft.MsgPreVote:
		n.voteRequested(m)
	case raft.MsgAppResp, raft.MsgHeartbeatResp, raft.MsgSnapResp:
		n.followerAnswered(m)
	}
}

func (n *Server) messageSent(m *raft.Message) {
	w := n.watcher
	if !w.Config.NoReactions {
		n.judgeReaction(m)
	}
	if !w.Config.NoPromises {
		n.judgePromises(m)
	}
	if w.Config.NoRequests {
		return
	}
	switch {
	case m.Type == raft.MsgReadIndexResp:
		n.readSettled(m.To, m.Context)
	case m.Type == raft.MsgApp, m.Type == raft.MsgHeartbeat, m.Type == raft.MsgSnap:
		n.announcedAt = n.Host.LocalTime()
		if m.Type == raft.MsgHeartbeat {
			n.judgeHeartbeat(m)
		}
		if len(m.Entries) > 0 && !w.Config.NoSituations {
			w.situations.CountAppend(&n.Node, m)
		}
	case w.Config.NoSituations:
	case m.Reject && (m.Type == raft.MsgVoteResp || m.Type == raft.MsgPreVoteResp):
		w.situations.VoteRefused(&n.Node, m)
	case (m.Type == raft.MsgVote || m.Type == raft.MsgPreVote) && !w.Run.Voters().Has(n.Proc):
		w.CountSituation(&n.Node, counters.SituationRemovedStands)
	}
	w.Tally.Messages[m.Type]++
	if m.Type != raft.MsgSnap && m.Type != raft.MsgSnapResp {
		n.sent.messages++
	} else if m.Type == raft.MsgSnap {
		n.beliefs.ChunkSent()
	}
	if w.Story != nil {
		w.Story.MessageSent(&n.Told, m)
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
	j := &n.watcher.Checker
	switch {
	case m.Type == raft.MsgApp, m.Type == raft.MsgHeartbeat, m.Type == raft.MsgSnap:
		// A leader has voted for itself. A request for votes does not prove this: only a vote that
		// the candidate counts does.
		j.Promised(n.ID, m.Term, n.ID)
	case m.Type == raft.MsgVoteResp && !m.Reject:
		j.Promised(n.ID, m.Term, m.To)
	case m.Type == raft.MsgAppResp && !m.Reject:
		j.Promised(n.ID, m.Term, 0)
		j.AckedIn(n.ID, m.Term, m.Index)
	}
}

func (n *Server) requestForwarded(to uint64, r *client.Request) {
	w := n.watcher
	w.Tally.Forwards++
	if again := n.countReforwarded(); !again {
		w.CountSituation(&n.Node, counters.SituationForwarded)
	}
	w.Story.RequestForwarded(&n.Told, to, r)
	if !w.Config.NoDuties {
		n.judgeForward(to, r)
		n.judgeForwardedAgain(r)
	}
}

func (n *Server) replySent(r *client.Reply) {
	w := n.watcher
	w.Story.ReplySent(&n.Told, r)
	n.upkeep.replyCounted(r)
	if !w.Config.NoDuties {
		n.judgeReplyRoute(r)
		n.judgeUnkept(r)
	}
	read, found := n.finishRead(r)
	switch r.Status {
	case client.ReplyOK:
		switch {
		case found:
			w.Tally.Reads++
			n.progress.ReadAnswered()
			if read.lease && w.leasesVoid {
				read.floor = 0
			}
			w.Checker.ReadAnswered(n.ID, r.Index, read.floor)
		case r.Session != 0:
		default:
			switch w.Config.Session.Asked(r.Client, workload.Operation(r.Seq)) {
			case client.ReadLog:
				w.Checker.AcknowledgedOperation(n.ID, r.Client, workload.Operation(r.Seq))
				w.situations.CommandAnswered(&n.Node)
			case client.ReadStale:
				w.situations.AddAnswer(&w.Tally.Stale, r.Index)
			case client.ReadSequential:
				w.situations.AddAnswer(&w.Tally.Sequential, r.Index)
			}
		}
	case client.ReplyRedirect:
		w.Tally.Redirects++
		if n.requestHops > 0 {
			w.Tally.Routing.ForwardRedirects++
		} else {
			w.Tally.Routing.FollowerRedirects++
		}
	case client.ReplyExpired:
		w.Tally.Expired++
	case client.ReplyDropped:
		w.Tally.Dropped++
	}
}

// countReforwarded counts a request that waited for a leader and is forwarded now. It reports
// whether it was one.
func (n *Server) countReforwarded() bool {
	if n.watcher.Config.Server.Reforward == 0 {
		return false
	}
	now := n.Host.Counters().Reforwarded
	again := now > n.counted.Reforwarded
	if n.counted.Reforwarded = now; again {
		n.watcher.Tally.Routing.Reforwarded++
		n.watcher.CountSituation(&n.Node, counters.SituationReforwarded)
	}
	return again
}

// countHeld counts a request that waits because the server knows no leader.
func (n *Server) countHeld() {
	if n.watcher.Config.Server.Reforward == 0 || !n.Host.Up() {
		return
	}
	if now := n.Host.Counters().Held; now > n.counted.Held {
		n.counted.Held = now
		n.watcher.Tally.Routing.Held++
		n.watcher.CountSituation(&n.Node, counters.SituationHeldForLeader)
	}
}
