package cluster

import (
	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/scenarios"
	"raftsim/sim"
)

// stoppedWorld is a world whose runs can wait for a debugger. Their trials cannot.
type stoppedWorld struct{ *world }

// Run implements scenarios.World.
func (w stoppedWorld) Run(v *sim.Vocabulary, t scenarios.Task) (*contract.Outcome, error) {
	w.debugStop = w.system.TakeStop()
	return w.system.mask.Run(t.Config, func(c contract.Config) (*contract.Outcome, error) { return w.world.Run(v, c) })
}

// startProcess starts the program of a life.
func (n *node) startProcess(l *life) (*native.Process, error) {
	w := n.world
	binary, c := n.binary(), n.processConfig(l)
	if n.hasAllBulkClients() {
		binary = w.programs.ForBulkWrites()
	}
	n.noteCommand(binary, c)
	c.Debug = w.debugStop.For(&w.stage.Kernel, n.Proc, binary)
	return w.worker.Start(binary, c)
}
