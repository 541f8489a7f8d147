package cluster

import (
	"cmp"
	"path/filepath"
	"strings"

	"raftsim/internal/origin"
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
	if isDownloaded := source.Version != "" || binary.Version != source.CountsAs; isDownloaded {
		s.origin.Module = binary.Module + "@" + binary.Version
	}
}
