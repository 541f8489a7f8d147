package network

import (
	"fmt"
	"time"

	"raftsim/sim"
)

// Block cuts the link from one process to another. Cuts are counted: a link that was blocked twice
// opens after the second Unblock.
func (n *Network) Block(from, to sim.ProcID) {
	l := n.link(from, to)
	if l.cuts++; l.cuts == 1 {
		l.cutAt = n.kernel.Now()
	}
}

// Unblock takes back one Block. It panics if the link is not blocked, because the extra Unblock
// would end the cut of another caller.
func (n *Network) Unblock(from, to sim.ProcID) {
	l := n.link(from, to)
	if l.cuts == 0 {
		panic(fmt.Sprintf("network: link from %d to %d is unblocked more often than blocked", from, to))
	}
	if l.cuts--; l.cuts == 0 {
		l.lost = max(l.lost, n.kernel.Now())
		n.letGo(l)
	}
}

// Blocked reports whether the link is cut now.
func (n *Network) Blocked(from, to sim.ProcID) bool { return n.link(from, to).cuts > 0 }

// ReliableSince returns the time since which the link loses nothing, sim.Never if it is cut. It lies
// in the future while a packet is under way that takes longer than Config.Overdue. The link does not
// lose the packets that arrive at a process that is down.
func (n *Network) ReliableSince(from, to sim.ProcID) sim.Time {
	l := n.link(from, to)
	if l.cuts > 0 {
		return sim.Never
	}
	return l.lost
}

// CutSince returns the time since which the link is cut, sim.Never if it is not.
func (n *Network) CutSince(from, to sim.ProcID) sim.Time {
	if l := n.link(from, to); l.cuts > 0 {
		return l.cutAt
	}
	return sim.Never
}

// Detain holds back the packets that are sent on a link within a time, as a slow route or a full
// buffer does. They arrive together, in their order, after a longer time. Packets that are sent
// later overtake them, also on a link that otherwise keeps the order.
func (n *Network) Detain(from, to sim.ProcID, sent, arrive time.Duration) {
	l, now := n.link(from, to), n.kernel.Now()
	l.heldUntil, l.releasedAt = max(l.heldUntil, now.Add(sent)), max(l.releasedAt, now.Add(arrive))
}

// letGo sends the packets that a cut link held back. They may include appends of a deposed leader,
// which then arrive terms later and all at once.
func (n *Network) letGo(l *link) {
	for _, handle := range l.held {
		now := n.kernel.Now()
		if n.config.Bandwidth > 0 {
			now = n.put(l, now, handle)
		}
		arrival := now.Add(l.delay)
		if n.config.FIFO {
			arrival = max(arrival, l.last.Add(1))
			l.last = arrival
		}
		n.packets[handle].arrives = arrival
		n.announce(arrival, n.packets[handle].To, handle)
	}
	l.held = l.held[:0]
}
