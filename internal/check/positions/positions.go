// Package positions checks the numbers that a server gives to its writes: revisions, offsets, ids and fencing tokens.
//
// The model is a counter that never falls. Each write raises it at one moment between its call and its return, and gets the
// new number as its position. The counter may also rise by itself, because a history need not have all writes. So gaps are legal.
//
// The positions fix the order of all claims. So the check is exact without a search, and takes O(n log n).
package positions

import (
	"cmp"
	"slices"
)

// Claim is what a response says about one counter. Equal times overlap.
type Claim struct {
	// Write is the same for all claims about one write, such as its response and the reads of its value. They have the Call of
	// that write. With 0, the claim says that the counter was at the position at some moment.
	Write        int64
	Position     uint64
	Call, Return int64
}

// Harm is how two claims contradict each other. The worst one has the lowest number.
type Harm uint8

// These are the harms.
const (
	Repeated Harm = iota // a write has a position that was already given
	Fell                 // a position is below one that had returned before its call
	Changed              // one write has two positions
)

// Conflict has the indexes of two claims that cannot both be true. Wrong has not returned before Earlier.
type Conflict struct {
	Harm           Harm
	Wrong, Earlier int
}

// Check returns the conflicts in the order of their returns. Without one, the model can explain all claims.
func Check(claims []Claim) []Conflict {
	all := CheckUnordered(claims)
	changed := make([]bool, len(claims)) // such a claim would repeat its conflict under other names
	for _, c := range all {
		changed[c.Wrong] = c.Harm == Changed
	}
	order := slices.DeleteFunc(byReturn(claims), func(at int) bool { return changed[at] })
	var records []int // the claims whose position was above all earlier ones
	for _, at := range order {
		c := claims[at]
		before, _ := slices.BinarySearchFunc(records, c.Call, func(record int, call int64) int {
			return cmp.Compare(claims[record].Return, call)
		})
		if before > 0 {
			switch highest := records[before-1]; {
			case c.Position < claims[highest].Position:
				all = append(all, Conflict{Harm: Fell, Wrong: at, Earlier: highest})
			case c.Position == claims[highest].Position && c.Write != 0:
				all = append(all, Conflict{Harm: Repeated, Wrong: at, Earlier: highest})
			}
		}
		if len(records) == 0 || c.Position > claims[records[len(records)-1]].Position {
			records = append(records, at)
		}
	}
	slices.SortStableFunc(all, func(a, b Conflict) int { return cmp.Compare(claims[a.Wrong].Return, claims[b.Wrong].Return) })
	return slices.Compact(all)
}

// CheckUnordered is Check for positions that need not rise: each has one write, and each write has one.
// After a write has changed its position, only its first one counts.
func CheckUnordered(claims []Claim) (all []Conflict) {
	ofWrite, ofPosition := map[int64]int{}, map[uint64]int{}
	for _, at := range byReturn(claims) {
		c := claims[at]
		first, isKnown := ofWrite[c.Write]
		switch {
		case c.Write == 0:
		case !isKnown:
			if other, isTaken := ofPosition[c.Position]; isTaken {
				all = append(all, Conflict{Harm: Repeated, Wrong: at, Earlier: other})
			}
			ofWrite[c.Write], ofPosition[c.Position] = at, at
		case claims[first].Position != c.Position:
			all = append(all, Conflict{Harm: Changed, Wrong: at, Earlier: first})
		}
	}
	return all
}

func byReturn(claims []Claim) []int {
	order := make([]int, len(claims))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(claims[a].Return, claims[b].Return) })
	return order
}
