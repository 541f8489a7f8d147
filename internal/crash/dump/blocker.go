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

// LastHold follows the holders like Blocker. It returns the function in which the last one has taken its lock, and the one in
// which it waits. That is "" if it has ended, and both are "" if the holder is unknown.
func (g *Goroutine) LastHold() (took, waits string) {
	var path []*Goroutine
	for g != nil && len(g.holds) > 0 && !slices.Contains(path, g) {
		h := g.worstHold()
		path, took, g = append(path, g), h.stack.Own().Name(), h.by
	}
	if g == nil || took == "" {
		return took, ""
	}
	return took, g.Stack.Own().Name()
}

// Functions returns those in which the goroutines of a cycle wait, and have taken their locks.
func (c Cycle) Functions() (all []string) {
	for _, g := range c {
		all = append(all, g.Stack.Own().Name())
		for _, h := range g.holds {
			if slices.Contains(c, h.by) {
				all = append(all, h.stack.Own().Name())
			}
		}
	}
	return all
}

// worstHold prefers a reader that is stuck.
func (g *Goroutine) worstHold() hold {
	isStuck := func(h hold) bool { return h.by == nil || h.by.Leaked || h.by.WaitsForLock() }
	return g.holds[max(0, slices.IndexFunc(g.holds, isStuck))]
}
