package workload

// Checks can have optional operations, and further inputs and results, which clients exchange in messages of their own.

import (
	"encoding/json"
	"slices"
)

// is reports whether o is the optional operation with a name.
func (o *operation) is(name string) bool { return o.verb.optional && o.Name == name }

// has reports whether the plan has the optional operation with a name.
func (p *Plan) has(name string) bool {
	return slices.ContainsFunc(p.verbs, func(v verb) bool { return v.optional && v.name == name })
}

// setInput gives a placeholder its value.
func (o *operation) setInput(placeholder, value string) {
	if o.inputs.Values == nil {
		o.inputs.Values = map[string]string{}
	}
	o.inputs.Values[placeholder] = value
}

// exchangeExtras takes a message "inputs" or "results". A Go client names its operation, because a goroutine can outlive that.
func (c *client) exchangeExtras(m *message) reply {
	o := c.current
	switch {
	case o == nil, len(m.Calls) == 1 && uint64(m.Calls[0]) != o.Number:
	case m.Is == "inputs":
		return reply{Inputs: &o.inputs}
	default:
		if err := json.Unmarshal(m.Answer, &o.results); err != nil {
			c.workload.misuse(c.proc, "reports results of %s that this simrun cannot read: %v", o.Name, err)
		}
		for _, ch := range c.workload.checks {
			ch.takeResults(c, o)
		}
	}
	return reply{}
}
