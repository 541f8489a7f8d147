package cluster

import (
	"cmp"
	"path/filepath"
	"strings"

	"raftsim/internal/origin"
	"raftsim/internal/servers/program"
	"raftsim/scenarios"
)

// Origin returns the origin of the server under test, at the time of Compile.
func (s *System) Origin() origin.Origin { return s.origin }

func (s *System) readOrigin() {
	role := s.file.UnderTest()[0]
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
func (s *System) executables() (all []*program.Executable) {
	for _, r := range s.file.Roles {
		for _, b := range s.binaries[r] {
			all = append(all, &b.Executable)
		}
	}
	for _, step := range s.file.Steps {
		if b := s.stepBinaries[step]; b != nil {
			all = append(all, &b.Executable)
		}
	}
	return all
}

// NeedsRepeat asks a campaign to repeat a run with faults, if a new build has code that is not Go.
func (s *System) NeedsRepeat(res *scenarios.Result) bool {
	hadFaults := res.Evidence.Struck+res.Evidence.Disturbed > 0
	return hadFaults && s.origin.Native != origin.Native{} && entryOf[bool](s, "repeated").Load() == nil
}

// Repeated records that the two runs were equal.
func (s *System) Repeated() { entryOf[bool](s, "repeated").Save(new(true)) }
