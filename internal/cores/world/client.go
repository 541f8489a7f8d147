package world

import (
	"fmt"

	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// clientHost delivers events to a client. A panic of the client's code is a violation, and ends the
// run. A panic of the simulator is passed on.
type clientHost struct {
	*workload.Client
	world *World
	proc  sim.ProcID
}

// Deliver implements sim.Process.
func (h *clientHost) Deliver(ev sim.Event) {
	defer h.recoverPanic()
	h.Client.Deliver(ev)
}

func (h *clientHost) recoverPanic() {
	if cause := recover(); cause != nil {
		h.world.reportPanic(uint64(h.proc), cause, "")
		h.world.stage.End()
	}
}

// checkReceiver panics if a process sends something to a process that does not exist. The mistake is
// one of the sender and not of the simulator.
func (w *World) checkReceiver(from, to sim.ProcID, what string) {
	if !w.stage.Network.Attached(to) {
		w.stage.Code = sim.TestedCode
		panic(fmt.Sprintf("%s sends %s to process %d, which does not exist", w.stage.Vocabulary.AppendProc(nil, from), what, to))
	}
}
