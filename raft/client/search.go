package client

import (
	"math"
	"slices"
)

// This file makes sure that the first command, the earliest one under way, reaches each server.
//
// The rotation alone does not. A leader keeps a later command until the first one arrives, and so seems silent. Reads
// and later commands move the position at which operations begin. And each command is given up after a few attempts.
// With unlucky times, only reads and later commands then go to the leader, for ever.

// overdueAttempts is the number of attempt timeouts after which the first command must ask a server. It is above the
// time that a silent server costs and then rests, so the search does not cut that rest short.
const overdueAttempts = restAttempts + 2

// search has what first commands have done since the last result of a command. It outlasts those that are given up.
type search struct {
	since  int64   // time of the first visit
	visits []visit // the last one of each server; empty if no command has been sent since the last result
}

// visit is an attempt of the first command.
type visit struct {
	server uint64
	at     int64
}

func (s *search) end() { s.visits = s.visits[:0] }

// lastVisit returns when the first command last asked a server, or when the search began.
func (s *search) lastVisit(server uint64) int64 {
	for _, v := range s.visits {
		if v.server == server {
			return v.at
		}
	}
	return s.since
}

// firstCommand returns the earliest command under way, or nil.
func (c *Client) firstCommand() *operation {
	for i := range c.ops {
		if c.ops[i].request.Kind == KindCommand {
			return &c.ops[i]
		}
	}
	return nil
}

// noteVisit is called for each attempt.
func (c *Client) noteVisit(op *operation) {
	if op != c.firstCommand() {
		return
	}
	s := &c.search
	if len(s.visits) == 0 {
		s.since = c.now
	}
	s.visits = slices.DeleteFunc(s.visits, func(v visit) bool { return v.server == op.server })
	s.visits = append(s.visits, visit{op.server, c.now})
}

// overdue returns the server that an operation must ask next, or 0. It is the one that first commands have left out
// for the longest time, apart from the server except. A client that looks up the leader asks no other server.
func (c *Client) overdue(op *operation, except uint64) (server uint64) {
	if len(c.search.visits) == 0 || c.locates(op) || op != c.firstCommand() {
		return 0
	}
	oldest := int64(math.MaxInt64)
	for i := range c.cfg.Servers {
		id := c.cfg.Servers[(op.place+i)%len(c.cfg.Servers)]
		if at := c.search.lastVisit(id); at < oldest && id != except {
			server, oldest = id, at
		}
	}
	patience := overdueAttempts * int64(min(c.cfg.AttemptTimeout, math.MaxInt64/overdueAttempts))
	if c.now < later(oldest, patience) {
		return 0
	}
	return server
}

// passOnSearch is called when the first command has timed out. The next one has sent all its attempts as a later
// command, and may time out before it makes another. So it asks an overdue server at once.
func (c *Client) passOnSearch() {
	op := c.firstCommand()
	if op == nil || op.phase == phaseHeld {
		return
	}
	if server := c.overdue(op, 0); server != 0 {
		op.server, op.busy, op.redirects = server, false, 0
		op.phase, op.wake = phaseWaiting, c.now
	}
}
