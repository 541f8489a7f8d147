package accounts

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// This file judges the promise of raft.Raft.ReadIndex: each question gets an answer, which may be a
// refusal. The core answers at once when the leader's answer arrives, and when its term or its leader
// changes. A follower refuses after an election timeout. watch/owed.go has the deadline of a leader.

// question is a question for a read index that the core has taken from its host.
type question struct {
	context    uint64
	term, lead uint64 // of the core at that time
	at         int64  // by the clock of the machine
	name       uint64 // in the message to the leader
	sent       bool
	answered   bool   // the answer of the leader has arrived
	confirmed  bool   // that answer is not a refusal
	index      uint64 // in that answer
}

func (n *Server) questionTaken(context uint64) {
	if a := &n.accounts; len(a.questions) < maxAccounted {
		st := n.FreshStatus()
		a.questions = append(a.questions, question{context: context, term: st.Term, lead: st.Lead, at: n.Host.LocalTime()})
	}
}

// questionSent is called when the core passes its newest question on to the leader.
func (n *Server) questionSent(m *raft.Message) {
	if all := n.accounts.questions; len(all) > 0 && !all[len(all)-1].sent {
		all[len(all)-1].name, all[len(all)-1].sent = m.Context, true
	}
}

// indexArrived is called before the core handles the answer of a leader.
func (n *Server) indexArrived(m *raft.Message) {
	for i := range n.accounts.questions {
		if q := &n.accounts.questions[i]; q.sent && q.name == m.Context && q.term == m.Term {
			q.answered, q.confirmed, q.index = true, !m.Reject, m.Index
		}
	}
}

func (n *Server) questionsAnswered(answers []raft.ReadState) {
	a := &n.accounts
	for _, answer := range answers {
		for i := range a.questions {
			if a.questions[i].context == answer.Context {
				n.judgeForwardedAnswer(&a.questions[i], answer)
				a.questions = append(a.questions[:i], a.questions[i+1:]...)
				break
			}
		}
	}
}

// judgeForwardedAnswer checks that a follower of package raft gives its host only the index that the leader has sent for this question.
func (n *Server) judgeForwardedAnswer(q *question, answer raft.ReadState) {
	if !n.accounts.ownCore || answer.Refused || q.lead == n.ID {
		return
	}
	if !q.confirmed || answer.Index < q.index {
		n.Violated(checker.Linearizability, "read-not-confirmed", "answers a read from entry %d on, although its leader n%d has not confirmed that for this read", answer.Index, q.lead)
	}
}

// judgeQuestions checks the questions that are open after an event, also those of other servers.
func (n *Server) judgeQuestions() {
	a, st := &n.accounts, &n.Status
	if led := a.tenure.term; led != 0 && !n.Leads(led) {
		a.tenure = tenure{}
		if asker, isOwed := n.others.OwedRead(led); isOwed {
			n.indexMissing(asker, "it has stepped down")
		}
	}
	for i := range a.questions {
		q, why := &a.questions[i], ""
		switch {
		case q.answered:
			why = "the answer of the leader has arrived"
		case q.term != st.Term || q.lead != st.Lead:
			if now := n.FreshStatus(); q.term != now.Term || q.lead != now.Lead {
				why = "its term or its leader has changed"
			}
		case q.lead == n.ID:
		case !q.sent:
			why = "it has not asked the leader"
		case i == 0 && n.IsLate(q.at+int64(n.Timeouts(1))):
			why = "an election timeout has passed"
		}
		if why != "" {
			n.indexMissing(n.ID, why)
			a.questions = a.questions[:0]
			return
		}
	}
}

func (n *Server) indexMissing(asker uint64, why string) {
	n.Cluster.AddMarked(checker.Evidence{}, checker.Liveness, "read-left-open", why, n.ID, fmt.Sprintf(
		"n%d has taken a read of n%d, and neither answers nor refuses it, although %s", n.ID, asker, why))
}
