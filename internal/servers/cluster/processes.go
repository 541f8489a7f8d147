package cluster

// This file has the process ids of a machine, and the calls that a pause ends.

import (
	"strings"

	"raftsim/internal/engine/native"
)

// These are kinds of events.
const (
	kindSameID      = "same-id"
	kindInterrupted = "interrupted"
)

// processID is that of the last process of a machine.
type processID struct {
	restarts uint64 // see native.Config
	boot     uint64 // the native.Boot.Number at its start
}

// nextID returns native.Config.Restarts for a new life. Only a power loss can bring an id back, so that a server is not
// accused if it is not meant for containers.
func (n *node) nextID() uint64 {
	w, last := n.world, n.id
	n.id = processID{boot: n.boot.Number}
	switch {
	case n.lives == 1, n.runsSteps():
	case last.boot != n.id.boot && !n.isClient() && w.nemesis.GetsSameID(n.Proc):
		n.id.restarts = last.restarts
		w.note(n.Proc, kindSameID, "has the same process id as before the power loss", "mark", 1)
	default:
		n.id.restarts = n.lives - 1
	}
	return n.id.restarts
}

// interruptAll comes at the start of a pause.
func (n *node) interruptAll() {
	if !n.up() || n.isClient() {
		return
	}
	for p := range n.life.process.All {
		n.interruptCalls(p)
	}
}

func (n *node) interruptCalls(p *native.Process) {
	calls := p.CallsThatAStopEnds()
	if len(calls) == 0 || !n.world.nemesis.PausesInterrupt(n.Proc) {
		return
	}
	text := "has calls that the pause interrupts: " + strings.Join(calls, ", ") + " in " + p.Name()
	n.world.note(n.Proc, kindInterrupted, text, "process", p.Name(), "mark", 1)
	p.InterruptCalls()
}
