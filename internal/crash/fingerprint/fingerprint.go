// Package fingerprint tells apart the runs of one finding, because several bugs can have one identity.
//
// An identity must be the same in all runs of a bug, so it has few facts. A fingerprint has more, and some of them
// vary by chance. So it names no finding and decides no verdict. It only chooses the runs that get a seed file.
package fingerprint

import (
	"slices"
	"strings"
)

// Fingerprint is what a run did when it broke a rule. Each field is a set, with one element on each line, so that
// violations stay comparable. The zero value says nothing.
type Fingerprint struct {
	// Calls has the stack of a panic as one element, or the places at which goroutines wait in a standstill.
	Calls     string `json:"calls,omitempty"`
	Operation string `json:"operation,omitempty"` // the verb that got the wrong answer, or no answer
	Lines     string `json:"lines,omitempty"`     // the kinds of log lines before it, the oldest first; see Usual.Split
	Last      string `json:"last,omitempty"`      // the last ones that Usual.Split has taken from Lines
}

// Set returns a field with these elements. It leaves out duplicates and empty ones.
func Set(elements []string) string {
	var set []string
	for _, e := range elements {
		if e != "" && !slices.Contains(set, e) {
			set = append(set, e)
		}
	}
	return strings.Join(set, "\n")
}

func elements(set string) []string {
	return strings.FieldsFunc(set, func(r rune) bool { return r == '\n' })
}

// without returns the elements of a set that another one lacks.
func without(set, other string) []string {
	has := elements(other)
	return slices.DeleteFunc(elements(set), func(e string) bool { return slices.Contains(has, e) })
}

// mostNamed is the most elements of a field that Beside names.
const mostNamed = 3

// Beside says what tells f from another fingerprint: `operation "put"; log lines "disk is full"`. It names what only
// f has, and if a field has nothing of its own, what that lacks.
func (f Fingerprint) Beside(other Fingerprint) string {
	var parts []string
	describe := func(name, own, others string) {
		named := without(own, others)
		if len(named) == 0 {
			name, named = "without the "+name, without(others, own)
		}
		if len(named) > 0 {
			parts = append(parts, name+` "`+strings.Join(named[max(0, len(named)-mostNamed):], `", "`)+`"`)
		}
	}
	describe("calls", f.Calls, other.Calls)
	describe("operation", f.Operation, other.Operation)
	describe("log lines", f.Lines, other.Lines)
	if len(parts) == 0 {
		describe("last log lines", f.Last, other.Last)
	}
	return strings.Join(parts, "; ")
}
