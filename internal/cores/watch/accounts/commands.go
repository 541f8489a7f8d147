package accounts

import (
	"fmt"
	"slices"

	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// This file judges the replies to commands and to requests for sessions. A server that has accepted one
// from a client replies in the event in which it learns the outcome: it executes the command, finds its
// session ended, applies another entry in the place of its proposal, or loads a snapshot with the result.
//
// A server may drop a waiting operation without a word if all its places are taken. So the account has
// two bounds: the operations that may have a place, and those that are sure to have one.

// waitingCommands is the account of commands.
type waitingCommands struct {
	list       []waitingCommand
	acks       [32]uint64 // by client modulo the length: it needs no reply to lower numbers
	incomplete bool       // the list has dropped an operation that may have a place
	due        bool       // a reply has become due in this event
	refused    bool       // the core has refused the last proposal
	largest    int        // of all commands that have arrived
}

// waitingCommand is an operation that a client has sent to the server.
type waitingCommand struct {
	id              operationID
	attempt, newest uint32 // the latest attempt that was accepted, and that has arrived
	session         uint64 // of a command
	opens           bool   // it asks for a session
	placed          bool   // it may have a place
	sure            bool   // it has a place, unless its number was settled when it arrived
	taken           bool   // it has a place: it was proposed or forwarded
	heard           int64  // when it was accepted, by the clock of the machine
	heardIn         uint64 // the server's term at that time
	index, term     uint64 // the only entry with its newest attempt; 0: not known
	due             string // why a reply is due now; "": none is
	status          client.ReplyStatus
}

func (c *waitingCommand) doubt() { c.sure, c.taken, c.index = false, false, 0 }

func (l *waitingCommands) find(id operationID) int {
	return slices.IndexFunc(l.list, func(c waitingCommand) bool { return c.id == id })
}

// others returns how many operations besides this one may have a place, and how many are sure to.
func (l *waitingCommands) others(id operationID) (placed, taken int) {
	for i := range l.list {
		if c := &l.list[i]; c.id != id && c.placed {
			placed++
			if c.taken {
				taken++
			}
		}
	}
	return placed, taken
}

// forgetBelow removes the operations of a client with lower numbers.
func (l *waitingCommands) forgetBelow(client, seq uint64) {
	for i := len(l.list) - 1; i >= 0; i-- {
		if c := &l.list[i]; c.id.client == client && c.id.seq < seq && c.due == "" {
			l.remove(i)
		}
	}
}

func (l *waitingCommands) remove(i int) { l.list = append(l.list[:i], l.list[i+1:]...) }

// owe notes that a reply is due.
func (l *waitingCommands) owe(c *waitingCommand, status client.ReplyStatus, why string) {
	if c.due == "" {
		c.due, c.status, l.due = why, status, true
	}
}

// commandArrived is called before the server handles a command or a request for a session.
func (n *Server) commandArrived(r *client.Request) {
	a := &n.accounts
	l, q := &a.commands, &a.request
	l.largest = max(l.largest, len(r.Command))
	ack := &l.acks[r.Client%uint64(len(l.acks))]
	*ack = max(*ack, r.Ack)
	l.forgetBelow(r.Client, r.Ack)
	if r.Hops > 0 {
		return
	}
	i := l.find(q.id)
	if q.first = i < 0; q.first {
		if len(l.list) == maxAccounted {
			l.remove(0)
			l.incomplete = true
		}
		i, l.list = len(l.list), append(l.list, waitingCommand{id: q.id, session: r.Session, opens: r.Kind == client.KindOpen})
	}
	c := &l.list[i]
	if r.Attempt >= c.newest {
		q.newer, c.newest, c.index = r.Attempt > c.newest && !l.incomplete, r.Attempt, 0
	}
	if !c.taken && (l.incomplete || len(l.list) > a.options.MaxWaiting) {
		n.contestPlaces()
	}
}

// contestPlaces is called when the request may find all places taken. It may take the place of its own
// client, of a silent one, or at a leader of one from an earlier term. A command that was held back may do the same later.
func (n *Server) contestPlaces() {
	a := &n.accounts
	l, q := &a.commands, &a.request
	if placed, _ := l.others(q.id); placed < a.options.MaxWaiting && !l.incomplete {
		return
	}
	q.crowded = a.options.HoldBack > 0
	silent := n.silentSince()
	for i := range l.list {
		c := &l.list[i]
		isLeftBehind := n.Status.Role == raft.StateLeader && c.heardIn < n.Status.Term
		if q.crowded || c.id.client == q.id.client || c.heard <= silent || isLeftBehind {
			c.doubt()
		}
	}
	_, taken := l.others(q.id)
	q.full = taken >= a.options.MaxWaiting
}

// commandHandled is called when the server has handled the request.
func (n *Server) commandHandled() {
	a := &n.accounts
	l, q := &a.commands, &a.request
	i := l.find(q.id)
	if i < 0 {
		return
	}
	c := &l.list[i]
	if q.replied {
		if a.options.HoldBack > 0 {
			c.placed = true // it may have been held back and refused in the same event
		} else if q.first {
			l.remove(i)
		}
		return
	}
	if q.full && q.taken {
		n.limitExceeded("MaxWaiting", a.options.MaxWaiting, fmt.Sprintf("accepts c%d#%d although all places for operations are taken", q.id.client, q.id.seq))
	}
	c.placed = true
	if q.crowded || q.id.seq < l.acks[q.id.client%uint64(len(l.acks))] {
		c.doubt()
		return
	}
	if !c.sure {
		c.attempt = 0
	}
	if !c.sure || q.taken {
		c.heard, c.heardIn = n.Host.LocalTime(), n.Status.Term
	}
	c.sure, c.taken, c.attempt = true, c.taken || q.taken, max(c.attempt, q.attempt)
}

// Proposed is called when the core has accepted a proposal as the entry at index, or has refused it.
func (n *Server) Proposed(index uint64, err error) {
	a := &n.accounts
	if !a.open {
		return
	}
	if a.ownCore {
		n.judgeAdmission(index, err)
	}
	l, q := &a.commands, &a.request
	if l.refused = err != nil; l.refused {
		return
	}
	id, known := q.id, true
	if a.options.HoldBack > 0 || a.options.Reforward > 0 { // it may propose a request that it has kept
		var envelope statemachine.Envelope
		e, held, _ := n.Host.Entry(index)
		known = held && statemachine.DecodeEnvelope(e.Data, &envelope) == nil
		id = operationID{envelope.Client, envelope.Seq}
	}
	current := known && id == q.id && !q.replied
	q.taken = q.taken || current
	for i := range l.list {
		switch c := &l.list[i]; {
		case c.id == id && current && q.newer && n.Status.Role == raft.StateLeader:
			c.index, c.term = index, n.Status.Term
		case c.id == id || c.index >= index: // the server need not remember entries that its log has lost
			c.index = 0
		}
	}
	// If the server proposes the request after another one, it has held it back. It then counts as a second copy.
	q.newer = false
}

// commandsDecided is called with the outcomes of an entry.
func (n *Server) commandsDecided(e *raft.Entry, outcomes []statemachine.Outcome) {
	l := &n.accounts.commands
	for k := range outcomes {
		o := &outcomes[k]
		if o.Status == statemachine.StatusApplied {
			l.forgetBelow(o.Client, o.Seq)
		}
		i := l.find(operationID{o.Client, o.Seq})
		if i < 0 || l.list[i].due != "" {
			continue
		}
		switch c := &l.list[i]; {
		case o.Status == statemachine.StatusApplied && (c.taken || c.sure && !c.opens):
			l.owe(c, client.ReplyOK, "The server has executed it")
		case o.Status == statemachine.StatusExpired && c.taken:
			l.owe(c, client.ReplyExpired, "Its session has ended")
		case o.Status != statemachine.StatusWaiting && o.Status != statemachine.StatusRepeated:
			l.remove(i)
		}
	}
	for i := range l.list {
		if c := &l.list[i]; c.index == e.Index && c.term != e.Term && c.taken {
			l.owe(c, client.ReplyDropped, "Another entry is committed in its place")
		}
	}
}

// commandsRestored is called when the server has loaded the snapshot up to an entry. The snapshot has
// the result of a command until its client acknowledges that.
func (n *Server) commandsRestored(index uint64) {
	l := &n.accounts.commands
	for i := range l.list {
		c := &l.list[i]
		if c.taken && !c.opens && n.sessions.keepsResult(c.id, c.session) && n.executedBy(c.id, index) {
			l.owe(c, client.ReplyOK, "A snapshot has brought its result")
		} else {
			c.taken = false // the snapshot may have settled its number
		}
	}
}

// executedBy reports whether a command took effect in an entry up to index.
func (n *Server) executedBy(id operationID, index uint64) bool {
	seq := workload.Operation(id.seq)
	for _, e := range slices.Backward(n.Cluster.Checker.Executions()) {
		if e.Client == id.client && e.Seq <= seq {
			return e.Seq == seq && e.Index <= index
		}
	}
	return false
}

// commandReplied is called with a reply that does not belong to a read.
func (n *Server) commandReplied(r *client.Reply) {
	a := &n.accounts
	l, id := &a.commands, operationID{r.Client, r.Seq}
	if r.Status != client.ReplyOK && !l.incomplete {
		n.judgeLackOfRoom(r)
	}
	l.refused = false
	i := l.find(id)
	if i < 0 {
		return
	}
	c := &l.list[i]
	if c.due == "" {
		c.doubt()
		return
	}
	// A server that has no room to remember a loss only asks the client to try again.
	if r.Status != c.status && (c.status != client.ReplyDropped || r.Status != client.ReplyUnavailable) {
		n.replyMissing(id, c.due, fmt.Sprintf("replies %v", r.Status))
	}
	n.judgeAttempt(r, c.attempt, c.due)
	l.remove(i)
}

// judgeLackOfRoom checks a server that refuses an operation because it has no place for it, or because it
// cannot keep it for the next leader.
func (n *Server) judgeLackOfRoom(r *client.Reply) {
	a := &n.accounts
	l, o, id := &a.commands, &a.options, operationID{r.Client, r.Seq}
	placed, _ := l.others(id)
	if i := l.find(a.request.id); i >= 0 && a.request.id != id && !l.list[i].placed {
		placed++ // the request that the server handles has released this one
	}
	switch {
	case placed >= o.MaxWaiting:
	case r.Status == client.ReplyBusy && !l.refused:
		n.stoppedBelowLimit("a waiting operation", fmt.Sprintf("refuses c%d#%d as busy while at most %d operations wait", r.Client, r.Seq, placed))
	case r.Status == client.ReplyUnavailable && id == a.request.id && !l.due && o.Forward && placed < o.Reforward && (placed+1)*l.largest <= o.Raft.MaxUncommittedBytes:
		n.stoppedBelowLimit("a kept request", fmt.Sprintf("does not keep c%d#%d for the next leader while at most %d operations wait", r.Client, r.Seq, placed))
	}
}

// judgeCommandReplies is called after an event in which replies have become due.
func (n *Server) judgeCommandReplies() {
	l := &n.accounts.commands
	l.due = false
	for i := len(l.list) - 1; i >= 0; i-- {
		if c := &l.list[i]; c.due != "" {
			n.replyMissing(c.id, c.due, "does not reply")
			l.remove(i)
		}
	}
}
