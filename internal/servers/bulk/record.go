package bulk

import (
	"fmt"
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/sim"
)

// The record has the few bulk writes outside of bursts, so that explain can follow a lost one. The story has none of them.

// recordWrite adds the beginning or the end of a client's write to the outages and to the record.
func (ch *Writers) recordWrite(c *Writer) {
	switch {
	case c.op.isInBurst || c.op.client >= FirstClient+FewClients:
		return
	case c.task != noTask:
		ch.host.Outages.Begin(int64(ch.log.Now()))
	default:
		ch.host.Outages.End(int64(ch.log.Now()), c.op.outcome == history.Answered)
	}
	e := ch.host.Run.Events
	if e == nil {
		return
	}
	o := ch.whole(c.key, c.op)
	switch who := ch.showClient(o); {
	case c.task != noTask:
		e.Add(who, kind.Invoked, fmt.Sprintf("begins %s at %s: %s", o.Label(), o.Server, o.What()),
			"number", o.Number, "what", o.What(), "key", o.Key, "asked", o.Server, "bulk", true)
	case o.Outcome == history.Answered:
		e.Add(who, kind.Completed, "has the response to "+o.Label()+": ok", "number", o.Number, "answer", "ok", "server", stage.NameOf(c.server))
	default:
		e.Add(who, kind.Abandoned, "gives up "+o.Label(), "number", o.Number, "failed", o.Outcome == history.Failed)
	}
}

// showClient returns the client of an operation, and adds it to the processes of the record.
func (ch *Writers) showClient(o *history.Operation) sim.ProcID {
	who := stage.ClientBase + sim.ProcID(o.ClientID)
	if e := ch.host.Run.Events; e != nil && !slices.Contains(ch.shown, who) {
		ch.shown = append(ch.shown, who)
		e.AddProcess(who, "client")
	}
	return who
}
