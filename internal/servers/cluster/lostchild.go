package cluster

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
	until     int64             // an exit is accepted until then; see diskTrouble.now
	others    []*native.Process // the children at that time
	goesOnAt  sim.Time          // a response to a later request shows that the server goes on
	ports     []int64           // that have outlasted the child
	hasClosed bool              // all of them, in time
}

func (n *node) loseChild(child *native.Process) {
	w := n.world
	n.life.children.lost = lostChild{
		process: child, until: n.life.trouble.limit(n), others: n.life.process.Children(), goesOnAt: w.stage.Kernel.Now().Add(w.file.Timeout),
	}
}

// followChildEnd follows the end of each child.
func (n *node) followChildEnd(child *native.Process) {
	switch lost := &n.life.children.lost; {
	case child == lost.process:
		lost.ports = n.ports()
	case slices.Contains(lost.others, child) && !n.world.workload.HasServed(n.Proc, lost.goesOnAt):
		lost.until = n.life.trouble.limit(n)
	}
}

// followPorts follows each turn of a server that lives on.
func (n *node) followPorts() {
	if lost := &n.life.children.lost; lost.ports != nil && n.mayStopAfterChild() {
		lost.hasClosed = !slices.ContainsFunc(lost.ports, func(port int64) bool { return n.sockets.Listens(uint16(port)) })
	}
}

func (n *node) mayStopAfterChild() bool {
	lost := &n.life.children.lost
	return n.life.trouble.awake < lost.until || lost.hasClosed
}
