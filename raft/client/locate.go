package client

import (
	"fmt"
	"math"
)

// Locate is how a client finds the leader.
type Locate uint8

const (
	// LocateHints: the client sends to any server and follows redirects.
	LocateHints Locate = iota
	// LocateServers: while the client knows no leader, it asks all servers for the leader. It
	// trusts the answer with the highest term once more than half have answered or a RetryDelay has
	// passed. It follows redirects, too.
	LocateServers
	// LocateRegistry: the client asks only Config.Registries for the leader. It does not follow
	// redirects of servers. Without an answer from a registry it finds no leader.
	LocateRegistry
)

func (l Locate) String() string {
	switch l {
	case LocateHints:
		return "hints"
	case LocateServers:
		return "servers"
	case LocateRegistry:
		return "registry"
	}
	return fmt.Sprintf("Locate(%d)", uint8(l))
}

// lookup is the search for the leader. All operations that wait for a leader share it.
type lookup struct {
	seq     uint64 // the operation that started the lookup; 0: no lookup is active
	attempt uint32 // number of the last question, counted over the client's life
	answers int
	leader  uint64 // the leader with the highest term in the answers; 0: unknown
	term    uint64
	late    bool  // a RetryDelay has passed without a leader: accept the next one named
	pause   bool  // no answer named a leader: ask again at wake
	wake    int64 // end of this step
	next    int   // index of the registry to ask next
	request Request

	// latest is the leader with the highest term in all answers since a lookup last found one, also in those that came
	// too late. The next lookup prefers it to a leader of an earlier term.
	latest, latestTerm uint64
}

// locates reports whether an operation must go to a leader found by a lookup.
func (c *Client) locates(op *operation) bool {
	return c.cfg.Locate != LocateHints && !op.request.Read.Local()
}

// wait holds an operation until a leader is found, and starts a lookup unless one is active.
func (c *Client) wait(op *operation, env Env) {
	op.phase, op.wake = phaseLocating, math.MaxInt64
	c.startLookup(op, env)
}

// doubtLeader is called when a server was busy. A leader that has been replaced may not know it, and is busy for ever
// once its log is full. So after every second refusal the client asks who leads. It does not wait for the answer.
func (c *Client) doubtLeader(op *operation, env Env) {
	if c.locates(op) && !op.busy {
		c.startLookup(op, env)
	}
}

// startLookup starts a lookup unless one is active.
func (c *Client) startLookup(op *operation, env Env) {
	if c.lookup.seq == 0 {
		c.lookup.seq = op.request.Seq
		c.lookUp(env)
	}
}

// lookUp asks for the leader.
func (c *Client) lookUp(env Env) {
	l := &c.lookup
	l.attempt++
	l.answers, l.leader, l.term, l.late, l.pause = 0, 0, 0, false, false
	l.request = Request{Kind: KindWho, Client: c.cfg.Client, Seq: l.seq + c.offset, Attempt: l.attempt}
	c.sending = true
	if c.cfg.Locate == LocateRegistry {
		l.late = true
		l.wake = later(c.now, max(int64(c.cfg.AttemptTimeout)/2, 1))
		c.counters.Lookups++
		env.SendRequest(c.cfg.Registries[l.next], &l.request)
		l.next = (l.next + 1) % len(c.cfg.Registries)
	} else {
		l.wake = later(c.now, int64(c.cfg.RetryDelay))
		for _, server := range c.cfg.Servers {
			c.counters.Lookups++
			env.SendRequest(server, &l.request)
		}
	}
	c.sending = false
}

// told handles an answer of a lookup. A duplicated answer counts twice.
func (c *Client) told(r *Reply, env Env) {
	l := &c.lookup
	if r.Client == c.cfg.Client {
		c.learn(r.Members)
		c.followLaterLeader(r)
	}
	if l.seq == 0 || l.pause || r.Client != c.cfg.Client || r.Seq != l.request.Seq || r.Attempt != l.attempt {
		if c.cfg.Refresh == 0 {
			c.counters.Ignored++
		}
		return
	}
	c.meet(r.Leader)
	l.answers++
	if c.cfg.place(r.Leader) >= 0 && r.Term > l.term {
		l.leader, l.term = r.Leader, r.Term
	}
	switch {
	case l.leader != 0 && (l.late || 2*l.answers > len(c.cfg.Servers)):
		c.found(env)
	case c.cfg.Locate == LocateRegistry:
		l.pause = true
		l.wake = later(c.now, int64(c.cfg.RetryDelay))
		c.vain(len(c.cfg.Servers)) // counts as an attempt at every server
	}
}

// followLaterLeader replaces the leader by one of a later term, even if the lookup is over. The servers that answer
// first may always be those that follow a replaced leader.
func (c *Client) followLaterLeader(r *Reply) {
	if !c.Knows(r.Leader) {
		return
	}
	if l := &c.lookup; r.Term > l.latestTerm {
		l.latest, l.latestTerm = r.Leader, r.Term
	}
	hasFoundLeader := c.cfg.Locate != LocateHints && c.routes.leader != 0
	if hasFoundLeader && r.Term > c.routes.term {
		c.routes.leader, c.routes.term = r.Leader, r.Term
	}
}

// lookupDue continues the lookup when its current step has ended.
func (c *Client) lookupDue(env Env) {
	l := &c.lookup
	if l.seq == 0 || c.now < l.wake {
		return
	}
	switch {
	case !c.locating():
		l.seq = 0
	case l.leader != 0:
		c.found(env)
	case l.pause:
		c.lookUp(env)
	case l.late:
		c.counters.LookupTimeouts++
		c.vain(len(c.cfg.Servers)) // the lookup has asked all servers
		c.lookUp(env)
	default:
		l.late = true
		l.wake = later(c.now, max(int64(c.cfg.AttemptTimeout)/2, 1))
	}
}

// found ends the lookup and sends the waiting operations to the leader.
func (c *Client) found(env Env) {
	l := &c.lookup
	if l.latestTerm > l.term && c.Knows(l.latest) {
		l.leader, l.term = l.latest, l.latestTerm
	}
	if c.routes.leader == 0 || l.term >= c.routes.term {
		c.routes.leader, c.routes.term = l.leader, l.term
	}
	l.seq, l.latestTerm = 0, 0
	for i := c.waits(0); i >= 0; {
		seq := c.ops[i].request.Seq
		c.attempt(i, env)
		i = c.waits(seq)
	}
}

// waits returns the index of the first operation above a sequence number that waits for a leader,
// or -1.
func (c *Client) waits(above uint64) int {
	for i := range c.ops {
		if op := &c.ops[i]; op.request.Seq > above && op.phase == phaseLocating {
			return i
		}
	}
	return -1
}

// locating reports whether any operation waits for a leader.
func (c *Client) locating() bool { return c.waits(0) >= 0 }
