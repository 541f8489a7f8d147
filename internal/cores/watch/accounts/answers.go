package accounts

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// This file judges whether a server answers other servers (paper Figure 2). An answer may wait for the
// disk, and one answer may stand for several messages. So it is missing when no write is under way.
//
// A core with Abilities.Strict owes answers to the appends and heartbeats of its leader, and has an election timeout for
// them. Package raft answers at once. It also answers parts of snapshots, requests for votes, questions
// for a read index that it cannot take, and requests of earlier terms.

// owedAnswers is the account of answers to other servers.
type owedAnswers struct {
	list     []owedAnswer // one for each sender and type
	current  owedAnswer   // to the message that the server handles; to is 0 if no answer is owed
	leaderAt int64        // when a leader was last heard or the process started, by the clock of the machine
	durable  uint64       // a term in which it has answered a leader, so that the term is on its disk
	atOnce   bool         // the last heartbeat had this term
	piled    int          // messages since the list was last empty
}

// owedAnswer is the answer to a message. It must cover this round or this entry, unless it is a refusal or
// has a later term.
type owedAnswer struct {
	to                 uint64
	asked              raft.MessageType
	term, round, index uint64
	since              int64 // by the clock of the machine
}

// maxPiled is the number of answers that a server is sure to keep while its disk hangs.
const maxPiled = 1 << 11

// isMetBy reports whether m is this answer. Other cores need not repeat rounds and indexes.
func (o *owedAnswer) isMetBy(m *raft.Message, ownCore bool) bool {
	if m.To != o.to {
		return false
	}
	if !ownCore {
		return m.Type == raft.MsgAppResp || m.Type == raft.MsgHeartbeatResp && o.asked == raft.MsgHeartbeat
	}
	covers := m.Term > o.term || m.Term == o.term && (m.Reject || m.Round >= o.round && m.Index >= o.index)
	switch o.asked {
	case raft.MsgApp:
		return m.Type == raft.MsgAppResp && covers
	case raft.MsgHeartbeat:
		return m.Type == raft.MsgHeartbeatResp && covers
	case raft.MsgSnap:
		return m.Type == raft.MsgSnapResp || m.Type == raft.MsgAppResp
	case raft.MsgVote:
		return m.Type == raft.MsgVoteResp
	case raft.MsgPreVote:
		return m.Type == raft.MsgPreVoteResp
	}
	return m.Type == raft.MsgReadIndexResp
}

// answerAsked is called before the server handles a message.
func (n *Server) answerAsked(m *raft.Message) {
	l := &n.accounts.answers
	l.current = owedAnswer{}
	switch m.Type {
	case raft.MsgApp, raft.MsgHeartbeat, raft.MsgSnap:
		l.leaderAt = n.Host.LocalTime()
		if m.Quiet || n.JoinedAfter > 0 && m.Epoch <= n.JoinedAfter {
			return // it needs no answer, or means the former member with this id
		}
	case raft.MsgVote, raft.MsgPreVote, raft.MsgReadIndex:
	default:
		return
	}
	l.current = owedAnswer{to: m.From, asked: m.Type, term: m.Term, since: l.leaderAt}
	if m.Type == raft.MsgApp {
		l.current.index = m.Index + uint64(len(m.Entries))
	} else if m.Type == raft.MsgHeartbeat {
		l.current.round, l.atOnce = m.Round, l.durable == m.Term
	}
}

// answerSent is called when the server sends an answer.
func (n *Server) answerSent(m *raft.Message) {
	a := &n.accounts
	l := &a.answers
	if m.Type == raft.MsgAppResp || m.Type == raft.MsgHeartbeatResp {
		l.durable = m.Term
	}
	if l.current.isMetBy(m, a.ownCore) {
		l.current.to = 0
		if a.ownCore && m.Type == raft.MsgHeartbeatResp && !m.Reject && l.atOnce {
			n.judgePatience(m)
		}
	}
	for i := len(l.list) - 1; i >= 0; i-- {
		if l.list[i].isMetBy(m, a.ownCore) {
			l.list = append(l.list[:i], l.list[i+1:]...)
		}
	}
}

// MessageHandled is called when the server has handled a message.
func (n *Server) MessageHandled(m *raft.Message) {
	a := &n.accounts
	l := &a.answers
	o := l.current
	l.current.to = 0
	if o.to == 0 || !n.Host.Running() {
		return
	}
	st := n.FreshStatus()
	if !n.Cluster.Config.Abilities.Strict || !n.owesAnswer(m, st) {
		return
	}
	if a.ownCore && m.Type == raft.MsgHeartbeat && l.durable == st.Term && !a.installing && !st.Replacing {
		n.answerMissing(&o, "its term is on its disk") // otherwise reads would take as long as writes
		return
	}
	if len(l.list) == 0 {
		l.piled = 0
	}
	l.piled++
	for i := range l.list {
		if old := &l.list[i]; old.to == o.to && old.asked == o.asked {
			if old.term < o.term {
				*old = o
			} else if old.term == o.term {
				old.round, old.index = max(old.round, o.round), max(old.index, o.index)
			}
			return
		}
	}
	l.list = append(l.list, o)
}

// owesAnswer reports whether a server that has this status after a message must answer it.
func (n *Server) owesAnswer(m *raft.Message, st *raft.Status) bool {
	a := &n.accounts
	follows := st.Term == m.Term && st.Lead == m.From
	switch {
	case follows && m.Type == raft.MsgApp:
		asks := len(m.Entries) == 0 && !(a.ownCore && n.others.IsReordered(m.Term))
		return asks || m.Index <= st.LastIndex // it may keep an append that came too early
	case follows && m.Type == raft.MsgHeartbeat:
		return true
	case !a.ownCore:
		return false
	case m.Term < st.Term:
		return true
	case m.Type == raft.MsgReadIndex:
		return st.Role != raft.StateLeader
	case m.Type == raft.MsgVote || m.Type == raft.MsgPreVote:
		// It ignores later terms while a leader may be alive (thesis §4.2.3). A server that joins has no term.
		return m.Term == st.Term || st.Term > 0 && st.Role != raft.StateLeader && n.Host.LocalTime()-a.answers.leaderAt >= int64(n.Timeouts(1))
	}
	return follows
}

// judgeAnswers checks a server that owes answers and has no write under way.
func (n *Server) judgeAnswers() {
	a := &n.accounts
	l, st := &a.answers, n.FreshStatus()
	if a.installing || st.Replacing {
		return
	}
	switch o := &l.list[0]; {
	case l.piled > maxPiled:
	case a.ownCore:
		n.answerMissing(o, "no write is under way")
	case o.term != st.Term:
	case n.Cluster.Run.Now() > n.SyncedAt.Add(n.Timeouts(1)) && n.IsLate(o.since+int64(n.Timeouts(1))):
		n.answerMissing(o, "no write has been under way for an election timeout")
	default:
		return
	}
	l.list = l.list[:0]
}

func (n *Server) answerMissing(o *owedAnswer, why string) {
	n.Cluster.AddMarked(checker.Evidence{}, checker.Liveness, "message-without-answer", o.asked.String(), n.ID, fmt.Sprintf(
		"n%d has got a message (%v) of n%d in term %d and does not answer it, although %s", n.ID, o.asked, o.to, o.term, why))
}
