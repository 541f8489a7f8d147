package explain

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// field matches a value behind the message of a log line, with its key.
	field = regexp.MustCompile(` ([\w.-]+)=("(?:[^"\\]|\\.)*"|\S*)`)
	// calledPlace matches the file and line of a goroutine's pause, and then its callers and the file that it uses.
	calledPlace = regexp.MustCompile(`\S+ \((\S+:\d+)\)(?:, called by \S+ \(\S+:\d+\))+(?:, with the file [^\s,;]+)?`)
	// quotedWord matches a string of JSON that needs no quotes.
	quotedWord = regexp.MustCompile(`"([\w/.+*-]+)"`)
)

// plainLines returns events with shorter log lines. A line loses the fields
// that its server has in many statements of its first start, unless their values are numbers.
func plainLines(events []Event, o *odd) []Event {
	const manyStatements = 4
	statements := make(map[[2]string][]string) // by server and field
	for _, e := range events {
		if !e.Log || !e.server || e.At >= o.serves {
			continue
		}
		for _, f := range field.FindAllStringSubmatch(e.Text, -1) {
			if key := [2]string{e.Procs[0], f[0]}; strings.HasPrefix(f[2], `"`) && !slices.Contains(statements[key], e.same) {
				statements[key] = append(statements[key], e.same)
			}
		}
	}
	for i := range events {
		if e := &events[i]; e.Log && e.server {
			e.Text = field.ReplaceAllStringFunc(e.Text, func(f string) string {
				if len(statements[[2]string{e.Procs[0], f}]) >= manyStatements {
					return ""
				}
				return f
			})
		} else if e.operation {
			e.Text = plainJSON(e.Text)
		}
	}
	return events
}

// plainJSON returns a text whose JSON has fewer quotes, and blanks at which a line can end.
func plainJSON(text string) string {
	at := strings.Index(text, `{"`)
	if at < 0 {
		return text
	}
	spaced := strings.NewReplacer(`,"`, `, "`, `},{`, `}, {`).Replace(text[at:])
	return text[:at] + quotedWord.ReplaceAllString(spaced, "$1")
}

// withShortPlaces returns rows in which a fault has only the file and line of a place that an earlier one has named.
func (p *page) withShortPlaces(rows []row) []row {
	rows = slices.Clone(rows)
	for i, r := range rows {
		found := calledPlace.FindStringSubmatch(r.Text)
		if p.All || !r.Disturbance || found == nil {
			continue
		}
		whole, line := found[0], found[1]
		if p.places[line] == whole {
			rows[i].Text = strings.Replace(r.Text, whole, line+" (as above)", 1)
		}
		p.places[line] = whole
	}
	return rows
}
