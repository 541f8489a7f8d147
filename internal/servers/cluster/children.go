package cluster

// This file connects package children to a server.

import (
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/servers/children"
	"raftsim/sim"
)

// strikeChild injects kill-child or pause-child.
func (n *node) strikeChild(d sim.Disturbance) {
	if n.up() && n.children.Inject(n.life.process, d) {
		n.setAlarm()
	}
}

// lookAtChildren follows each turn.
func (n *node) lookAtChildren() {
	if !n.isClient() && n.life.process.HasForked() {
		n.life.watch.FollowPorts()
		n.children.AfterTurn(n.life.process, n.world.faultsEnded)
	}
}

// isSpared reports whether a server must go on with what a killed child has left.
func (n *node) isSpared() bool { return n.up() && !n.world.faultsEnded && n.children.SparesServer() }

func (l *life) stacks() string { return children.Stacks(l.process) }

func (h host) MayStop() bool { return h.world.MayStop(h.Proc) }

func (h host) Queue(timed []sim.Disturbance) { h.world.queue(timed) }

func (h host) PausesChild(child *native.Process, length time.Duration) {
	h.holdUp(length)
	h.life.watch.Skip(length)
	h.interruptCalls(child)
}

func (h host) KillsChild(child *native.Process) {
	h.life.watch.LoseChild(child)
	h.world.majority.unsettle(0)
}
