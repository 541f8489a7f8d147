package exits

// A server may stop when a fault has ended one of its children. That can take longer than a timeout: it may finish its work
// behind closed ports, or give its other children some seconds to end. A server that goes on has no such excuse.

import (
	"slices"

	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// lostChild is about the last child that a fault has killed, or whose crash a fault excuses.
type lostChild struct {
	process   *native.Process
	until     int64             // an exit is accepted until then; see Watch.Awake
	others    []*native.Process // the children at that time
	goesOnAt  sim.Time          // a response to a later request shows that the server goes on
	ports     []int64           // that have outlasted the child
	hasClosed bool              // all of them, in time
}

// LoseChild comes before a fault kills a child.
func (w *Watch) LoseChild(child *native.Process) {
	w.lost = lostChild{
		process: child, until: w.limit(), others: w.process().Children(), goesOnAt: w.run.Kernel.Now().Add(w.config.Timeout),
	}
}

// followChildEnd follows the end of each child.
func (w *Watch) followChildEnd(child *native.Process) {
	switch lost := &w.lost; {
	case child == lost.process:
		lost.ports = w.config.Host.Ports()
	case slices.Contains(lost.others, child) && !w.config.Host.HasServed(lost.goesOnAt):
		lost.until = w.limit()
	}
}

// FollowPorts follows each turn of a server that lives on.
func (w *Watch) FollowPorts() {
	if lost := &w.lost; lost.ports != nil && w.mayStopAfterChild() {
		lost.hasClosed = !slices.ContainsFunc(lost.ports, func(port int64) bool { return w.config.Sockets.Listens(uint16(port)) })
	}
}

func (w *Watch) mayStopAfterChild() bool {
	lost := &w.lost
	return w.trouble.awake < lost.until || lost.hasClosed
}
