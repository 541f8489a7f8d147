package workload

// The built-in client reports the responses that it got, and which errors are its own.

import (
	"fmt"

	"raftsim/internal/run/kind"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// takeError notes what keeps a run from a verdict: a response that the client cannot read could hide a wrong value.
func (c *client) takeError(o *history.Operation, m *messages.Message) {
	w := c.workload
	o.Response = m.Response
	if len(m.Redirects) > 0 {
		o.Redirect = m.Redirects[0].Answer + " " + m.Redirects[0].Location
	}
	if m.Operator {
		w.operatorErrors.add(o.Reason, o.Reason)
		c.ownError = "" // it repeats one for as long as that holds
	}
	var why string
	switch {
	case m.OwnError:
		why = fmt.Sprintf("raftsim's client cannot do %s: %s", o.Name, sim.Printable(o.Reason))
		if o.Final || !w.serves {
			c.ownError = why
		}
	case m.Undeclared:
		why = fmt.Sprintf("%s got %s from %s, a success without its result. List a part of that response under error or missing in %s",
			o.Name, sim.Printable(m.Response), o.EndedAt, w.config.File)
	}
	isChecked := o.Verb.Does != workplan.Unjudged || o.Verb.Optional || w.Plan.Model == workplan.OwnModel
	if isChecked && !m.Operator {
		w.judges.Doubt(why)
	}
}

// noteAttempts notes the requests of the operator. It reports them only at the end of its operation.
func (c *client) noteAttempts(o *history.Operation, m *messages.Message) {
	for _, a := range m.Attempts {
		text := fmt.Sprintf("has tried %s at %s for %s: %s", a.Request, a.Server, o.Label(), a.Result)
		c.workload.note(c.proc, kind.Told, text, "number", o.Number, "server", a.Server, "result", a.Result, "mark", -1)
	}
}
