package programs

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// StopAt lets a run wait for a debugger of a process such as n2, or of any with "". Call it before Compile.
func (s *Set) StopAt(name string, stop *native.Stop) error {
	s.stop = stop
	if name == "" {
		return nil
	}
	ids := nemesis.ServerIDs(slices.Max(s.File.ServerCounts()))
	for i := range s.File.Clients {
		ids = append(ids, stage.ClientBase+sim.ProcID(i+1))
	}
	var names []string
	for _, id := range ids {
		if stage.NameOf(id) == name {
			stop.Proc = id
			return nil
		}
		names = append(names, stage.NameOf(id))
	}
	return fmt.Errorf("%s has no process %q; it has %s", s.File.Path, name, strings.Join(names, ", "))
}

// mayStop reports whether the programs of a role need debug information.
func (s *Set) mayStop(r *clusterfile.Role) bool {
	return s.stop != nil && (s.stop.Proc == 0 || slices.Contains(s.File.Clients, r) == (s.stop.Proc > stage.ClientBase))
}

// TakeStop returns the stop for a debugger, if the next run is the one that waits for it.
func (s *Set) TakeStop() *native.Stop { return s.stop.Take() }
