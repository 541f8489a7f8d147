package guest

import (
	"encoding/json"
	"strconv"

	"raftsim/scenarios/record"
)

// rows is a JSON array of arrays. Runs have ten thousands of rows, so it is written without
// reflection.
type rows struct {
	b     []byte
	first bool // the next value is the first one of its row
}

// row begins a new row.
func (r *rows) row() {
	if len(r.b) > 0 {
		r.b = append(r.b, "],"...)
	}
	r.b, r.first = append(r.b, '['), true
}

func (r *rows) comma() {
	if !r.first {
		r.b = append(r.b, ',')
	}
	r.first = false
}

func (r *rows) number(n int64) {
	r.comma()
	r.b = strconv.AppendInt(r.b, n, 10)
}

func (r *rows) text(s string) {
	r.comma()
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			quoted, _ := json.Marshal(s) // of a string: it has no error
			r.b = append(r.b, quoted...)
			return
		}
	}
	r.b = append(append(append(r.b, '"'), s...), '"')
}

// event begins the row of an event: number, time, process, text, and values as an object.
func (r *rows) event(e *record.Event, values []record.Value) {
	r.row()
	r.number(int64(e.Number))
	r.number(int64(e.At))
	r.text(e.Proc)
	r.text(e.Text)
	r.open('{')
	for _, v := range values {
		r.text(v.Name)
		r.b, r.first = append(r.b, ':'), true
		r.value(v.Is)
	}
	r.close('}')
}

// exact is the largest whole number that JavaScript holds exactly.
const exact = 1<<53 - 1

// value adds a value of an event. A larger number than JavaScript can hold becomes a text.
func (r *rows) value(is any) {
	switch v := is.(type) {
	case int64:
		if v > exact || v < -exact {
			r.text(strconv.FormatInt(v, 10))
		} else {
			r.number(v)
		}
	case string:
		r.text(v)
	case []int64:
		r.open('[')
		for _, n := range v {
			r.value(n)
		}
		r.close(']')
	case []string:
		r.open('[')
		for _, s := range v {
			r.text(s)
		}
		r.close(']')
	default:
		r.comma()
		r.b = append(r.b, "null"...)
	}
}

func (r *rows) open(bracket byte) {
	r.comma()
	r.b, r.first = append(r.b, bracket), true
}

func (r *rows) close(bracket byte) { r.b, r.first = append(r.b, bracket), false }

// appendTo appends the array, and empties it.
func (r *rows) appendTo(dst []byte) []byte {
	dst = append(append(dst, '['), r.b...)
	if len(r.b) > 0 {
		dst = append(dst, ']')
	}
	r.b = r.b[:0]
	return append(dst, ']')
}
