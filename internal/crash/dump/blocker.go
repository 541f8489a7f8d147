package dump

import (
	"cmp"
	"iter"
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

// Hold is a lock that is taken.
type Hold struct {
	Took    Stack
	Holder  *Goroutine   // nil if it has ended
	Started []*Goroutine // then those of its goroutines that may have to release the lock
}

// LastHold follows the holders like Blocker, and returns the lock of the last one. It returns nil if the holder is unknown, or in a cycle.
func (g *Goroutine) LastHold() (last *Hold) {
	var path []*Goroutine
	for g != nil && len(g.holds) > 0 {
		if slices.Contains(path, g) {
			return nil
		}
		h := g.worstHold()
		last = &Hold{Took: h.stack, Holder: h.by, Started: h.started}
		path, g = append(path, g), h.by
	}
	if last == nil || last.Took == nil {
		return nil
	}
	return last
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

// OwnCalls yields each frame outside the standard library, with the function that it has called, or "".
func (s Stack) OwnCalls() iter.Seq2[Frame, string] {
	return func(yield func(Frame, string) bool) {
		callee := ""
		for _, f := range s {
			if f.isOwn() && !wrapper.MatchString(f.Function) && !yield(f, callee) {
				return
			}
			callee = f.Function
		}
	}
}

// NameWithClosure is like Name: "main.main.func2".
func (f Frame) NameWithClosure() string { return panicstack.NameWithClosure(f.Function) }

// worstHold prefers a reader that is stuck.
func (g *Goroutine) worstHold() hold {
	isStuck := func(h hold) bool { return h.by == nil || h.by.Leaked || h.by.WaitsForLock() }
	return g.holds[max(0, slices.IndexFunc(g.holds, isStuck))]
}
