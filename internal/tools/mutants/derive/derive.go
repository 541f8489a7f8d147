// Package derive makes mutants from the syntax trees of Go packages: programs with one small
// mistake each, such as < in place of <=, or a statement that is missing.
//
// All mutants are in the same source. Where a mutant differs from the original, there is a call of
// package planted, which decides when the program runs:
//
//	if a < b {          if planted.Cond(7, planted.Less(8, a, b)) {
//
// The calls cost time. So a large function keeps its source, and only decides at its beginning
// whether to call a copy that has them. Lines keep their numbers, so stacks and positions mean the
// original files.
package derive

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/tools/mutants/planted"
)

// Kind says how a mutant differs from the original.
type Kind string

// The kinds of mutants.
const (
	Negate   Kind = "negate"   // a condition is negated, also == to != and back
	True     Kind = "true"     // a condition is taken as true
	False    Kind = "false"    // a condition is taken as false
	Bound    Kind = "bound"    // a comparison is off by one: < and <=, > and >=
	Constant Kind = "constant" // a number is one larger or twice as large, or true is false
	MinMax   Kind = "minmax"   // min in place of max, or max in place of min
	Return   Kind = "return"   // an early return is missing
	Remove   Kind = "remove"   // another statement is missing
)

// Mutant is one mistake.
type Mutant struct {
	// ID names the mutant: file, function, kind, and the number among those of the same kind in the
	// function. It stays the same when other functions change.
	ID      string
	Number  int    // selects the mutant when the program starts; see package planted
	Package string // relative to the root of the tree, with slashes
	File    string // the same, of the file
	Line    int
	Kind    Kind
	Before  string // the source, in one line
	After   string

	place int // where it differs from the original
}

// Reached reports whether a run executed the place of the mutant. seen is from [planted.Take].
func (m *Mutant) Reached(seen []byte) bool { return planted.Saw(seen, m.place) != 0 }

// Differs reports whether the mutant would have had another value than the original somewhere in a
// run of the original. If not, its run is the same. seen is from [planted.Take].
func (m *Mutant) Differs(seen []byte) bool {
	saw := planted.Saw(seen, m.place)
	switch {
	case m.Kind == Negate || m.Kind == Constant:
		return saw != 0
	case m.Kind == True:
		return saw&planted.SawNo != 0
	}
	return saw&planted.SawYes != 0
}

// Draw returns n of the mutants, or all if there are fewer. The same seed draws the same ones, also
// after an edit that leaves their ids as they are.
func Draw(all []Mutant, n int, seed uint64) []Mutant {
	type ticket struct {
		rank uint64
		at   int
	}
	tickets := make([]ticket, len(all))
	for i := range all {
		tickets[i] = ticket{rank(seed, all[i].ID), i}
	}
	slices.SortFunc(tickets, func(a, b ticket) int { return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.at, b.at)) })
	tickets = tickets[:min(n, len(tickets))]
	slices.SortFunc(tickets, func(a, b ticket) int { return cmp.Compare(a.at, b.at) })
	drawn := make([]Mutant, len(tickets))
	for i, t := range tickets {
		drawn[i] = all[t.at]
	}
	return drawn
}

// rank mixes a seed with an id.
func rank(seed uint64, id string) uint64 {
	h := seed ^ 0x9e3779b97f4a7c15
	for i := range len(id) {
		h = (h ^ uint64(id[i])) * 0x100000001b3
		h ^= h >> 29
	}
	h = (h ^ h>>32) * 0xd6e8feb86659fd93
	return h ^ h>>32
}

// collect adds the mutants of the places that compile, in the order of the source.
func (p *Program) collect(pkg string, f *file) {
	count := make(map[string]int)
	slices.SortStableFunc(f.places, func(a, b *place) int { return cmp.Compare(a.from, b.from) })
	for _, at := range f.places {
		if at.dropped {
			p.Left += len(at.mutants)
			continue
		}
		for _, d := range at.mutants {
			key := fmt.Sprintf("%s:%s:%s", f.name, functionName(at.in), d.kind)
			count[key]++
			before, after := f.describe(d)
			p.Mutants = append(p.Mutants, Mutant{
				ID: fmt.Sprintf("%s:%d", key, count[key]), Number: planted.Number(at.number, d.variant), Package: pkg, File: f.name,
				Line: f.set.PositionFor(d.from, false).Line, Kind: d.kind, Before: before, After: after, place: at.number,
			})
		}
	}
}
