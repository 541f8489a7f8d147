package cluster

import (
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// view is what the other packages see of a world. Each has an interface Cluster with the methods that it needs.
// Those for only one package are in the file of its name.
type view struct{ *world }

func (w *world) Now() sim.Time            { return w.stage.Kernel.Now() }
func (w *world) Ready(id sim.ProcID) bool { return w.Up(id) && w.node(id).life.ready }
func (v view) Serves() bool               { return v.workload.Serves() }
func (v view) Answers() uint64            { return v.workload.Answers() }
func (v view) HasFormed() bool            { return v.window.formed() }
func (v view) FaultsHaveEnded() bool      { return v.faultsEnded }

func (v view) Process(id sim.ProcID) *native.Process {
	if !v.Up(id) {
		return nil
	}
	return v.node(id).life.process
}

func (v view) WakeProcess(id sim.ProcID)     { v.node(id).wake() }
func (v view) Queue(timed []sim.Disturbance) { v.queue(timed) }
