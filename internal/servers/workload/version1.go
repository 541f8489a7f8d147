package workload

import (
	"encoding/json"

	"raftsim/internal/servers/messages"
)

// handleVersion1 is handle for released copies of package simclient, and for package requests. Their messages lack the field
// Positions: an outcome has the list as its argument, and an operation has it as the answer of a record.
func (d *device) handleVersion1(m *messages.Message) messages.Reply {
	if len(m.Args) == 1 {
		_ = json.Unmarshal([]byte(m.Args[0]), &m.Positions) // other messages have other arguments, and no positions
	}
	r := d.handle(m)
	if len(r.Positions) > 0 {
		text, _ := json.Marshal(r.Positions) // it has only plain values
		r.History, r.Positions = []messages.Record{{Answer: text}}, nil
	}
	return r
}
