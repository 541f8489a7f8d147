package recordfile

import (
	"bytes"
	"encoding/json/jsontext"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"raftsim/scenarios/record"
	"raftsim/sim"
)

// eventReader reads the lines of events token by token, many times as fast as decode. It gives up on a line with an error or an
// unknown field, which decode then reads. Events share equal names, texts and lists, which tools must not change.
type eventReader struct {
	line   bytes.Buffer
	tokens jsontext.Decoder
	isOdd  bool             // it gives up on this line
	recent [1 << 12]decoded // by a hash of their JSON
}

// decoded is a string or a list.
type decoded struct {
	json   string
	is     any  // as the value of an event
	isLine bool // it is a printable string, which can also be a name or a text
}

// lenient saves the search for duplicates. As with decode, the last field counts.
var lenient = jsontext.AllowDuplicateNames(true)

// read fills an event, and reports whether it could. It reuses the memory of the values.
func (r *eventReader) read(line []byte, e *record.Event) bool {
	r.line, r.isOdd = *bytes.NewBuffer(line), false
	r.tokens.Reset(&r.line, lenient)
	*e = record.Event{Values: e.Values[:0]}
	for r.expect('{'); r.hasMore(); {
		switch string(r.next()) {
		case `"n"`:
			e.Number = r.count()
		case `"step"`:
			e.Step = r.count()
		case `"at"`:
			e.At = sim.Time(r.count())
		case `"cause"`:
			e.Cause = r.count()
		case `"proc"`:
			e.Proc = r.text()
		case `"kind"`:
			e.Kind = r.text()
		case `"text"`:
			e.Text = r.text()
		case `"values"`:
			for r.expect('{'); r.hasMore(); {
				e.Values = append(e.Values, record.Value{Name: r.text(), Is: r.value()})
			}
			r.expect('}')
		default:
			return false
		}
	}
	r.expect('}')
	return !r.isOdd && len(bytes.TrimSpace(line[r.tokens.InputOffset():])) == 0
}

func (r *eventReader) need(condition bool) { r.isOdd = r.isOdd || !condition }

func (r *eventReader) hasMore() bool { return !r.isOdd && r.tokens.PeekKind() == '"' }

func (r *eventReader) expect(bracket jsontext.Kind) {
	token, err := r.tokens.ReadToken()
	r.need(err == nil && token.Kind() == bracket)
}

// next returns the JSON of the next name or value.
func (r *eventReader) next() jsontext.Value {
	json, err := r.tokens.ReadValue()
	r.need(err == nil)
	return json
}

func (r *eventReader) count() uint64 {
	n, err := strconv.ParseUint(string(r.next()), 10, 63)
	r.need(err == nil)
	return n
}

func (r *eventReader) text() string {
	d := r.shared(r.next())
	text, _ := d.is.(string)
	r.need(d.isLine)
	return text
}

func (r *eventReader) value() any {
	json := r.next()
	if json.Kind() != '0' {
		return r.shared(json).is
	}
	n, err := strconv.ParseInt(string(json), 10, 64)
	r.need(err == nil)
	return n
}

// shared decodes a string or a list, unless a recent event has the same one.
func (r *eventReader) shared(json jsontext.Value) *decoded {
	d := &r.recent[xxhash.Sum64(json)%uint64(len(r.recent))]
	if d.json == string(json) {
		return d
	}
	fresh := decoded{json: string(json)}
	if json.Kind() == '"' && bytes.IndexByte(json, '\\') < 0 {
		text := sim.Printable(fresh.json[1 : len(json)-1])
		fresh.is, fresh.isLine = text, true
	} else if is, err := parseValue(json); err == nil {
		text, isText := is.(string)
		fresh.is, fresh.isLine = is, isText && text == sim.Printable(text)
	} else {
		fresh, r.isOdd = decoded{}, true
	}
	*d = fresh
	return d
}
