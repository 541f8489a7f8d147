package watch

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/raft"
)

// This file judges elections at the moment of each decision: whether a server had a reason to stand
// for election, to grant a vote, and to stop leading. A wrong decision often does no harm, because
// an unlucky sequence of messages must follow. So the judge does not wait for that.

// heard is the newest message of a leader that a server has got.
type heard struct {
	term, round uint64
	at          int64 // by the clock of its machine
}

// leaderHeard is called when a message of a leader arrives. A server that knows a newer round of the
// same leader has got the message late, and may disregard it.
func (n *Server) leaderHeard(m *raft.Message) {
	h := &n.heard
	if m.Term >= n.followed.term {
		n.followed = followed{m.Term, n.watcher.run.Now()}
	}
	if m.Term < n.status.Term || m.Term < h.term || m.Term == h.term && m.Round < h.round || !n.host.Running() {
		return
	}
	if m.Epoch <= n.joinedAfter && n.joinedAfter > 0 {
		return // the leader means the former member with this id
	}
	if m.Type == raft.MsgSnap && !n.watcher.config.Abilities.LeaseReads {
		return // the core may get a snapshot only when all of its pieces have come, and only if it is new
	}
	*h = heard{m.Term, m.Round, n.host.LocalTime()}
}

// silentFor returns how long the server has not heard the leader of its term. ok is false if it has
// heard none in this term.
func (n *Server) silentFor() (d time.Duration, ok bool) {
	return time.Duration(n.host.LocalTime() - n.heard.at), n.heard.term != 0 && n.heard.term == n.status.Term
}

// judgeCandidacy is called when a follower begins to ask for votes or pre-votes. It needs a reason:
// no message of its leader for an election timeout, or a message that asks for the election.
func (n *Server) judgeCandidacy() {
	if d, ok := n.silentFor(); ok && d < n.watcher.config.Raft.ElectionTimeout {
		n.watcher.addFinding(checker.Liveness, "election-without-need", n.id, fmt.Sprintf(
			"n%d stands for election although it has heard the leader of term %d %v ago; the election timeout is %v",
			n.id, n.heard.term, d, n.watcher.config.Raft.ElectionTimeout))
	}
}

// refusal is a request for a vote that the server must refuse.
type refusal struct {
	from, term uint64
	kind       raft.MessageType
	olderLog   bool // otherwise the server leads, or hears its leader
	leads      bool
	silent     time.Duration
	request    raft.EntryID // the last entry of the candidate
	own        raft.EntryID
}

// voteRequested is called when a request for a vote or pre-vote arrives, before the server handles
// it. It finds out whether the server must refuse.
func (n *Server) voteRequested(m *raft.Message) {
	n.refusal = refusal{}
	st := &n.status
	if m.Term < st.Term || m.Type == raft.MsgVote && m.Term == st.Term && m.From == st.Vote {
		return // a vote that it gave before may leave only now, or again
	}
	last := raft.EntryID{Index: m.Index, Term: m.LogTerm}
	r := refusal{from: m.From, term: m.Term, kind: m.Type, request: last, own: raft.EntryID{Index: st.LastIndex, Term: st.LastTerm}}
	if last.Term < r.own.Term || last.Term == r.own.Term && last.Index < r.own.Index {
		r.olderLog = true
		n.refusal = r
		return
	}
	c := &n.watcher.config
	if m.Transfer || m.Term <= st.Term || c.Raft.DisableCheckQuorum || !c.Abilities.LeaseReads {
		return
	}
	// The core dates messages up to 1/32 of an election timeout before they leave.
	if n.leads(st.Term) && c.OwnCore && n.contactWithin(int64(c.Raft.ElectionTimeout)*15/16) {
		r.leads = true
		n.refusal = r
	} else if d, ok := n.silentFor(); ok && d < c.Raft.ElectionTimeout {
		r.silent = d
		n.refusal = r
	}
}

// judgeVote is called when a server sends a vote or pre-vote.
func (n *Server) judgeVote(m *raft.Message) {
	r := &n.refusal
	if r.from != m.To || r.term != m.Term || (r.kind == raft.MsgVote) != (m.Type == raft.MsgVoteResp) {
		return
	}
	what := "a vote"
	if m.Type == raft.MsgPreVoteResp {
		what = "a pre-vote"
	}
	switch {
	case r.olderLog:
		n.watcher.addAgainst(checker.Evidence{Kind: kind.Appended + " " + kind.Stored + " " + kind.Installed, Node: n.id, Index: r.own.Index},
			checker.LeaderCompleteness, "vote-for-older-log", n.id, fmt.Sprintf(
				"term %d: n%d grants n%d %s, whose log ends with entry %d/t%d; its own log ends with %d/t%d",
				m.Term, n.id, m.To, what, r.request.Index, r.request.Term, r.own.Index, r.own.Term))
	case r.leads:
		n.watcher.addFinding(checker.Liveness, "vote-against-leader", n.id, fmt.Sprintf(
			"term %d: n%d grants n%d %s although it leads term %d itself", m.Term, n.id, m.To, what, n.status.Term))
	default:
		n.watcher.addFinding(checker.Liveness, "vote-against-leader", n.id, fmt.Sprintf(
			"term %d: n%d grants n%d %s although it has heard the leader of term %d %v before; the election timeout is %v",
			m.Term, n.id, m.To, what, n.heard.term, r.silent, n.watcher.config.Raft.ElectionTimeout))
	}
	n.refusal = refusal{}
}

// messageOver is called when the server has handled a message. The answer to a request for a
// pre-vote may leave later, and by then the answer to an earlier request may leave as well.
func (n *Server) messageOver(m *raft.Message) {
	if n.refusal.kind == raft.MsgPreVote {
		n.refusal = refusal{}
	}
	if m.Type == raft.MsgApp {
		n.appendHandled(m)
	}
	n.judgeDuty(m)
}

// leadingTimeouts is the number of election timeouts for which a leader must have reached a working
// majority. It covers raft.StalledTimeouts.
const leadingTimeouts = raft.StalledTimeouts + 2

// judgeStepDown is called when a leader stops leading and its term does not change. It needs a
// reason: no contact with a majority, a disk that does not work, or its removal.
func (n *Server) judgeStepDown() {
	w := n.watcher
	if w.config.NoRequests || w.clocksBroken || w.config.Costs || w.config.Raft.DisableCheckQuorum || !w.timeoutOutlastsHeartbeats() {
		return
	}
	if since := n.reachesQuorumSince(); w.run.Now() > since.Add(n.timeouts(leadingTimeouts)) {
		w.addFinding(checker.Liveness, "stepped-down-without-need", n.id, fmt.Sprintf(
			"n%d stops leading term %d and knows no later term, although it has reached a working majority since %v", n.id, n.status.Term, since))
	}
}

// timeoutOutlastsHeartbeats reports whether the answers to two heartbeats in a row are always less than
// an election timeout apart.
func (w *Watcher) timeoutOutlastsHeartbeats() bool {
	return w.config.Raft.ElectionTimeout > 2*w.config.Raft.HeartbeatInterval
}
