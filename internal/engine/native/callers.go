package native

import (
	"slices"
	"strings"
)

// Callers is what the few known callers of a place say about its goroutine.
type Callers struct {
	Package       string // of the innermost one outside the standard library; Place.Package prefers the main module
	InMainModule  bool   // one of them is
	InOtherModule bool   // the innermost one outside the standard library is
	Panicking     bool   // a panic runs the deferred calls
	Whole         bool   // they are the whole stack
}

// Callers reads symbols, so keep the result.
func (p *Place) Callers() (c Callers) {
	p.from.mu.Lock()
	defer p.from.mu.Unlock()
	for _, f := range slices.Concat(p.from.symbols.Frames(p.frames.callers[:])...) {
		pkg := packageOf(f.Function)
		if c.Package == "" && p.from.inAnyModule(pkg) {
			c.Package = pkg
		}
		hasVersion := strings.Contains(f.File, "@v")
		c.InOtherModule = c.InOtherModule || hasVersion && !c.InMainModule
		c.InMainModule = c.InMainModule || p.from.inModule(pkg) && !hasVersion
		c.Panicking = c.Panicking || f.Function == "runtime.gopanic"
		c.Whole = c.Whole || f.Function == "runtime.goexit"
	}
	return c
}
