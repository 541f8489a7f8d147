package accounts

import (
	"fmt"
	"slices"

	"raftsim/raft"
	"raftsim/raft/client"
)

// This file judges the replies to reads that bypass the log. A server replies in the event in which it
// knows the index of a read and has applied that entry, or in which its core refuses the last question.

// waitingReads is the account of reads.
type waitingReads struct {
	list       []waitingRead
	incomplete bool   // the list has dropped a read that may have a place
	highest    uint64 // of the indexes in the last Ready that had any
}

// waitingRead is a read that may have a place at the server.
type waitingRead struct {
	id        operationID
	attempt   uint32 // the latest that was accepted
	sure      bool   // it has a place
	confirmed bool   // index is known
	refused   bool   // the core has refused the last question
	context   uint64 // of that question
	index     uint64 // the server need not wait for a later entry
	heard     int64  // when it was accepted, by the clock of the machine
}

func (l *waitingReads) find(id operationID) int {
	return slices.IndexFunc(l.list, func(r waitingRead) bool { return r.id == id })
}

func (l *waitingReads) remove(i int) { l.list = append(l.list[:i], l.list[i+1:]...) }

// readBegins is called before the server handles a read of a client.
func (n *Server) readBegins(r *client.Request) {
	a := &n.accounts
	l, q := &a.reads, &a.request
	i := l.find(q.id)
	if q.first = i < 0; q.first {
		if len(l.list) == maxAccounted {
			l.remove(0)
			l.incomplete = true
		}
		i, l.list = len(l.list), append(l.list, waitingRead{id: q.id, sure: !l.incomplete, confirmed: r.Read.Own()})
	}
	l.list[i].index = max(l.list[i].index, r.Index)
	if len(l.list) <= a.options.MaxReads && !l.incomplete {
		return
	}
	silent, sure := n.silentSince(), 0
	for k := range l.list {
		if o := &l.list[k]; k != i {
			if o.sure = o.sure && o.heard > silent; o.sure {
				sure++
			}
		}
	}
	q.full = q.first && sure >= a.options.MaxReads
}

// readHandled is called after that.
func (n *Server) readHandled(r *client.Request) {
	a := &n.accounts
	l, q := &a.reads, &a.request
	if q.full && !q.replied {
		n.limitExceeded("MaxReads", a.options.MaxReads, fmt.Sprintf("accepts c%d#%d although all places for reads are taken", r.Client, r.Seq))
	}
	if i := l.find(q.id); i >= 0 && !q.replied {
		o := &l.list[i]
		o.heard, o.attempt = n.Host.LocalTime(), max(o.attempt, r.Attempt)
	}
}

// ReadAsked is called when the core has taken the question for the index of a read, or has refused it.
func (n *Server) ReadAsked(context uint64, err error) {
	a := &n.accounts
	if !a.open {
		return
	}
	if err == nil && a.ownCore {
		n.questionTaken(context)
	}
	if i := a.reads.find(a.request.id); i >= 0 {
		a.request.taken = true
		o := &a.reads.list[i]
		o.context, o.refused = context, err != nil && !o.confirmed
	}
}

// indexesReturned is called with the answers of the core to questions.
func (n *Server) indexesReturned(answers []raft.ReadState) {
	l := &n.accounts.reads
	l.highest = 0
	for _, answer := range answers {
		l.highest = max(l.highest, answer.Index)
		for i := range l.list {
			if o := &l.list[i]; o.context == answer.Context && !o.confirmed {
				o.refused, o.confirmed, o.index = answer.Refused, !answer.Refused, max(o.index, answer.Index)
			}
		}
	}
}

// ReadConfirmed is called when the server has the index of a read. That may be the answer to an
// earlier question.
func (n *Server) ReadConfirmed(client, seq uint64) {
	l := &n.accounts.reads
	if i := l.find(operationID{client, seq}); i >= 0 {
		o := &l.list[i]
		o.refused, o.confirmed, o.index = false, true, max(o.index, l.highest)
	}
}

// readReplied is called with each reply, and reports whether it belongs to a read. A direct reply refuses
// or answers the attempt that has just arrived. An earlier attempt may keep its place then.
func (n *Server) readReplied(r *client.Reply, direct bool) bool {
	a := &n.accounts
	l := &a.reads
	i := l.find(operationID{r.Client, r.Seq})
	if i < 0 {
		return false
	}
	if r.Status == client.ReplyBusy && !l.incomplete && len(l.list) <= a.options.MaxReads {
		n.stoppedBelowLimit("a waiting read", fmt.Sprintf("refuses c%d#%d as busy while at most %d reads wait", r.Client, r.Seq, len(l.list)-1))
	}
	o := &l.list[i]
	if direct && !a.request.first {
		o.sure = false
		return true
	}
	if o.sure {
		n.judgeAttempt(r, o.attempt, "The read is over")
	}
	l.remove(i)
	return true
}

// judgeReadReplies checks the reads that still wait after an event.
func (n *Server) judgeReadReplies() {
	a := &n.accounts
	for i := range a.reads.list {
		switch o := &a.reads.list[i]; {
		case !o.sure:
		case o.refused:
			o.sure = false
			n.replyMissing(o.id, "The core has refused the read", "does not reply")
		case o.confirmed && o.index <= a.applied:
			o.sure = false
			n.replyMissing(o.id, "The state is new enough for the read", "does not reply")
		}
	}
}
