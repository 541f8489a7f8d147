package workload

import (
	"fmt"
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// The record has the few bulk writes outside of bursts, so that explain can follow a lost one. The story has none of them.

// recordWrite adds the beginning or the end of a client's write to the outages and to the record.
func (ch *bulkCheck) recordWrite(c *bulkClient) {
	switch {
	case c.op.isInBurst || c.op.client >= FirstBulkClient+FewBulkClients:
		return
	case c.task != noTask:
		ch.outages.Begin(int64(ch.now()))
	default:
		ch.outages.End(int64(ch.now()), c.op.outcome == answered)
	}
	e := ch.config.Run.Events
	if e == nil {
		return
	}
	o := ch.whole(c.key, c.op)
	switch who := ch.showClient(o); {
	case c.task != noTask:
		e.Add(who, kind.Invoked, fmt.Sprintf("begins %s at %s: %s", o.name(), o.Server, o.what()),
			"number", o.Number, "what", o.what(), "key", o.Key, "asked", o.Server, "bulk", true)
	case o.outcome == answered:
		e.Add(who, kind.Completed, "has the response to "+o.name()+": ok", "number", o.Number, "answer", "ok", "server", stage.NameOf(c.server))
	default:
		e.Add(who, kind.Abandoned, "gives up "+o.name(), "number", o.Number, "failed", o.outcome == failed)
	}
}

// showClient returns the client of an operation, and adds it to the processes of the record.
func (ch *bulkCheck) showClient(o *operation) sim.ProcID {
	who := stage.ClientBase + sim.ProcID(o.client)
	if e := ch.config.Run.Events; e != nil && !slices.Contains(ch.shown, who) {
		ch.shown = append(ch.shown, who)
		e.AddProcess(who, "client")
	}
	return who
}
