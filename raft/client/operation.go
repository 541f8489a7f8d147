package client

import "math"

type phase uint8

const (
	phaseSent     phase = iota + 1 // waiting for a reply until wake
	phaseWaiting                   // refused: the next attempt starts at wake
	phaseHeld                      // a command that waits until its session is open
	phaseLocating                  // waits until a leader is found
)

// remembered is the number of latest attempts whose servers an operation records. A reply to an
// older attempt still completes the operation, but the client does not switch to the server that
// sent it.
const remembered = 8

// maxGivenUp is the number of openings in a row that a client gives up together with their commands.
// Each may have cost an entry of the log. If a commit takes longer than a command waits, new openings
// would fill the log, and no client would ever get a session. So the next one continues until it is answered.
const maxGivenUp = 4

// operation is an outstanding operation.
type operation struct {
	request   Request // the latest attempt; the buffer of the command is reused
	offset    uint64  // added to the numbers of request when it is sent
	phase     phase
	busy      bool   // the last reply was busy
	redirects int    // redirects followed in a row
	server    uint64 // the server of the latest attempt, or of the next one
	place     int    // position in the rotation
	bypasses  int    // see maxBypasses
	awaitedAt uint64 // the server to ask after the next failed attempt, or 0
	asked     [remembered]uint64
	wake      int64 // end of this phase
	end       int64 // when the client abandons the operation; MaxInt64: never
}

// add creates an operation with the next number, without sending it, and returns its index.
func (c *Client) add(kind Kind, read ReadKind, command []byte) int {
	n := len(c.ops)
	if n < cap(c.ops) {
		c.ops = c.ops[:n+1]
	} else {
		c.ops = append(c.ops, operation{})
	}
	c.seq++
	op := &c.ops[n]
	r := &op.request
	r.Kind, r.Read, r.Client, r.Seq, r.Attempt = kind, read, c.cfg.Client, c.seq, 0
	r.Session, r.Prev, r.Ack, r.Index, r.Via = 0, 0, 0, 0, 0
	r.Command = append(r.Command[:0], command...)
	op.offset = c.offset
	op.phase, op.busy, op.redirects = phaseHeld, false, 0
	op.server, op.asked = c.routes.begin(&c.cfg, read, c.now), [remembered]uint64{}
	op.place, op.bypasses, op.awaitedAt = c.routes.place(read), 0, 0
	op.wake, op.end = math.MaxInt64, math.MaxInt64
	return n
}

// remove removes an operation and keeps its buffers for reuse.
func (c *Client) remove(i int) {
	for ; i < len(c.ops)-1; i++ {
		c.ops[i], c.ops[i+1] = c.ops[i+1], c.ops[i]
	}
	c.ops = c.ops[:i]
}

// find returns the index of the operation whose requests have this number, or -1.
func (c *Client) find(seq uint64) int {
	for i := range c.ops {
		if c.ops[i].number() == seq {
			return i
		}
	}
	return -1
}

// opening returns the index of the outstanding opening of a session, or -1. There is at most one.
func (c *Client) opening() int {
	for i := range c.ops {
		if c.ops[i].request.Kind == KindOpen {
			return i
		}
	}
	return -1
}

// lowest returns the lowest outstanding number, not counting openings, or 0.
func (c *Client) lowest() uint64 {
	for i := range c.ops {
		if c.ops[i].request.Kind != KindOpen {
			return c.ops[i].request.Seq
		}
	}
	return 0
}

// due returns the index of the first operation above a sequence number that has work due, or -1.
func (c *Client) due(above uint64) int {
	for i := range c.ops {
		op := &c.ops[i]
		if op.request.Seq > above && (op.over(c.now) || op.phase != phaseHeld && c.now >= op.wake) {
			return i
		}
	}
	return -1
}

// over reports whether the operation has timed out.
func (op *operation) over(now int64) bool { return now >= op.end && op.end != math.MaxInt64 }

// join adds a command to the current session, after all earlier ones.
func (c *Client) join(op *operation) {
	op.offset = c.offset
	op.request.Session = c.session
	op.request.Prev = c.last
	c.last = op.request.Seq
}

// attempt sends the operation to op.server, or abandons it if it has timed out.
func (c *Client) attempt(i int, env Env) {
	op := &c.ops[i]
	if op.over(c.now) || op.request.Attempt == math.MaxUint32 {
		c.abandon(i, ReasonTimeout, env)
		return
	}
	if c.locates(op) {
		if c.routes.leader == 0 {
			c.wait(op, env)
			return
		}
		op.server = c.routes.leader
	}
	op.request.Attempt++
	switch {
	case op.request.Kind == KindCommand:
		op.request.Ack = c.ops[0].request.Seq
	case op.request.Read == ReadSequential, op.request.Read == ReadStale && c.cfg.Monotonic:
		op.request.Index = c.seen
	}
	if n := op.request.Attempt; n > 1 && op.request.Kind == KindCommand && op.asked[(n-1)%remembered] != op.server {
		c.counters.Detours++
	}
	op.asked[op.request.Attempt%remembered] = op.server
	c.noteVisit(op)
	op.phase = phaseSent
	op.wake = later(c.now, int64(c.cfg.AttemptTimeout))
	c.counters.Attempts++
	c.sending = true
	c.send(op, env)
	c.reread(op.server, op.number(), env)
	c.sending = false
}

// complete ends an operation successfully. It calls Completed last, because the callback may begin
// the next operation.
func (c *Client) complete(i int, r *Reply, env Env) {
	op := &c.ops[i]
	if back := op.request.Attempt - r.Attempt; back < remembered {
		c.routes.answered(&c.cfg, op, op.asked[r.Attempt%remembered])
	}
	if r.Leader != 0 && c.cfg.place(r.Leader) >= 0 && c.cfg.Locate != LocateRegistry {
		c.routes.leader = r.Leader
	}
	c.seen = max(c.seen, r.Index)
	c.fruitless = 0
	if op.request.Kind != KindRead {
		c.search.end()
	}
	opened, read := op.request.Kind == KindOpen, op.request.Read
	c.incoming = *r
	c.incoming.Seq = op.request.Seq
	c.remove(i)
	if opened {
		c.opened(&c.incoming, env)
		return
	}
	c.counters.Completed++
	c.counters.Answered[read]++
	env.Completed(&c.incoming)
	c.incoming.Result = nil // it belongs to the host
}

// opened sends the commands that waited for a session, in the order of their numbers. It leaves out
// a command that has timed out, which Tick will abandon. Otherwise the next command would name a
// predecessor that was never sent.
func (c *Client) opened(r *Reply, env Env) {
	c.counters.Opened++
	c.session, c.last, c.givenUp = r.Session, r.Seq, 0
	for i := range c.ops {
		if op := &c.ops[i]; op.phase == phaseHeld && !op.over(c.now) {
			c.join(op)
			op.server = c.routes.begin(&c.cfg, ReadLog, c.now)
			op.place = c.routes.place(ReadLog)
			c.attempt(i, env)
		}
	}
}

// expire abandons a command whose session has ended. Other commands of that session may have been
// executed before, so each waits for its own reply.
func (c *Client) expire(i int, env Env) {
	if c.ops[i].request.Session == c.session {
		c.session = 0
	}
	c.counters.Expired++
	c.abandon(i, ReasonExpired, env)
}

// tooLarge abandons an operation because the server refused its size. Openings have no size.
func (c *Client) tooLarge(i int, env Env) {
	why := ReasonTooLarge
	if op := &c.ops[i]; op.request.Attempt > 1 && op.request.Kind == KindCommand {
		why = ReasonTooLargeLater
	}
	c.counters.TooLarge++
	c.abandon(i, why, env)
}

// abandon ends an operation whose outcome is unknown, or that cannot begin. It also removes the
// opening of a session that no command waits for, up to maxGivenUp. It calls Abandoned last, because
// the callback may begin the next operation.
func (c *Client) abandon(i int, why Reason, env Env) {
	op := &c.ops[i]
	seq := op.request.Seq
	if op.request.Kind == KindOpen { // out of attempts: continue with another number
		c.remove(i)
		c.attempt(c.add(KindOpen, ReadLog, nil), env)
		return
	}
	wasFirst := op == c.firstCommand()
	c.remove(i)
	if wasFirst && why == ReasonTimeout {
		c.passOnSearch()
	}
	if i := c.opening(); i >= 0 && !c.holds() && c.givenUp < maxGivenUp {
		c.remove(i)
		c.givenUp++
	}
	c.counters.Abandoned++
	env.Abandoned(seq, why)
}

// holds reports whether a command waits for a session.
func (c *Client) holds() bool {
	for i := range c.ops {
		if c.ops[i].phase == phaseHeld {
			return true
		}
	}
	return false
}
