package workload

// Faults wait until the cluster has formed. For the clients, that is an answer to the first two final operations, a read and a
// write, and the answer that the key formed demands. If the usual operations have not brought that write after a timeout, a client repeats it.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// forming has what the clients still wait for.
type forming struct {
	writer  *client // it repeats the first write; nil before
	written bool
	asker   *client      // of the key formed, or nil
	lacking []sim.ProcID // the servers that it has yet to ask with success
	since   sim.Time     // of the first answer
}

func (w *Workload) beginForming() {
	if at := slices.IndexFunc(w.clients, func(c client) bool { return c.kind.Formed.Operation != "" }); at >= 0 {
		w.forming.asker = &w.clients[at]
		w.forming.lacking = slices.Clone(w.clients[at].servers)
	}
}

// Formed reports whether the clients have had all answers that the faults wait for.
func (w *Workload) Formed() bool { return w.forming.written && len(w.forming.lacking) == 0 }

// LackToForm says why Formed is false.
func (w *Workload) LackToForm() string {
	f := &w.forming
	if !f.written || f.asker == nil {
		return "no " + w.Plan.Verbs[w.Plan.FirstWrite()].Name + " was answered"
	}
	text := fmt.Sprintf("the operation %s has not succeeded", f.asker.kind.Formed.Operation)
	if f.asker.kind.Formed.Each {
		text += " at " + stage.NameOf(f.lacking[0])
	}
	for _, o := range slices.Backward(w.History) {
		if o.Name == f.asker.kind.Formed.Operation && o.Reason != "" {
			return fmt.Sprintf("%s; the last error was %.200q", text, o.Reason)
		}
	}
	return text
}

// noteForming takes an answer.
func (c *client) noteForming(o *history.Operation) {
	w, f := c.workload, &c.workload.forming
	if w.Formed() {
		return
	}
	if f.since == 0 {
		f.since = w.Now()
	}
	f.written = f.written || o.Verb == &w.Plan.Verbs[w.Plan.FirstWrite()]
	if c == f.asker && o.Name == c.kind.Formed.Operation {
		f.lacking = slices.DeleteFunc(f.lacking, func(server sim.ProcID) bool { return server == o.Asked || !c.kind.Formed.Each })
	}
	isFirst := !w.serves
	w.serves = true
	w.config.Cluster.Progressed(isFirst)
}

// drawToForm returns the operation with which the client helps to see the cluster formed, if it has one.
func (c *client) drawToForm() (v sim.Value, has bool) {
	w, f := c.workload, &c.workload.forming
	isLate := len(w.once) == 0 && w.Now() > f.since.Add(w.config.Settling) // a key that is written once has its own writer
	needsWrite := !f.written && (isLate || w.config.OnlyForms)
	switch {
	case needsWrite && c.kind.Only == nil && (f.writer == nil || f.writer == c):
		f.writer = c
		return c.repeated(w.Plan.FirstWrite(), 0, c.servers), true
	case c == f.asker && len(f.lacking) > 0:
		return c.repeated(workplan.IndexOf(w.Plan.Verbs, c.kind.Formed.Operation), 0, f.lacking), true
	}
	return v, false
}

func (c *client) planToForm() {
	c.beginAt = sim.Never
	if v, has := c.drawToForm(); has {
		c.next, c.beginAt = workplan.ChoiceOf(v.N), c.workload.Now().Add(time.Duration(v.For))
	}
}

// repeated returns an operation that the client tries at once. After each failure it waits longer, and asks the next server.
func (c *client) repeated(verb, key int, servers []sim.ProcID) sim.Value {
	next := workplan.Choice{Verb: verb, Key: key, Server: servers[(int(c.id)-1+c.failures)%len(servers)]}
	pause := min(time.Duration(c.failures)*messages.RetryPause, max(messages.RetryPause, c.workload.config.Settling/2))
	return sim.Value{N: next.Number(), For: int64(pause)}
}

// thinnedWhileForming makes a slow start cheap: after the first timeout, a client does about one operation in each.
func (w *Workload) thinnedWhileForming(v sim.Value) sim.Value {
	if settling := w.config.Settling; w.Now() > w.forming.since.Add(settling) {
		chosen := workplan.ChoiceOf(v.N)
		chosen.Cued = false
		return sim.Value{N: chosen.Number(), For: int64(settling)}
	}
	return v
}
