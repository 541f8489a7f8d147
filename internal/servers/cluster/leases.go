package cluster

import "raftsim/internal/check/leases"

// noteClocks tells the checkers of leases and queues how the clocks of the servers run from now on.
func (w *world) noteClocks() {
	if w.file.Plan.TTL == 0 && !w.file.Plan.IsQueue() {
		return
	}
	var all []leases.Clock
	for _, n := range w.servers() {
		all = append(all, leases.Clock{Clock: n.clock, Booted: n.booted})
	}
	w.workload.SetClocks(all)
}
