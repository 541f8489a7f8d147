package gotest

import (
	"cmp"

	"raftsim/internal/origin"
)

// Origin returns the origin of the tests, at the time of Compile.
func (s *System) Origin() origin.Origin {
	if s.hash.Load() == nil {
		return origin.Origin{}
	}
	return s.origin
}

// readOrigin asks git once for the packages of a module.
func (s *System) readOrigin() {
	m := cmp.Or(s.Module, new(Module))
	if m.originRoot != s.Package.Root {
		m.origin, m.originRoot = origin.OfBinary(s.binary.Path, s.Package.Root), s.Package.Root
	}
	s.origin = m.origin
}
