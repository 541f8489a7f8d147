package output

import (
	"strings"

	"raftsim/internal/servers/requests"
)

// Printed is what the process of a step has written.
type Printed struct{ all, standard []byte }

// Write takes bytes of the standard output.
func (p *Printed) Write(b []byte) (int, error) {
	p.standard = appendUpTo(p.standard, b)
	p.AddError(b)
	return len(b), nil
}

// AddError takes bytes of the standard error.
func (p *Printed) AddError(b []byte) { p.all = appendUpTo(p.all, b) }

func (p *Printed) String() string { return strings.TrimSpace(string(p.all)) }

func appendUpTo(text, more []byte) []byte {
	const mostBytes = 2 << 20
	return append(text, more[:min(len(more), mostBytes-len(text))]...)
}

// Field returns a part that is not empty. The standard output comes first, because logs go to the standard error.
func (p *Printed) Field(name string) (value string, found bool) {
	for _, text := range []string{strings.TrimSpace(string(p.standard)), p.String()} {
		if value, found := requests.FieldOf(text, name); found && value != "" && !strings.Contains(value, "\x00") {
			return value, true
		}
	}
	return "", false
}
