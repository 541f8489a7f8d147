package casegen

import (
	"fmt"
	"slices"

	"pgregory.net/rapid"

	"raftsim/internal/run/testcache"
	"raftsim/scenarios"
)

// rapid prefers small numbers, but its booleans are even. So all choices here are made of booleans.
const (
	seedBits = 32
	// A choice leaves something out only if all its bits are false. That is rare in a new case, and
	// rapid gets there when it shrinks one.
	choiceBits = 12
)

// Rapid draws a case from a property. All seeds below 2^32 are equally likely, and about 19 of 20
// cases are the whole run of their seed. If rapid's own seed is random, as it is by default, go test does not cache the result.
func Rapid(t *rapid.T, cat *scenarios.Catalogue, scenario string) *scenarios.Case {
	t.Helper()
	if err := testcache.FollowRapid(); err != nil {
		t.Fatal(err)
	}
	seed := rapid.Custom(func(t *rapid.T) int64 { return drawBits(t, seedBits) }).Draw(t, "seed")
	whole, err := recorded(cat, scenario, uint64(seed))
	if err != nil {
		t.Fatal(err)
	}
	return rapid.Custom(func(t *rapid.T) drawn {
		keeps := func() bool { return drawBits(t, choiceBits) != 0 }
		return drawn{part(cat, whole, thin(whole.Overrides, keeps), thin(unusual(whole), keeps)), whole}
	}).Draw(t, "part").kept
}

func drawBits(t *rapid.T, n int) (v int64) {
	bit := rapid.Bool()
	for range n {
		if v <<= 1; bit.Draw(t, "bit") {
			v++
		}
	}
	return v
}

// drawn is a part of a run.
type drawn struct{ kept, whole *scenarios.Case }

// GoString is the text in the log of rapid.
func (d drawn) GoString() string {
	return fmt.Sprintf("%d of %d overrides, %d of %d changed options", len(d.kept.Overrides), len(d.whole.Overrides),
		len(d.kept.Options.Differences()), len(d.whole.Options.Differences()))
}

// thin returns a part of the lines, or of the options. Each round cuts those that are left into pieces, with one
// choice for each. rapid lowers choices from the first to the last, so it deletes large pieces
// first. It never makes more choices than the failing case had: so a whole run makes all of them.
func thin[T any](lines []T, keeps func() bool) []T {
	if !keeps() {
		return nil
	}
	for _, pieces := range [...]int{4, 8, 16, 16, 16, 32, 32} {
		before := lines
		lines = nil
		for i := range pieces { // also empty ones, so that another seed seldom needs more choices
			if keeps() {
				lines = append(lines, before[i*len(before)/pieces:(i+1)*len(before)/pieces]...)
			}
		}
		if pieces >= len(before) {
			break // each line had a choice of its own
		}
	}
	return slices.Clip(lines)
}
