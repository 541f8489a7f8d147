package recorded

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/sim"
)

// entry is one map of a file, or one event of a log: a whole operation, or half of one.
type entry struct {
	line                   int
	kind                   string // of an event: invoke, ok, fail or info; "" for a whole operation
	client, verb           string
	key, value, old, found *value // nil if the entry does not have the field
	start, end             value
	reason                 string // the error
	refused                bool   // "ok" is false
	indexed                bool
	index                  int64
	others                 []string // names of fields that mean nothing to the reader
}

const exampleLine = `{"client": 1, "op": "write", "value": 5, "start": 10, "end": 25}`

// names are those of an operation in JSON lines.
var names = []string{"client", "op", "key", "value", "old", "ok", "found", "error", "start", "end"}

// addValues adds the maps of JSON or EDN.
func (b *builder) addValues(text string) error {
	return b.eachMap(&stream{reader: reader{text: text, line: 1}, example: exampleLine}, b.addMap)
}

func (b *builder) addMap(line int, fields []value, json bool) error {
	if b.entries == 0 && json {
		b.compare = asJSON
	}
	e, err := b.entryOf(line, fields)
	switch {
	case err != nil:
		return err
	case e.kind != "":
		return b.addEvent(&e)
	case len(e.others) > 0:
		advice := "must be one of " + strings.Join(names, ", ")
		if near := sim.Nearest(e.others[0], names); near != "" {
			advice = fmt.Sprintf("did you mean %q?", near)
		}
		if e.verb == "" && hasListOfMaps(fields) {
			advice = "if the map has a list of operations, save only that list"
		}
		return problemAt(line, "unknown name %q: %s", shortened(e.others[0]), advice)
	}
	return b.addWhole(&e)
}

func hasListOfMaps(fields []value) bool {
	return slices.ContainsFunc(fields, func(v value) bool { return v.isList() && len(v.list) > 0 && !v.list[0].isScalar() })
}

// otherNames has two names for one field: that of JSON lines, and that of Jepsen.
var otherNames = [...][2]string{{"client", "process"}, {"op", "f"}, {"start", "time"}}

// entryOf sorts the fields of a map.
func (b *builder) entryOf(line int, fields []value) (entry, error) {
	e := entry{line: line}
	present := make([]string, 0, 16)
	for i := 0; i < len(fields); i += 2 {
		name := fields[i].name()
		if at := slices.Index(present, name); at >= 0 && fields[2*at+1].notation(asEDN) != fields[i+1].notation(asEDN) {
			b.remark(line, "the field %q stands twice, with different values. The last one counts.", shortened(name))
		}
		present = append(present, name)
	}
	event := slices.Contains(present, "type")
	for i, name := range present {
		item := &fields[2*i+1]
		if hidden(name, present, event) {
			b.unjudged(line, name)
			continue
		}
		switch name {
		case "client", "process":
			e.client = item.plain()
		case "op", "f":
			e.verb = item.name()
		case "type":
			e.kind = item.name()
		case "key":
			e.key = new(*item)
		case "value":
			e.value = new(*item)
		case "old":
			e.old = new(*item)
		case "found":
			e.found = new(*item)
		case "start", "time":
			e.start = *item
		case "end":
			e.end = *item
		case "error":
			e.reason = reasonOf(item)
		case "ok":
			text := item.plain()
			if e.refused = text == "false"; !e.refused && text != "true" {
				return e, problemAt(line, `"ok" is %s, but must be true or false`, shortened(text))
			}
		case "index":
			at, ok := parseMoment(item)
			if e.index, e.indexed = at.whole, ok; event {
				continue
			}
			fallthrough
		default:
			e.others = append(e.others, name)
		}
	}
	return e, nil
}

// joinOld gives a cas the value [old new], unless its event has that already.
func (e *entry) joinOld() {
	if e.verb != "cas" || e.old == nil || e.value == nil {
		return
	}
	if e.kind == "" || !e.value.isPair() || !e.old.isNothing() && e.old.notation(asEDN) != e.value.list[0].notation(asEDN) {
		e.value = &value{kind: kindList, list: []value{*e.old, *e.value}}
	}
}

// hidden reports whether a map has both names of a field, and the other one counts. In an event it
// is that of Jepsen.
func hidden(name string, present []string, event bool) bool {
	for _, pair := range otherNames {
		if event && name == pair[0] {
			return slices.Contains(present, pair[1])
		}
		if !event && name == pair[1] {
			return slices.Contains(present, pair[0])
		}
	}
	return false
}

// reasonOf returns the text of an error, or "" for what programs write if there is none.
func reasonOf(v *value) string {
	switch text := v.plain(); strings.ToLower(text) {
	case "null", "false", "0", "[]", "{}", "<nil>", "nil", "none", "ok", "success":
		return ""
	default:
		return text
	}
}
