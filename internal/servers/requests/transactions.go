package requests

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
)

// Access is a read or a write in a transaction: see simclient.Step.
type Access struct {
	Write      bool
	Key, Value string
}

// Row is an element of a listing. Key is "" if the listing has only values.
type Row struct{ Key, Value string }

// readInTransaction completes the report of a scan or a get-put.
func (r Request) readInTransaction(op operation, end report) report {
	r.Field = op.fillPath(r.Field)
	switch means := r.meaning(end.last); {
	case end.Is != answered:
		end.Undeclared = end.Advice != "" && means == Success
	case r.Result != List && means == Missing && end.last.failed: // this error does not say whether the write was made
		end.Is, end.Answer = unknown, nil
	case r.Result == List && (means == Success || r.hasField(end.last)):
		rows, err := r.rowsIn(end.last.text)
		end.Answer = rows
		if err != nil {
			end.Is, end.Answer = unknown, nil
			end.Text, end.OwnError = err.Error(), true
		}
	}
	return end
}

// rowsIn returns the decoded rows of a listing.
func (r Request) rowsIn(listing string) ([]Row, error) {
	var rows []Row
	for _, row := range r.elementsIn(listing) {
		element := row.Value
		if element == "null" {
			continue
		}
		var err error
		if r.Extras.RowValue != "" {
			row.Value, err = fieldOfRow(element, r.Extras.RowValue)
		} else if strings.IndexAny(element, "{[") == 0 {
			err = fmt.Errorf("the row %.80s is not a value: name the list with json, and the field of a row with row_value", element)
		}
		if err == nil && r.Extras.RowKey != "" {
			row.Key, err = fieldOfRow(element, r.Extras.RowKey)
		}
		if err != nil {
			return nil, err
		}
		if r.Base64 {
			row = row.decoded()
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// elementsIn returns the lines of a listing, the elements of its array, or the members of its object.
func (r Request) elementsIn(listing string) (all []Row) {
	isOneRow := r.Extras.RowValue != "" && strings.HasPrefix(listing, "{")
	if r.Field == "" && json.Valid([]byte(listing)) && !isOneRow {
		r.Field = "."
	}
	r.Base64 = false
	texts, _ := r.values(answer{text: listing})
	_, isArray := valuesAt(listing, r.Field+".0")
	isSingle := r.Field != "" && !isArray && len(texts) == 1
	if isSingle && strings.HasPrefix(texts[0], "{") && json.Valid([]byte(texts[0])) {
		return membersOf(texts[0])
	}
	for _, text := range texts {
		all = append(all, Row{Value: text})
	}
	return all
}

// membersOf takes a valid object. Unlike a map, it keeps repeated names.
func membersOf(object string) (all []Row) {
	in := json.NewDecoder(strings.NewReader(object))
	_, _ = in.Token()
	for in.More() {
		var value json.RawMessage
		name, _ := in.Token()
		_ = in.Decode(&value)
		row := Row{Key: fmt.Sprint(name), Value: string(value)}
		_ = json.Unmarshal(value, &row.Value) // what is not a string stays as it is
		all = append(all, row)
	}
	return all
}

func fieldOfRow(row, path string) (string, error) {
	texts, found := valuesAt(row, path)
	if !found {
		return "", fmt.Errorf("the row %.80s has no field %s: correct the keys json, row_key and row_value", row, path)
	}
	return strings.Join(texts, "\n"), nil
}

// decoded undoes base64. Some servers encode only the value, so the key must then end like "k0".
func (row Row) decoded() Row {
	if plain, err := base64.StdEncoding.DecodeString(row.Value); err == nil {
		row.Value = string(plain)
	}
	plain, err := base64.StdEncoding.DecodeString(row.Key)
	if err == nil && strings.HasSuffix(strings.TrimRight(string(plain), "0123456789"), "k") {
		row.Key = string(plain)
	}
	return row
}
