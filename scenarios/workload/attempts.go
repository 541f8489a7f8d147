package workload

import (
	"fmt"
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/raft/client"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// attempts writes the attempts of a client that fail into the record. Its methods may be called on nil.
type attempts struct {
	client *Client
	events *record.Writer
	open   []attempt // the newest one of each operation that is under way
}

type attempt struct {
	seq     uint64
	number  uint32
	server  sim.ProcID
	since   sim.Time // the first attempt of the operation was sent then
	opens   bool     // a session
	refused bool
}

// Records makes the client write its failed attempts as events. Call it after Reset. events may be nil.
func (c *Client) Records(events *record.Writer) {
	if events != nil {
		c.attempts = &attempts{client: c, events: events}
	}
}

// RecordWaits writes an event for each operation that waits for a server, if the client has a record.
func (c *Client) RecordWaits() {
	if c.attempts == nil {
		return
	}
	a := c.attempts
	for _, t := range a.open {
		what := "the answer to"
		if t.opens {
			what = "a session for"
		}
		number := a.operation(&t)
		a.events.Add(c.proc, kind.Waits, fmt.Sprintf("waits for %s c%d#%d; attempt %d went to %s", what, c.id, number, t.number, a.events.Name(t.server)),
			"for", t.server, "since", t.since, "client", c.proc, "number", number)
	}
}

// Pending returns the number of the oldest command that is under way, or else that of a final read which
// must still complete. It returns 0 if there is neither.
func (c *Client) Pending() uint64 {
	if len(c.waits.commands) > 0 {
		return c.waits.commands[0]
	}
	for _, seq := range c.owed {
		if seq != 0 {
			return seq
		}
	}
	return 0
}

// operation returns the operation that an attempt serves. A session is opened for the commands that wait.
func (a *attempts) operation(t *attempt) uint64 {
	if waiting := a.client.waits.commands; t.opens && len(waiting) > 0 {
		return waiting[0]
	}
	return t.seq
}

func (a *attempts) find(seq uint64) *attempt {
	if a == nil {
		return nil
	}
	for i := range a.open {
		if a.open[i].seq == seq {
			return &a.open[i]
		}
	}
	return nil
}

func (a *attempts) asks(server sim.ProcID, r *client.Request) {
	if a == nil || r.Kind == client.KindWho {
		return
	}
	if t := a.find(r.Seq); t != nil {
		a.fail(t, "no reply in time", 0)
		t.number, t.server, t.refused = r.Attempt, server, false
		return
	}
	opens := r.Kind == client.KindOpen
	a.open = slices.DeleteFunc(a.open, func(t attempt) bool { return opens && t.opens })
	a.open = append(a.open, attempt{seq: r.Seq, number: r.Attempt, server: server, since: a.client.kernel.Now(), opens: opens})
}

func (a *attempts) hears(r *client.Reply) {
	switch t := a.find(r.Seq); {
	case t == nil || r.Status == client.ReplyWho:
	case r.Status == client.ReplyOK:
		if t.opens {
			a.end(r.Seq)
		}
	case r.Attempt != t.number:
	case r.Status == client.ReplyRedirect:
		a.fail(t, fmt.Sprintf("not the leader: n%d leads", r.Leader), -1)
	case r.Status == client.ReplyUnavailable:
		a.fail(t, "no leader is known", -1)
	default:
		a.fail(t, r.Status.String(), 0)
	}
}

func (a *attempts) givesUp(seq uint64) {
	if t := a.find(seq); t != nil {
		a.fail(t, "no reply in time", 0)
		a.end(seq)
	}
}

// restart forgets the attempts of the last start.
func (a *attempts) restart() {
	if a != nil {
		a.open = a.open[:0]
	}
}

func (a *attempts) end(seq uint64) {
	if a != nil {
		a.open = slices.DeleteFunc(a.open, func(t attempt) bool { return t.seq == seq })
	}
}

// fail writes that an attempt has failed, unless it has failed before.
func (a *attempts) fail(t *attempt, why string, mark int) {
	if t.refused {
		return
	}
	t.refused = true
	number := a.operation(t)
	purpose := "of"
	if t.opens {
		purpose = "to open a session for"
	}
	text := fmt.Sprintf("has a failed attempt %s c%d#%d at %s: %s", purpose, a.client.id, number, a.events.Name(t.server), why)
	a.events.Add(a.client.proc, kind.Failed, text,
		"number", number, "error", why, "server", t.server, "mark", mark)
}
