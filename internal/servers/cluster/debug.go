package cluster

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// StopAt lets a run wait for a debugger of a process such as n2, or of any with "". Call it before Compile.
func (s *System) StopAt(name string, stop *native.Stop) error {
	s.stop = stop
	if name == "" {
		return nil
	}
	ids := nemesis.ServerIDs(slices.Max(s.file.ServerCounts()))
	for i := range s.file.Clients {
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
	return fmt.Errorf("%s has no process %q; it has %s", s.file.Path, name, strings.Join(names, ", "))
}

// mayStop reports whether the programs of a role need debug information.
func (s *System) mayStop(r *clusterfile.Role) bool {
	return s.stop != nil && (s.stop.Proc == 0 || slices.Contains(s.file.Clients, r) == (s.stop.Proc > stage.ClientBase))
}

// stoppedWorld is a world whose runs can wait for a debugger. Their trials cannot.
type stoppedWorld struct{ *world }

// Run implements scenarios.World.
func (w stoppedWorld) Run(v *sim.Vocabulary, t scenarios.Task) (*contract.Outcome, error) {
	w.debugStop = w.system.stop.Take()
	return w.world.Run(v, t.Config)
}

// startProcess starts the program of a life.
func (n *node) startProcess(l *life) (*native.Process, error) {
	w := n.world
	binary, c := w.programs.binaries[n.role][n.source()], n.processConfig(l)
	if n.hasAllBulkClients() {
		binary = w.programs.bulkBinary
	}
	n.noteCommand(binary, c)
	c.Debug = w.debugStop.For(&w.stage.Kernel, n.Proc, binary)
	return w.worker.Start(binary, c)
}
