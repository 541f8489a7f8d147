package native

import (
	"slices"
	"strings"

	"raftsim/internal/engine/symbols"
)

// Callers is what the few known callers of a place say about its goroutine.
type Callers struct {
	Own           Call     // the innermost one outside the standard library; Place.Package prefers the main module
	Libraries     []string // the packages between that one and the operation
	InMainModule  bool     // one of them is, or is in another local module
	InOtherModule bool     // the innermost one outside the standard library is
	Panicking     bool     // a panic runs the deferred calls
	Commutes      bool     // the operation is a load, a read lock or WaitGroup.Done
	Compares      bool     // the operation is a CompareAndSwap
	File          string   // of the innermost one
	Line          int
	Whole         bool // they are the whole stack
}

// Callers reads symbols, so keep the result.
func (p *Place) Callers() (c Callers) {
	p.from.mu.Lock()
	defer p.from.mu.Unlock()
	for i, f := range slices.Concat(p.from.symbols.Frames(p.frames.callers[:])...) {
		if i == 0 {
			c.File, c.Line = f.File, f.Line
			c.Commutes = commutes(f.Callee()) || commutes(f.Function)
			c.Compares = strings.Contains(f.Callee(), "CompareAndSwap")
		}
		pkg := symbols.PackageOf(f.Function)
		switch {
		case c.Own.Package != "":
		case p.from.inAnyModule(pkg):
			c.Own = Call{Frame: f, Package: pkg}
		default:
			c.Libraries = append(c.Libraries, pkg)
		}
		c.InOtherModule = c.InOtherModule || isOfDependency(f) && !c.InMainModule
		c.InMainModule = c.InMainModule || p.from.inAnyModule(pkg) && !p.from.isOfRelease(f)
		c.Panicking = c.Panicking || f.Function == "runtime.gopanic"
		c.Whole = c.Whole || f.Function == "runtime.goexit"
	}
	return c
}
