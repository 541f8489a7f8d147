package faults

import "raftsim/sim"

// Counts says how often each fault took effect. An aim counts as the fault that it became.
type Counts struct {
	of [int(firstPurposesEnd-purposesBegin) + int(purposesEnd-laterPurposesBegin)]uint64
}

// Of returns the count of p, or 0 for a purpose of another package.
func (c *Counts) Of(p sim.Purpose) uint64 {
	if !isOwnPurpose(p) {
		return 0
	}
	return c.of[position(p)]
}

// Add adds the counts of other.
func (c *Counts) Add(other Counts) {
	for i, n := range other.of {
		c.of[i] += n
	}
}

func (c *Counts) add(p sim.Purpose) { c.of[position(p)]++ }

// position returns the place of an own purpose among all of them.
func position(p sim.Purpose) int {
	if p < firstPurposesEnd {
		return int(p - purposesBegin)
	}
	return int(firstPurposesEnd-purposesBegin) + int(p-laterPurposesBegin)
}
