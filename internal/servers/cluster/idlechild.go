package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/stage"
)

// A server watches an idle helper with poll or SIGCHLD, and waits for a child's work in the same way. Only the result tells them apart.

func (n *node) hasIdleChild() bool { return n.up() && n.life.process.HasIdleChild() }

// mayAwaitChild reports whether a server has never shown that it can start without its child.
func (n *node) mayAwaitChild() bool { return n.hasIdleChild() && !n.wasReady && n.lives == 1 }

// doubtStart makes the run inconclusive.
func (n *node) doubtStart(when string) {
	doubt := fmt.Sprintf("%s %s %s%s. It may wait for its child process, which never runs with idle_fork", stage.NameOf(n.Proc), n.lack(), when, n.readyHint())
	n.world.cutOff = cmp.Or(n.world.cutOff, doubt)
}

func (w *world) noteIdleChildren(all []checker.Violation) {
	for i := range all {
		if all[i].Property == checker.Liveness && slices.ContainsFunc(w.servers(), (*node).hasIdleChild) {
			all[i].Limitations += "with idle_fork no child process runs, so check that no server waits for one\n"
		}
	}
}
