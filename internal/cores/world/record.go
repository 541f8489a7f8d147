package world

import (
	"slices"

	"raftsim/checker"
	"raftsim/sim"
)

// startRecord makes the run write states after each step, and the open operations of clients at a violation of
// liveness. A run with a Narrator writes no events of its own.
func (w *World) startRecord() {
	if w.events = nil; w.config.Events == nil || w.config.Narrator != nil {
		return
	}
	w.events = w.config.Events
	seen := 0
	w.events.AfterStep(func() {
		for _, n := range w.nodes[:w.slots()] {
			n.recordState()
		}
		found := w.stage.Findings.All()
		if slices.ContainsFunc(found[seen:], func(v checker.Violation) bool { return v.Property == checker.Liveness }) {
			w.recordWaits()
		}
		seen = len(found)
		w.watch.RecordViolations()
	})
}

// recordState writes the state of the server. A run without a record does not ask for it, so a core that
// panics when it is asked only has no new state.
func (n *node) recordState() {
	code := &n.world.stage.Code
	defer func(caller sim.Code) {
		if *code == sim.TestedCode {
			_ = recover()
		}
		*code = caller
	}(*code)
	*code = sim.HarnessCode
	n.watch.RecordState()
}

func (w *World) recordWaits() {
	for _, cl := range w.clients[:w.config.Plan.Clients] {
		cl.RecordWaits()
	}
}
