package workload

import (
	"fmt"
	"time"

	"raftsim/sim"
)

// planFinal chooses the first operation that the client still owes.
func (c *client) planFinal() {
	w := c.workload
	keys, servers, final := w.config.Keys, c.servers, w.plan.final
	if c.settles() {
		c.next = c.inTurn(c.kind.final[c.settled], int(c.id)%keys, 0)
		return
	} else if w.settling() != nil {
		c.planned, c.beginAt = false, w.now().Add(retryPause)
		return
	} else if w.plan.weak() {
		c.planRound()
		return
	}
	isBusy := w.plan.alwaysExpires && c.planExpiry()
	if isBusy {
		return
	}
	if c.kind.only == nil {
		reads := keys * len(servers)
		for ; c.paid < reads; c.paid++ {
			c.next = choice{verb: final[0], key: c.paid % keys, server: servers[(int(c.id)-1+c.paid/keys)%len(servers)]}
			// A server that owes no answers is asked until it fails, because its answers must be right.
			if c.failedAt != c.next.server || !w.gone(c.next.server) {
				return
			}
		}
		if at := c.paid - reads + 1; at < len(final) {
			c.next = c.inTurn(final[at], int(c.id)%keys, 0)
			return
		} else if c.paid < c.finalOperations() {
			c.next = c.inTurn(final[0], int(c.id)%keys, 1) // another server must show what the client has written
			return
		}
	}
	// An operation that only gets errors has an unknown outcome each time, so the model would accept it.
	for at := range w.plan.verbs {
		if o := w.neverAnswered(at); o != nil && o.client == c.id && o.verb.does != unjudged {
			c.next = c.inTurn(at, c.keyToRepeat(o), 0)
			return
		}
	}
	isBusy = c.planExpiry()
	if !isBusy {
		c.finished, c.beginAt = true, sim.Never
	}
}

// keyToRepeat returns the key for an operation that has got only errors. One that needs another request if its key has no
// value gets the key that the client has just written.
func (c *client) keyToRepeat(o *operation) int {
	if c.lastAdvice != "" {
		return int(c.id) % c.workload.config.Keys
	}
	return o.key
}

// inTurn returns an operation that goes to the next server after each failure.
func (c *client) inTurn(verb, key, shift int) choice {
	return choice{verb: verb, key: key, server: c.servers[(int(c.id)-1+shift+c.failures)%len(c.servers)]}
}

// gone reports whether a server owes no answers.
func (w *Workload) gone(server sim.ProcID) bool {
	return server != 0 && w.config.Gone != nil && w.config.Gone(server)
}

// finalOperations returns how many the client does for the table [workload].
func (c *client) finalOperations() int {
	w := c.workload
	reads := w.config.Keys * len(c.servers)
	if len(w.plan.final) == 1 {
		return reads
	}
	return reads + len(w.plan.final)
}

// settles reports whether the client owes final operations of its own table.
func (c *client) settles() bool { return c.settled < len(c.kind.final) }

// settling returns the first such client, for which the others wait, or nil.
func (w *Workload) settling() *client {
	for i := range w.clients {
		if c := &w.clients[i]; c.settles() {
			return c
		}
	}
	return nil
}

// pay takes the answer to a final operation.
func (c *client) pay(o *operation) {
	w := c.workload
	if !c.settles() {
		c.paid, c.served = c.paid+1, c.served+time.Duration(w.now()-o.began)
		c.round = c.round[min(1, len(c.round)):]
	} else if c.settled++; w.settling() == nil {
		w.settledAt = w.now()
	}
}

// debt returns the rule that the client breaks if it gets no further answer, and a text about it.
func (c *client) debt() (rule, text string) {
	w := c.workload
	if !w.serves {
		return "no-progress", "no client has had an answer"
	}
	rule = "no-progress"
	if c.paid > 0 && c.next.verb == w.plan.final[0] {
		rule = "no-final-reads"
	}
	return rule, fmt.Sprintf("c%d has no answer to %s k%d (for which it was told to ask n%d)", c.id, w.plan.verbs[c.next.verb].name, c.next.key, c.next.server)
}

// lacksTime reports whether the client gets its final answers, and has spent most of its time on them.
// It then has more to ask than fits into the last phase, which says nothing about the servers.
func (c *client) lacksTime() bool {
	w := c.workload
	return c.failures == 0 && !c.isLate() && 2*c.served > time.Duration(w.now()-max(w.finalAt, w.settledAt))
}

// isLate reports whether the client's operation has outlasted its context.
func (c *client) isLate() bool {
	return c.current != nil && c.workload.now() > c.current.began.Add(c.workload.config.Timeout)
}
