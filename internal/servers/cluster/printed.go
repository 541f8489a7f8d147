package cluster

import (
	"strings"

	"raftsim/internal/servers/requests"
)

// printed is what the process of a step has written.
type printed struct{ all, standard []byte }

func (p *printed) Write(b []byte) (int, error) {
	p.standard = appendUpTo(p.standard, b)
	p.addError(b)
	return len(b), nil
}

func (p *printed) addError(b []byte) { p.all = appendUpTo(p.all, b) }

func (p *printed) String() string { return strings.TrimSpace(string(p.all)) }

func appendUpTo(text, more []byte) []byte {
	const mostBytes = 2 << 20
	return append(text, more[:min(len(more), mostBytes-len(text))]...)
}

// field returns a part that is not empty. The standard output comes first, because logs go to the standard error.
func (p *printed) field(name string) (value string, found bool) {
	for _, text := range []string{strings.TrimSpace(string(p.standard)), p.String()} {
		if value, found := requests.FieldOf(text, name); found && value != "" && !strings.Contains(value, "\x00") {
			return value, true
		}
	}
	return "", false
}
