package requests

import (
	"cmp"
	"fmt"
	"time"
)

// Receipt is the placeholder for a field of the response that has delivered a message: ${receipt id}.
const Receipt = "receipt"

// delivery is a message in the response to a take.
type delivery struct{ row, whole answer }

// field looks in the row of the message first.
func (d *delivery) field(place string) (string, error) {
	for _, a := range []answer{d.row, d.whole} {
		if text := a.textAt(place); text != "" {
			return text, nil
		}
	}
	return "", fmt.Errorf("the response to take has no field %s for ${receipt}: %v", place, d.whole)
}

// messagesIn is Request.result for a take. It keeps each delivery for its ack.
func (c *client) messagesIn(r Request, a answer, means Meaning) (values []string, advice string) {
	if means == Missing && !r.hasField(a) || a.text == "" {
		return nil, ""
	}
	listing := Request{Result: List, Field: r.Field}
	if r.Extras.RowValue != "" {
		listing.Field = cmp.Or(r.Field, ".")
	}
	rows, found := listing.values(a)
	if line := a.textAt(r.Field); !found && c.Redis && line != "" {
		rows, found = []string{line}, true
	}
	if !found {
		return nil, fmt.Sprintf("The answer has no JSON field %s. Correct the key json, or add %s if it means that the queue is empty", listing.Field, a.asRule(Missing, ""))
	}
	if c.taken == nil {
		c.taken = map[string]*delivery{}
	}
	for _, row := range rows {
		value, d := row, &delivery{whole: a}
		if r.Extras.RowValue != "" {
			d.row.text = row
			value = d.row.textAt(r.Extras.RowValue)
		}
		switch {
		case row == "", row == "null":
			continue
		case value == "":
			return nil, fmt.Sprintf("The message %.80s has no field %s. Correct the keys json and row_value", row, r.Extras.RowValue)
		case r.Base64:
			value = Row{Value: value}.decoded().Value
		}
		values, c.taken[value] = append(values, value), d
	}
	return values, ""
}

// acknowledge sends the ack for a message that this client has taken.
func (c *client) acknowledge(op operation, deadline time.Time) report {
	r := c.Operations[op.Name]
	op.delivery = c.taken[op.Value]
	delete(c.taken, op.Value)
	if _, err := op.fill(fmt.Sprint(r.Words, r.Headers, r.Body), asItIs); err != nil {
		return report{Is: failed, Text: err.Error(), OwnError: true}
	}
	return c.ask(r, op, deadline)
}
