package programs

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/origin"
	"raftsim/scenarios"
)

// Origin returns the origin of the server under test, at the time of Compile.
func (s *Set) Origin() origin.Origin { return s.origin }

func (s *Set) readOrigin() {
	role := s.File.UnderTest()[0]
	source, binary := role.Builds[0], s.binaries[role][0]
	dir := source.Dir
	if strings.HasPrefix(source.Package, ".") && filepath.Ext(source.Package) != ".go" {
		dir = filepath.Join(dir, source.Package)
	}
	s.origin = origin.OfBinary(binary.Path, cmp.Or(source.Checkout, dir))
	s.origin.Native = origin.NativeOf(s.executables()...)
	if isDownloaded := source.Version != "" || binary.Version != source.CountsAs; isDownloaded {
		s.origin.Module = binary.Module + "@" + binary.Version
	}
}

// executables returns the compiled programs, in the order of the file.
func (s *Set) executables() (all []*program.Executable) {
	for _, b := range s.All() {
		all = append(all, &b.Executable)
	}
	return all
}

// HasC reports whether the file gives a server cgo or a binary.
func (s *Set) HasC() bool {
	for _, r := range s.File.Roles {
		for _, source := range r.Builds {
			if !slices.Contains(s.File.Clients, r) && source.HasC(context.Background()) {
				return true
			}
		}
	}
	return false
}

// NeedsRepeat asks a campaign to repeat a run with faults and one without, if a new build has code that is not Go.
func (s *Set) NeedsRepeat(res *scenarios.Result) bool {
	return s.origin.Native != origin.Native{} && s.repeatEntry(res).Load() == nil
}

// Repeated records that the two runs were equal.
func (s *Set) Repeated(res *scenarios.Result) { s.repeatEntry(res).Save(new(true)) }

func (s *Set) repeatEntry(res *scenarios.Result) cache.Entry[bool] {
	if res.Evidence.HadFaults() {
		return EntryOf[bool](s, "repeated")
	}
	return EntryOf[bool](s, "repeated-calm")
}
