package clusterfile

import (
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
)

// readCgo reads the keys for C code. An upgrade inherits them.
func readCgo(t table, s *build.Source) {
	s.Cgo = keyCgo.readOr(t, s.Cgo)
	if !keyLinkerFlags.in(t) {
		return
	}
	s.LinkerFlags = keyLinkerFlags.read(t)
	if !s.Cgo {
		keyLinkerFlags.fail(t, "is for the C linker, so it needs cgo = true")
	} else if err := build.CheckLinkerFlags(s.LinkerFlags); err != nil {
		keyLinkerFlags.fail(t, "%v", err)
	}
}

// readMemory returns Role.Memory.
func readMemory(t table) int64 {
	if !keyMemory.in(t) {
		return 0
	}
	size, err := native.ParseMemory(keyMemory.read(t))
	if err != nil {
		keyMemory.fail(t, "%v", err)
	}
	return size
}
