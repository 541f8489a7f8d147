package workload

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// planFinal chooses the first operation that the client still owes.
func (c *client) planFinal() {
	switch w := c.workload; {
	case c.settles():
		c.next = c.inTurn(c.kind.Final[c.settled], int(c.id)%w.config.Keys, 0)
	case w.settling() != nil:
		c.planned, c.beginAt = false, w.Now().Add(messages.RetryPause)
	case !slices.ContainsFunc([]finalPart{beforeReads, finalReads, afterReads}, c.planPart):
		c.finished, c.beginAt = true, sim.Never
	}
}

// planPart lets the checks choose the next operation, the last row first. It reports whether one of them keeps the client busy.
func (c *client) planPart(part finalPart) bool {
	for _, ch := range slices.Backward(c.workload.checks) {
		if ch.planFinal(c, part) {
			return true
		}
	}
	return false
}

// keyToRepeat returns the key for an operation that has got only errors. One that needs another request if its key has no
// value gets the key that the client has just written.
func (c *client) keyToRepeat(o *history.Operation) int {
	if c.lastAdvice != "" {
		return int(c.id) % c.workload.config.Keys
	}
	return o.KeyNumber
}

// inTurn returns an operation that goes to the next server after each failure.
func (c *client) inTurn(verb, key, shift int) workplan.Choice {
	return workplan.Choice{Verb: verb, Key: key, Server: c.servers[(int(c.id)-1+shift+c.failures)%len(c.servers)]}
}

// finalOperations returns how many the client does for the table [workload].
func (c *client) finalOperations() int {
	w := c.workload
	reads := w.config.Keys * len(c.servers)
	if len(w.Plan.Final) == 1 {
		return reads
	}
	return reads + len(w.Plan.Final)
}

// settles reports whether the client owes final operations of its own table.
func (c *client) settles() bool { return c.settled < len(c.kind.Final) }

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
func (c *client) pay(o *history.Operation) {
	w := c.workload
	if !c.settles() {
		c.paid, c.served = c.paid+1, c.served+time.Duration(w.Now()-o.Began)
	} else if c.settled++; w.settling() == nil {
		w.settledAt = w.Now()
	}
}

// debt returns the rule that the client breaks if it gets no further answer, and a text about it.
func (c *client) debt() (rule, text string) {
	w := c.workload
	if !w.serves {
		return "no-progress", "no client has had an answer"
	}
	if d := &w.Queues.drain; c == d.client {
		return "no-final-reads", fmt.Sprintf("c%d has not drained k%d%s", c.id, c.next.Key, d.lastError)
	}
	rule = "no-progress"
	if c.paid > 0 && c.next.Verb == w.Plan.Final[0] {
		rule = "no-final-reads"
	}
	what := history.WithKey(w.Plan.Verbs[c.next.Verb].Name, fmt.Sprint("k", c.next.Key))
	return rule, fmt.Sprintf("c%d has no answer to %s (for which it was told to ask n%d)", c.id, what, c.next.Server)
}

// lacksTime reports whether the client gets its final answers, and has spent most of its time on them.
// It then has more to ask than fits into the last phase, which says nothing about the servers.
func (c *client) lacksTime() bool {
	w := c.workload
	return c.failures == 0 && !c.isLate() && 2*c.served > time.Duration(w.Now()-max(w.finalAt, w.settledAt))
}

// isLate reports whether the client's operation has outlasted its context.
func (c *client) isLate() bool {
	return c.current != nil && c.workload.Now() > c.current.Began.Add(c.workload.config.Timeout)
}
