package cluster

// Cues also trigger operations (see package workload), and operations are cues of faults.

import (
	"math/bits"

	"raftsim/sim"
)

// noteKindOfLine counts a line of a server. The first of its kind in a life triggers
// operations, as do the second, the fourth and so on. So a rare kind triggers about as many as a frequent one.
func (n *node) noteKindOfLine(l *life, hash uint64) {
	w := n.world
	l.kindsOfLines[hash]++
	count := l.kindsOfLines[hash]
	if l.ready && w.workload.Serves() && bits.OnesCount(count) == 1 {
		w.workload.Cue(n.Proc, false)
	}
}

// triggerListener is a sim.SubjectListener that also hears when a cue ends the pause of an operation. Package shrink has one.
type triggerListener interface {
	Triggered(line sim.Key, at sim.Time)
}
