package workload

// Faults wait until the cluster has formed. For the clients, that is an answer to the first two final operations, a read and a
// write, and the answer that the key formed demands. If the usual operations have not brought that write after a timeout, a client repeats it.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// FormedAnswer is the key formed of a table [[client]]. The zero value demands nothing.
type FormedAnswer struct {
	Operation string // one that the workload lacks has no weight, and no built-in model judges it
	Each      bool   // it must be answered for each server that the client asks
}

// forming has what the clients still wait for.
type forming struct {
	writer  *client // it repeats the first write; nil before
	written bool
	asker   *client      // of the key formed, or nil
	lacking []sim.ProcID // the servers that it has yet to ask with success
	since   sim.Time     // of the first answer
}

func (w *Workload) beginForming() {
	if at := slices.IndexFunc(w.clients, func(c client) bool { return c.kind.formed.Operation != "" }); at >= 0 {
		w.forming.asker = &w.clients[at]
		w.forming.lacking = slices.Clone(w.clients[at].servers)
	}
}

// firstWrite returns the second final operation, or the only one.
func (p *Plan) firstWrite() int { return p.final[min(1, len(p.final)-1)] }

// Formed reports whether the clients have had all answers that the faults wait for.
func (w *Workload) Formed() bool { return w.forming.written && len(w.forming.lacking) == 0 }

// LackToForm says why Formed is false.
func (w *Workload) LackToForm() string {
	f := &w.forming
	if !f.written || f.asker == nil {
		return "no " + w.plan.verbs[w.plan.firstWrite()].name + " was answered"
	}
	text := fmt.Sprintf("the operation %s has not succeeded", f.asker.kind.formed.Operation)
	if f.asker.kind.formed.Each {
		text += " at " + stage.NameOf(f.lacking[0])
	}
	for _, o := range slices.Backward(w.history) {
		if o.Name == f.asker.kind.formed.Operation && o.reason != "" {
			return fmt.Sprintf("%s; the last error was %.200q", text, o.reason)
		}
	}
	return text
}

// noteForming takes an answer.
func (c *client) noteForming(o *operation) {
	w, f := c.workload, &c.workload.forming
	if w.Formed() {
		return
	}
	if f.since == 0 {
		f.since = w.now()
	}
	f.written = f.written || o.verb == &w.plan.verbs[w.plan.firstWrite()]
	if c == f.asker && o.Name == c.kind.formed.Operation {
		f.lacking = slices.DeleteFunc(f.lacking, func(server sim.ProcID) bool { return server == o.asked || !c.kind.formed.Each })
	}
	if w.config.Progressed != nil {
		w.config.Progressed()
	}
}

// drawToForm returns the operation with which the client helps to see the cluster formed, if it has one.
func (c *client) drawToForm() (v sim.Value, has bool) {
	w, f := c.workload, &c.workload.forming
	isLate := len(w.once) == 0 && w.now() > f.since.Add(w.config.Settling) // a key that is written once has its own writer
	needsWrite := !f.written && (isLate || w.config.OnlyForms)
	switch {
	case needsWrite && c.kind.only == nil && (f.writer == nil || f.writer == c):
		f.writer = c
		return c.repeated(w.plan.firstWrite(), 0, c.servers), true
	case c == f.asker && len(f.lacking) > 0:
		return c.repeated(position(w.plan.verbs, c.kind.formed.Operation), 0, f.lacking), true
	}
	return v, false
}

func (c *client) planToForm() {
	c.beginAt = sim.Never
	if v, has := c.drawToForm(); has {
		c.next, c.beginAt = choiceOf(v.N), c.workload.now().Add(time.Duration(v.For))
	}
}

// repeated returns an operation that the client tries at once. After each failure it waits longer, and asks the next server.
func (c *client) repeated(verb, key int, servers []sim.ProcID) sim.Value {
	next := choice{verb: verb, key: key, server: servers[(int(c.id)-1+c.failures)%len(servers)]}
	pause := min(time.Duration(c.failures)*retryPause, max(retryPause, c.workload.config.Settling/2))
	return sim.Value{N: next.number(), For: int64(pause)}
}

// thinnedWhileForming makes a slow start cheap: after the first timeout, a client does about one operation in each.
func (w *Workload) thinnedWhileForming(v sim.Value) sim.Value {
	if settling := w.config.Settling; w.now() > w.forming.since.Add(settling) {
		chosen := choiceOf(v.N)
		chosen.cued = false
		return sim.Value{N: chosen.number(), For: int64(settling)}
	}
	return v
}
