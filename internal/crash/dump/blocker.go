package dump

import (
	"cmp"
	"slices"

	"raftsim/internal/crash/panicstack"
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

// LastHold follows the holders like Blocker. It returns where the last one has taken its lock, and where it waits. That is nil
// if it has ended. Both are nil if the holder is unknown, or in a cycle.
func (g *Goroutine) LastHold() (took, waits Stack) {
	var path []*Goroutine
	for g != nil && len(g.holds) > 0 {
		if slices.Contains(path, g) {
			return nil, nil
		}
		h := g.worstHold()
		path, took, g = append(path, g), h.stack, h.by
	}
	if g == nil || took == nil {
		return took, nil
	}
	return took, g.Stack
}

// Stacks returns those with which the goroutines of a cycle wait, and have taken their locks.
func (c Cycle) Stacks() (all []Stack) {
	for _, g := range c {
		all = append(all, g.Stack)
		for _, h := range g.holds {
			if slices.Contains(c, h.by) {
				all = append(all, h.stack)
			}
		}
	}
	return all
}

// Caller names the next function after Own outside the standard library, or returns "".
func (s Stack) Caller() string {
	own := s.Own().NameWithClosure()
	for _, f := range s {
		if f.isOwn() && f.NameWithClosure() != own && !wrapper.MatchString(f.Function) {
			return f.NameWithClosure()
		}
	}
	return ""
}

// NameWithClosure is like Name: "main.main.func2".
func (f Frame) NameWithClosure() string { return panicstack.NameWithClosure(f.Function) }

// worstHold prefers a reader that is stuck.
func (g *Goroutine) worstHold() hold {
	isStuck := func(h hold) bool { return h.by == nil || h.by.Leaked || h.by.WaitsForLock() }
	return g.holds[max(0, slices.IndexFunc(g.holds, isStuck))]
}
