package workload

import (
	"fmt"
	"time"

	"raftsim/raft/client"
	"raftsim/sim"
)

// tenure checks that the servers keep a client's session for its TTL after the last command. The
// clocks of servers may be wrong, so only a session that ended in less than half of its TTL is a
// mistake. The judge uses nothing but the client's own requests and answers.
type tenure struct {
	ttl     time.Duration
	session uint64
	active  sim.Time // a command that the session has executed was not sent before this time
	opening uint64   // number of the last request for a session
	opened  sim.Time // when it was first sent
	repeats int      // requests for other sessions since the client got this one
	sent    [2 * client.MaxWindow]sentCommand
	early   error
}

// sentCommand is the first attempt of a command in a session.
type sentCommand struct {
	seq, session uint64
	at           sim.Time
}

func (t *tenure) command(seq uint64) *sentCommand { return &t.sent[seq%uint64(len(t.sent))] }

// restart ends the check. After an expiry, a new start may use a lower generation than an earlier one,
// whose late request for a session then ends the new session.
func (t *tenure) restart() { t.ttl = 0 }

// asks records an attempt.
func (t *tenure) asks(r *client.Request, now sim.Time) {
	switch {
	case t.ttl == 0:
	case r.Kind == client.KindOpen && r.Seq != t.opening:
		t.opening, t.opened = r.Seq, now
		t.repeats++
	case r.Kind == client.KindCommand:
		if r.Session > t.session { // later sessions have higher ids
			t.session, t.active = r.Session, t.opened
			if t.repeats > 1 {
				t.active = -1 // a late copy of another request for a session may end this one
			}
			t.repeats = 0
		}
		if c := t.command(r.Seq); c.seq != r.Seq || c.session != r.Session {
			*c = sentCommand{r.Seq, r.Session, now}
		}
	}
}

// executed records the answer to a command.
func (t *tenure) executed(seq uint64) {
	if c := t.command(seq); c.seq == seq && c.session == t.session && t.active >= 0 {
		t.active = max(t.active, c.at)
	}
}

// ended records that a server has refused a command because its session has ended.
func (t *tenure) ended(id, seq uint64, now sim.Time) {
	c := t.command(seq)
	if t.ttl == 0 || c.seq != seq || c.session != t.session || t.active < 0 || t.repeats > 0 || t.early != nil {
		return
	}
	if idle := time.Duration(now - t.active); idle < t.ttl/2 {
		t.early = fmt.Errorf("c%d sent a command %v ago, and it took effect. But its session has ended, although sessions last for %v after each command", id, idle, t.ttl)
	}
}

// EndedEarly returns an error if a session of the client ended long before its TTL.
func (c *Client) EndedEarly() error { return c.tenure.early }
