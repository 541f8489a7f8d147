package requests

// A new field of JSON in Table, operation or report would move the runs of all files. So the keys for positions, watches,
// transactions and leases have types and messages of their own, which only a client with Table.Extended uses.

import (
	"bytes"
	"encoding/json"
	"maps"
	"time"
)

// Extras has such keys of a request.
type Extras struct {
	Events             *EventFields `json:",omitempty"` // of a watch
	ReadsInTransaction bool         `json:",omitempty"` // it is a scan or a get-put
	RowKey, RowValue   string       `json:",omitempty"` // paths in each row of a scan or a take

	// Position and CurrentPosition say where the response has these numbers: see answer.numberAt.
	Position, CurrentPosition string `json:",omitempty"`
}

// Inputs is what the simulator has chosen for an operation, beyond simclient.Op.
type Inputs struct {
	Watch *WatchInputs `json:",omitempty"`
	Steps []Access     `json:",omitempty"` // of a txn

	Values map[string]string `json:",omitempty"` // of further placeholders, without their braces
}

// Results is what a client reports about an operation, beyond its answer.
type Results struct {
	Steps []Access `json:",omitempty"` // that replace those of Inputs

	Position        *uint64 `json:",omitempty"` // of the write, or of the value that was read
	CurrentPosition *uint64 `json:",omitempty"` // that the server had reached
}

// createName is the key of Table.Create.
const createName = "create"

// Text returns the content of the file at TablePath. With Extended, a second line has the extras.
func (t *Table) Text() string {
	text, _ := json.Marshal(t) // the types allow no error
	if !t.Extended {
		return string(text)
	}
	extras := map[string]Extras{}
	for name, r := range t.Operations {
		extras[name] = r.Extras
	}
	if t.Create != nil {
		extras[createName] = t.Create.Extras
	}
	second, _ := json.Marshal(extras)
	return string(text) + "\n" + string(second)
}

// parse is the inverse of Text.
func (t *Table) parse(text []byte) error {
	first, second, extended := bytes.Cut(text, []byte("\n"))
	if err := json.Unmarshal(first, t); err != nil || !extended {
		return err
	}
	var extras map[string]Extras
	err := json.Unmarshal(second, &extras)
	for name, r := range t.Operations {
		r.Extras = extras[name]
		t.Operations[name] = r
	}
	if t.Create != nil {
		t.Create.Extras = extras[createName]
	}
	t.Extended = true
	return err
}

// carryOutExtended asks for the inputs of an operation, does it, and reports its results. Run sees any error of the device.
func (c *client) carryOutExtended(op operation, deadline time.Time, out *json.Encoder, in *json.Decoder) report {
	var r struct{ Inputs Inputs }
	_ = out.Encode(message{Version: version, report: report{Is: "inputs"}})
	_ = in.Decode(&r)
	op.inputs = r.Inputs
	if c.Values == nil {
		c.Values = map[string]string{}
	}
	maps.Copy(c.Values, r.Inputs.Values)
	end := c.carryOut(op, deadline)
	_ = out.Encode(message{Version: version, report: report{Is: "results", Answer: end.results}})
	_ = in.Decode(new(reply))
	return end
}
