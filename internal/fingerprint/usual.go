package fingerprint

import (
	"slices"
	"strings"
)

const (
	rareShare = 20     // a rare line is in at most one of so many runs that pass
	rareLines = 6      // the most lines that Rare leaves
	mostKinds = 10_000 // of lines that are counted; a server may put random words into its messages
)

// Usual counts the log lines of runs that pass. A server logs much after each fault, and that says nothing about a bug.
// The zero value has no runs. It is plain data, so a checkpoint can have it.
type Usual struct {
	runs  uint64
	lines []usualLine // sorted
}

type usualLine struct {
	text string
	runs uint64
}

// Add counts a run with a Set of lines.
func (u *Usual) Add(lines string) {
	u.runs++
	for _, text := range elements(lines) {
		at, found := u.find(text)
		switch {
		case found:
			u.lines[at].runs++
		case len(u.lines) < mostKinds:
			u.lines = slices.Insert(u.lines, at, usualLine{text: strings.Clone(text), runs: 1})
		}
	}
}

// Rare returns a fingerprint with only the last of its lines that are rare.
func (u *Usual) Rare(f Fingerprint) Fingerprint {
	rare := slices.DeleteFunc(elements(f.Lines), func(text string) bool {
		at, found := u.find(text)
		return found && u.lines[at].runs*rareShare > u.runs
	})
	f.Lines = Set(rare[max(0, len(rare)-rareLines):])
	return f
}

func (u *Usual) find(text string) (at int, found bool) {
	return slices.BinarySearchFunc(u.lines, text, func(l usualLine, text string) int { return strings.Compare(l.text, text) })
}
