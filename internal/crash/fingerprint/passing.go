package fingerprint

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Line is a log line that stands for its kind in a run.
type Line struct {
	Kind  uint32 // see logs.Kinds
	Step  uint64
	Text  string
	Grave bool // the program does not call it routine
}

// MostKinds bounds the kinds of a run and of Passing, because a server may put random words into its messages.
const MostKinds = 1500

// Passing counts the kinds of log lines in passing runs. It is plain data, and small enough for a seed file.
type Passing struct {
	Runs  uint64
	Build string // of the programs

	kinds  []uint32 // sorted
	counts []uint64 // of runs, for each kind
}

// Add counts a run with one line of each kind. It leaves out a run whose kinds do not fit, so all counts are exact.
func (p *Passing) Add(lines []Line) {
	kinds := len(p.kinds)
	for _, l := range lines {
		if p.With(l.Kind) == 0 {
			kinds++
		}
	}
	if kinds >= MostKinds {
		return
	}
	p.Runs++
	for _, l := range lines {
		at, found := slices.BinarySearch(p.kinds, l.Kind)
		if !found {
			p.kinds, p.counts = slices.Insert(p.kinds, at, l.Kind), slices.Insert(p.counts, at, 0)
		}
		p.counts[at]++
	}
}

// With returns the number of runs with a kind of line.
func (p *Passing) With(kind uint32) uint64 {
	at, found := slices.BinarySearch(p.kinds, kind)
	if !found {
		return 0
	}
	return p.counts[at]
}

// IsRare reports whether there are passing runs, and nearly all of them lack a kind. A bug does not do harm each time.
func (p *Passing) IsRare(kind uint32) bool { return p.Runs > 0 && p.With(kind) <= p.Runs/rareShare }

const kindBase = 36

// String returns "RUNS; KIND:RUNS ...; BUILD", or "" without runs.
func (p *Passing) String() string {
	if p.Runs == 0 {
		return ""
	}
	text := fmt.Appendf(nil, "%d;", p.Runs)
	for i, kind := range p.kinds {
		text = fmt.Appendf(text, " %s:%d", strconv.FormatUint(uint64(kind), kindBase), p.counts[i])
	}
	return strings.TrimSpace(string(text) + "; " + p.Build)
}

// ParsePassing parses the output of String.
func ParsePassing(text string) (Passing, error) {
	runs, rest, _ := strings.Cut(text, ";")
	kinds, build, _ := strings.Cut(rest, ";")
	p := Passing{Build: strings.TrimSpace(build)}
	p.Runs, _ = strconv.ParseUint(runs, 10, 64) // after an error, the text of p is another one
	for field := range strings.FieldsSeq(kinds) {
		name, number, _ := strings.Cut(field, ":")
		kind, _ := strconv.ParseUint(name, kindBase, 32)
		count, _ := strconv.ParseUint(number, 10, 64)
		p.kinds, p.counts = append(p.kinds, uint32(kind)), append(p.counts, min(count, p.Runs))
	}
	if p.String() != text || !slices.IsSorted(p.kinds) {
		return Passing{}, errors.New("the counts of log lines are corrupted: copy the file again")
	}
	return p, nil
}
