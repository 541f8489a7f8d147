package gotest

import (
	"cmp"

	"raftsim/internal/engine/cache"
	"raftsim/internal/run/origin"
	"raftsim/scenarios"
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
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.origins == nil {
		m.origins = map[string]origin.Origin{}
	}
	root := s.Package.Root
	if _, ok := m.origins[root]; !ok {
		m.origins[root] = origin.OfBinary(s.binary.Path, root)
	}
	s.origin = m.origins[root]
	s.origin.Native = origin.NativeOf(&s.binary.Executable)
}

// NeedsRepeat asks a campaign to repeat a run, if a new build has cgo.
func (s *System) NeedsRepeat(*scenarios.Result) bool {
	return s.hasC() && s.repeatEntry().Load() == nil
}

// Repeated records that the two runs were equal.
func (s *System) Repeated(*scenarios.Result) { s.repeatEntry().Save(new(true)) }

func (s *System) repeatEntry() cache.Entry[bool] {
	return cache.EntryOf[bool]("repeated", s.build(), s.Flags, s.origin.Native)
}
