package cluster

// Packages nemesis, leaders and holds each see the world through an interface Cluster. These methods are for them, together with
// those of leaders.go.

import (
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

func (w *world) Now() sim.Time                 { return w.stage.Kernel.Now() }
func (w *world) Ready(id sim.ProcID) bool      { return w.Up(id) && w.node(id).life.ready }
func (w *world) Serves() bool                  { return w.workload.Serves() }
func (w *world) Answers() uint64               { return w.workload.Answers() }
func (w *world) HasFormed() bool               { return w.window.formed() }
func (w *world) Queue(timed []sim.Disturbance) { w.queue(timed) }
func (w *world) WakeProcess(id sim.ProcID)     { w.node(id).wake() }

func (w *world) Process(id sim.ProcID) *native.Process {
	if !w.Up(id) {
		return nil
	}
	return w.node(id).life.process
}
