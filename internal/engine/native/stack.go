package native

import (
	"slices"
	"strings"

	"raftsim/internal/engine/symbols"
)

// Stack has the callers of a passage. A very deep one lacks the outer callers.
type Stack struct {
	addresses []uint64
	binary    *Binary
	child     string
}

// Call is a frame outside the standard library.
type Call struct {
	symbols.Frame
	Package string
}

// IsInTestFile reports whether only tests have the call.
func (c Call) IsInTestFile() bool { return strings.HasSuffix(c.File, "_test.go") }

// ImportPath returns that of the package.
func (c Call) ImportPath() string { return importPathOf(c.Package) }

// IsInOtherModule reports whether a dependency has the call.
func (c Call) IsInOtherModule() bool { return isOfDependency(c.Frame) }

// Calls begins with the innermost call. s may be nil.
func (s *Stack) Calls() (all []Call) {
	if s == nil {
		return nil
	}
	ps := placesOf(s.binary)
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, f := range slices.Concat(ps.symbols.Frames(s.addresses)...) {
		if pkg := symbols.PackageOf(f.Function); ps.inAnyModule(pkg) {
			all = append(all, Call{Frame: f, Package: pkg})
		}
	}
	return all
}

// SleepSince returns the last call of time.Sleep that the functions on the stack have between two passages of a goroutine,
// or nil. The goroutine may have branched around it. before is nil at the first passage.
func (s *Stack) SleepSince(before *Stack) (*Place, *Stack) {
	var earlier []uint64
	if before != nil {
		earlier = before.addresses
	}
	if len(s.addresses) == mostFrames || len(earlier) == mostFrames {
		return nil, nil
	}
	ps := placesOf(s.binary)
	sleep := ps.sleepBetween(earlier, s.addresses)
	if sleep == nil {
		return nil, nil
	}
	at := frames{operation: Wakes}
	copy(at.callers[:], sleep)
	place, _ := ps.find(s.binary, at) // the passage has read the symbols
	return place, &Stack{addresses: sleep, binary: s.binary}
}

func (ps *places) sleepBetween(earlier, later []uint64) []uint64 {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for i, to := range later {
		var from uint64
		twin := i + len(earlier) - len(later)
		hasSameCallers := twin >= 0 && slices.Equal(earlier[twin+1:], later[i+1:])
		if hasSameCallers {
			from = earlier[twin]
		}
		if sleep := ps.symbols.LastCallBetween(from, to, "time.Sleep"); sleep != nil || hasSameCallers {
			return sleep
		}
	}
	return nil
}
