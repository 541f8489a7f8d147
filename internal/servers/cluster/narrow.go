package cluster

import (
	"slices"
	"strings"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
)

// Draws returns the flags that change which faults and operations the seeds draw, or "".
func (s *System) Draws() string {
	flags := slices.DeleteFunc(s.File.Flags(), func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		return name != clusterfile.FlagFaults && name != clusterfile.FlagOperations
	})
	return strings.Join(flags, " ")
}

// SearchVersion returns the version of the search with which the seeds draw. Each version of the behaviour counts as a further one.
func (*System) SearchVersion() int {
	const beforeBehaviour = 3 // the versions of the line "search"
	return beforeBehaviour + seedflags.NewestBehaviour
}
