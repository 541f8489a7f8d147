package store

import (
	"slices"
	"strings"
)

// Needs says what is left in a small case. Both lists are sorted.
type Needs struct {
	Faults     []string `json:"faults,omitempty"`     // their kinds
	Operations []string `json:"operations,omitempty"` // their verbs
}

// String returns "kill, power; operations: put". It returns "" for nil.
func (n *Needs) String() string {
	if n == nil {
		return ""
	}
	text := "no fault"
	if len(n.Faults) > 0 {
		text = strings.Join(n.Faults, ", ")
	}
	if len(n.Operations) > 0 {
		text += "; operations: " + strings.Join(n.Operations, ", ")
	}
	return text
}

// Includes reports whether n has all that other has.
func (n *Needs) Includes(other *Needs) bool {
	return includes(n.Faults, other.Faults) && includes(n.Operations, other.Operations)
}

func includes(all, some []string) bool {
	return !slices.ContainsFunc(some, func(one string) bool { return !slices.Contains(all, one) })
}

// Differs reports whether both are known, and each has something that the other lacks. A case that only needs
// more than another may be the same one, less well shrunk.
func (n *Needs) Differs(other *Needs) bool {
	return n != nil && other != nil && !n.Includes(other) && !other.Includes(n)
}

// mostSmall is the number of cases with different needs that a finding keeps.
const mostSmall = 3

// differing returns the smallest cases whose needs all differ. Of two with the same size, it prefers the first.
func differing(cases []storedCase) (kept []storedCase) {
	slices.SortStableFunc(cases, smallerFirst)
	for _, c := range cases {
		alike := slices.ContainsFunc(kept, func(k storedCase) bool { return !k.Needs.Differs(c.Needs) })
		if c.Needs != nil && !alike && len(kept) < mostSmall {
			kept = append(kept, c)
		}
	}
	return kept
}
