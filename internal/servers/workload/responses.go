package workload

// The built-in client reports the responses that it got, and which errors are its own.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// takeError notes what keeps a run from a verdict: a response that the client cannot read could hide a wrong value.
func (c *client) takeError(o *operation, m *message) {
	w := c.workload
	o.response = m.Response
	if m.Operator {
		w.operatorErrors.add(o.reason, o.reason)
		c.ownError = "" // it repeats one for as long as that holds
	}
	var why string
	switch {
	case m.OwnError:
		why = fmt.Sprintf("raftsim's client cannot do %s: %s", o.Name, sim.Printable(o.reason))
		if o.Final || !w.serves {
			c.ownError = why
		}
	case m.Undeclared:
		why = fmt.Sprintf("%s got %s from %s, a success without its result. List a part of that response under error or missing in %s",
			o.Name, sim.Printable(m.Response), o.endedAt, w.config.File)
	}
	isChecked := o.verb.does != unjudged || o.verb.optional || w.plan.model == ownModel
	if isChecked && !m.Operator {
		w.unchecked = cmp.Or(w.unchecked, why)
	}
}

// noteAttempts notes the requests of the operator. It reports them only at the end of its operation.
func (c *client) noteAttempts(o *operation, m *message) {
	for _, a := range m.Attempts {
		text := fmt.Sprintf("has tried %s at %s for %s: %s", a.Request, a.Server, o.name(), a.Result)
		c.workload.note(c.proc, kind.Told, text, "number", o.Number, "server", a.Server, "result", a.Result, "mark", -1)
	}
}

// quoteResponses returns a sentence with the responses to the wrong operation, which is the first one, and to the writes.
func quoteResponses(named []*operation) string {
	var quotes []string
	for i, o := range named {
		if o.response != "" && (i == 0 || o.outcome != unknown && !o.isRead()) {
			quotes = append(quotes, fmt.Sprintf("%s got %#q from %s", o.name(), o.response, o.endedAt))
		}
	}
	if quotes == nil {
		return ""
	}
	return ". " + strings.Join(quotes, "; ")
}

// hasAdvice reports whether a missing rule may explain the wrong answer of a violation.
func (ch *keyCheck) hasAdvice(v checker.Violation) bool {
	wrong := v.Against.Operations[0]
	return slices.ContainsFunc(ch.history, func(o *operation) bool {
		return o.client == wrong.Client && o.Number == wrong.Seq && o.advice != ""
	})
}
