package workload

// Checks can have optional operations, and further inputs and results, which clients exchange in messages of their own.

import (
	"encoding/json"

	"raftsim/internal/servers/messages"
)

// exchangeExtras takes a message "inputs" or "results". A Go client names its operation, because a goroutine can outlive that.
func (c *client) exchangeExtras(m *messages.Message) messages.Reply {
	o := c.current
	switch {
	case o == nil, len(m.Calls) == 1 && uint64(m.Calls[0]) != o.Number:
	case m.Is == "inputs":
		return messages.Reply{Inputs: &o.Inputs}
	default:
		if err := json.Unmarshal(m.Answer, &o.Results); err != nil {
			c.workload.misuse(c.proc, "reports results of %s that this simrun cannot read: %v", o.Name, err)
		}
		for _, ch := range c.workload.checks {
			ch.takeResults(c, o)
		}
	}
	return messages.Reply{}
}
