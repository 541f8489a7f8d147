package watch

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/kind"
	"raftsim/raft"
)

// This file judges elections at the moment of each decision: whether a server had a reason to stand
// for election, to grant a vote, and to stop leading. A wrong decision often does no harm, because
// an unlucky sequence of messages must follow. So the judge does not wait for that.

// leaderHeard is called when a message of a leader arrives. A server that knows a newer round of the
// same leader has got the message late, and may disregard it.
func (n *Server) leaderHeard(m *raft.Message) {
	h := &n.Heard
	if m.Term >= n.Followed.Term {
		n.Followed = facts.Followed{Term: m.Term, At: n.watcher.Run.Now()}
	}
	if m.Term < n.Status.Term || m.Term < h.Term || m.Term == h.Term && m.Round < h.Round || !n.Host.Running() {
		return
	}
	if m.Epoch <= n.JoinedAfter && n.JoinedAfter > 0 {
		return // the leader means the former member with this id
	}
	if m.Type == raft.MsgSnap && !n.watcher.Config.Abilities.LeaseReads {
		return // the core may get a snapshot only when all of its pieces have come, and only if it is new
	}
	*h = facts.Heard{Term: m.Term, Round: m.Round, At: n.Host.LocalTime()}
}

// silentFor returns how long the server has not heard the leader of its term. ok is false if it has
// heard none in this term.
func (n *Server) silentFor() (d time.Duration, ok bool) {
	return time.Duration(n.Host.LocalTime() - n.Heard.At), n.Heard.Term != 0 && n.Heard.Term == n.Status.Term
}

// judgeCandidacy is called when a follower begins to ask for votes or pre-votes. It needs a reason:
// no message of its leader for an election timeout, or a message that asks for the election.
func (n *Server) judgeCandidacy() {
	if d, ok := n.silentFor(); ok && d < n.watcher.Config.Raft.ElectionTimeout {
		n.watcher.AddFinding(checker.Liveness, "election-without-need", n.ID, fmt.Sprintf(
			"n%d stands for election although it has heard the leader of term %d %v ago; the election timeout is %v",
			n.ID, n.Heard.Term, d, n.watcher.Config.Raft.ElectionTimeout))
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
	st := &n.Status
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
	c := &n.watcher.Config
	if m.Transfer || m.Term <= st.Term || c.Raft.DisableCheckQuorum || !c.Abilities.LeaseReads {
		return
	}
	// The core dates messages up to 1/32 of an election timeout before they leave.
	if n.Leads(st.Term) && c.OwnCore && n.contactWithin(int64(c.Raft.ElectionTimeout)*15/16) {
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
		n.watcher.AddAgainst(checker.Evidence{Kind: kind.Appended + " " + kind.Stored + " " + kind.Installed, Node: n.ID, Index: r.own.Index},
			checker.LeaderCompleteness, "vote-for-older-log", n.ID, fmt.Sprintf(
				"term %d: n%d grants n%d %s, whose log ends with entry %d/t%d; its own log ends with %d/t%d",
				m.Term, n.ID, m.To, what, r.request.Index, r.request.Term, r.own.Index, r.own.Term))
	case r.leads:
		n.watcher.AddFinding(checker.Liveness, "vote-against-leader", n.ID, fmt.Sprintf(
			"term %d: n%d grants n%d %s although it leads term %d itself", m.Term, n.ID, m.To, what, n.Status.Term))
	default:
		n.watcher.AddFinding(checker.Liveness, "vote-against-leader", n.ID, fmt.Sprintf(
			"term %d: n%d grants n%d %s although it has heard the leader of term %d %v before; the election timeout is %v",
			m.Term, n.ID, m.To, what, n.Heard.Term, r.silent, n.watcher.Config.Raft.ElectionTimeout))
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

// judgeStepDown is called when a leader stops leading and its term does not change. It needs a
// reason: no contact with a majority, a disk that does not work, or its removal.
func (n *Server) judgeStepDown() {
	w := n.watcher
	if w.Config.NoRequests || w.HasBrokenClocks || w.Config.Costs || w.Config.Raft.DisableCheckQuorum || !w.timeoutOutlastsHeartbeats() {
		return
	}
	if since := n.ReachesQuorumSince(); w.Run.Now() > since.Add(n.Timeouts(facts.LeadingTimeouts)) {
		w.AddFinding(checker.Liveness, "stepped-down-without-need", n.ID, fmt.Sprintf(
			"n%d stops leading term %d and knows no later term, although it has reached a working majority since %v", n.ID, n.Status.Term, since))
	}
}

// timeoutOutlastsHeartbeats reports whether the answers to two heartbeats in a row are always less than
// an election timeout apart.
func (w *Watcher) timeoutOutlastsHeartbeats() bool {
	return w.Config.Raft.ElectionTimeout > 2*w.Config.Raft.HeartbeatInterval
}
