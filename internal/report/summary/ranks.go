package summary

// This file selects the gaps of the line "not checked".

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
)

// rank says how much a gap matters. The lowest number matters most. A gap of any rank but the last can hide a safety bug.
type rank uint8

const (
	neverRan     rank = iota // faults, operations, or code that production runs
	checkIsOff               // the runs may have had a violation
	ofThisSystem             // each gap without another rank
	ofEachSystem             // each default campaign has it
	ofLiveness
)

type gap struct {
	rank rank
	text string // it may end with advice in brackets
}

func rankOf(g evidence.Gap) rank {
	switch g.Name {
	case evidence.NoSnapshot, "calm-errors":
		return neverRan
	case "leads", "term", "with", "inspect", "judge-accepts-all", "watch-promise", "listed-keys", "no-position":
		return checkIsOff
	case "raftstate":
		return ofEachSystem
	case "fault-tolerance", "catch-up", "no-expiry":
		return ofLiveness
	}
	return ofThisSystem
}

// mainGaps is the number of gaps that a brief summary has with their advice.
const mainGaps = 3

// unchecked returns the items of the line. After the main gaps, a brief summary only names those that can hide a safety bug.
func (s *Summary) unchecked() (items []string) {
	hasAdvice, others := false, 0
	for i, g := range slices.SortedStableFunc(slices.Values(s.gaps()), func(a, b gap) int { return cmp.Compare(a.rank, b.rank) }) {
		switch {
		case s.Verbose || i < mainGaps:
			items = append(items, g.text)
		case g.rank == ofLiveness:
			others++
		default:
			items = append(items, g.withoutAdvice())
			hasAdvice = hasAdvice || g.withoutAdvice() != g.text
		}
	}
	if others > 0 {
		return append(items, fmt.Sprintf("%d more (-v)", others))
	} else if hasAdvice {
		return append(items, "-v says what helps")
	}
	return items
}

// withoutAdvice leaves out the brackets at the end, which may have further ones in them.
func (g gap) withoutAdvice() string {
	depth := 0
	for at := len(g.text) - 1; at > 0 && strings.HasSuffix(g.text, ")"); at-- {
		switch g.text[at] {
		case ')':
			depth++
		case '(':
			depth--
		}
		if depth == 0 {
			return strings.TrimSpace(g.text[:at])
		}
	}
	return g.text
}
