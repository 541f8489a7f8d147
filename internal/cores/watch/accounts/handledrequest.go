package accounts

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
)

// This file follows the request that a server handles, and passes it and all replies on to the accounts
// of commands and of reads.

// handledRequest is the request of a client that a server handles now. The zero value means no request.
type handledRequest struct {
	id      operationID
	attempt uint32
	size    int  // of its command or query
	first   bool // the account did not have the operation before
	newer   bool // no such or later attempt has arrived before
	full    bool // other operations are sure to have all places, and none of them may lose its place
	crowded bool // a later step of the server may take the place of any operation
	taken   bool // the server has proposed or forwarded it, or has asked its core for a read index
	replied bool // the server has replied without taking it
}

const (
	// silentTimeouts is the number of election timeouts after which a silent client may lose its place.
	silentTimeouts = 64
	// maxAccounted bounds the commands, reads and questions in an account. Further ones replace the oldest.
	maxAccounted = 128
)

// RequestArrived is called before the server handles a request.
func (n *Server) RequestArrived(r *client.Request) {
	a := &n.accounts
	a.request = handledRequest{}
	if !a.open || r.Kind == client.KindWho {
		return
	}
	if r.Hops == 0 {
		a.request = handledRequest{id: operationID{r.Client, r.Seq}, attempt: r.Attempt, size: len(r.Command)}
	}
	switch {
	case r.Kind != client.KindRead:
		n.commandArrived(r)
	case r.Hops == 0:
		n.readBegins(r)
	}
}

// RequestHandled is called after that.
func (n *Server) RequestHandled(r *client.Request) {
	a := &n.accounts
	q := &a.request
	if q.id.client != 0 && n.Host.Running() {
		if q.taken && q.size > a.options.MaxCommand {
			n.limitExceeded("MaxCommand", a.options.MaxCommand, fmt.Sprintf("accepts c%d#%d, which has %d bytes", r.Client, r.Seq, q.size))
		}
		if r.Kind == client.KindRead {
			n.readHandled(r)
		} else {
			n.commandHandled()
		}
	}
	*q = handledRequest{}
}

// RequestForwarded is called when the server forwards a request.
func (n *Server) RequestForwarded(r *client.Request) {
	if q := &n.accounts.request; q.id == (operationID{r.Client, r.Seq}) && !q.replied {
		q.taken = true
	}
}

// ReplySent is called when the server replies to a client.
func (n *Server) ReplySent(r *client.Reply) {
	a := &n.accounts
	if !a.open || r.Status == client.ReplyWho {
		return
	}
	q := &a.request
	direct := q.id == operationID{r.Client, r.Seq} && !q.taken
	if direct {
		q.replied = true
		if r.Status == client.ReplyTooLarge && q.size <= a.options.MaxCommand {
			n.stoppedBelowLimit("a large command", fmt.Sprintf("refuses c%d#%d, which has %d bytes, as too large", r.Client, r.Seq, q.size))
		}
	}
	if !n.readReplied(r, direct) {
		n.commandReplied(r)
	}
}

// silentSince returns the time, by the clock of the machine, before which a client must have asked to
// lose its place.
func (n *Server) silentSince() int64 { return n.Host.LocalTime() - int64(n.Timeouts(silentTimeouts)) }

// replyMissing reports a reply that the server owes. mark is the reason why it does.
func (n *Server) replyMissing(id operationID, mark, instead string) {
	n.Cluster.AddMarked(checker.Evidence{}.With(id.client, workload.Operation(id.seq)), checker.Liveness, "reply-missing", mark, n.ID, fmt.Sprintf(
		"c%d waits at n%d for the reply to #%d. %s, but n%d %s", id.client, n.ID, id.seq, mark, n.ID, instead))
}

// judgeAttempt checks that a reply names the latest attempt that the server has accepted. A client
// disregards the refusal of an earlier one.
func (n *Server) judgeAttempt(r *client.Reply, latest uint32, mark string) {
	if r.Attempt < latest {
		n.replyMissing(operationID{r.Client, r.Seq}, mark, fmt.Sprintf("replies to attempt %d instead of %d", r.Attempt, latest))
	}
}
