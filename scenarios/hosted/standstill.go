package hosted

import (
	"fmt"

	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// noteStandstill writes what each process waits for. The run must end in this step, because a program
// cannot go on after it has shown its goroutines.
func (w *World) noteStandstill() {
	if w.stage.Events == nil {
		return
	}
	for _, c := range w.clients {
		if !c.done() {
			c.noteWait()
		}
	}
	for _, n := range w.nodes {
		if n.up() {
			n.sockets.NoteWaits(func(id sim.ProcID) *sockets.Stack { return w.node(id).sockets })
			n.noteWait()
		}
	}
}

// noteWait writes what a client waits for.
func (c *client) noteWait() {
	since := "it has never had an answer"
	if c.answeredAt != 0 {
		since = fmt.Sprintf("it has had no answer for %v", roughly(c.now().Sub(c.answeredAt)))
	}
	e, server := c.world.stage.Events, sim.ProcID(c.server+1)
	if !c.busy || c.replied {
		e.Add(c.proc, kind.Waits, fmt.Sprintf("tries one server after the other; %s. %v", since, c.failed), "for", "", "since", c.answeredAt, "number", c.seq)
		return
	}
	e.Add(c.proc, kind.Waits, fmt.Sprintf("waits for n%d to answer %s; %s. %v", server, c.command(), since, c.failed), "for", server, "since", c.answeredAt, "number", c.seq)
}

// noteWait writes what a program waits for on its own machine, with the stacks of its goroutines.
func (n *node) noteWait() {
	p := n.process
	var facts []string
	if p.syncs > 0 {
		facts = append(facts, "waits for a sync of its disk")
	}
	switch r := p.requests; {
	case r == nil:
		facts = append(facts, "does not serve clients")
	case r.open > 0:
		facts = append(facts, fmt.Sprintf("has not answered %s of clients", sentences.Counted(r.open, "request")))
	}
	for _, k := range p.datagrams {
		if unread, _ := k.Ready(); unread {
			facts = append(facts, fmt.Sprintf("has not read what has arrived at UDP port %d", k.Local().IP.Port()))
		}
	}
	values := []any{"for", "", "stack", dump.GroupStacks(p.instance.Stacks())}
	if facts == nil {
		facts, values = []string{"has replied to all requests of clients"}, append(values, "mark", -1)
	}
	n.world.stage.Events.Add(n.Proc, kind.Waits, sentences.List(facts), values...)
}
