package dump

import (
	"cmp"
	"slices"
)

// Blocker follows the holders of locks from a goroutine on. It returns where the last one waits, or where it took its lock
// if it has ended. All goroutines in or behind one cycle have the same result.
func (g *Goroutine) Blocker() Frame {
	var path []*Goroutine
	for !slices.Contains(path, g) {
		if len(g.holds) == 0 {
			return g.Stack.Own()
		}
		h := g.worstHold()
		if h.by == nil {
			return h.stack.Own()
		}
		path = append(path, g)
		g = h.by
	}
	byPlace := func(a, b *Goroutine) int { return cmp.Compare(a.Stack.Own().String(), b.Stack.Own().String()) }
	return slices.MinFunc(path[slices.Index(path, g):], byPlace).Stack.Own()
}

// worstHold prefers a reader that is stuck.
func (g *Goroutine) worstHold() hold {
	isStuck := func(h hold) bool { return h.by == nil || h.by.Leaked || h.by.WaitsForLock() }
	return g.holds[max(0, slices.IndexFunc(g.holds, isStuck))]
}
