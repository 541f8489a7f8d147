package fingerprint

import (
	"slices"
	"strings"
)

const (
	rareShare = 20     // a rare line is in at most one of so many runs that pass
	mostLines = 6      // that Split leaves in a field
	mostKinds = 10_000 // of lines that are counted; a server may put random words into its messages
)

// Usual counts the log lines of runs that pass. A server logs much after each fault, and that says little about a bug.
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

// Split returns a fingerprint that has only its last rare lines in Lines, and its last usual ones in Last.
func (u *Usual) Split(f Fingerprint) Fingerprint {
	var rare, usual []string
	for _, text := range elements(f.Lines) {
		at, found := u.find(text)
		if found && u.lines[at].runs*rareShare > u.runs {
			usual = append(usual, text)
		} else {
			rare = append(rare, text)
		}
	}
	f.Lines, f.Last = Set(rare[max(0, len(rare)-mostLines):]), Set(usual[max(0, len(usual)-mostLines):])
	return f
}

func (u *Usual) find(text string) (at int, found bool) {
	return slices.BinarySearchFunc(u.lines, text, func(l usualLine, text string) int { return strings.Compare(l.text, text) })
}
