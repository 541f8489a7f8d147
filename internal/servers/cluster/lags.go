package cluster

import (
	"time"

	"raftsim/internal/engine/linux/sockets"
	"raftsim/sim"
)

// lag is the last fault of that name at a sender.
type lag struct {
	until, last sim.Time              // the first and the last arrival of the packets that it holds back
	connections map[sim.ProcID]uint64 // by receiver
}

func (n *node) beginLag(length time.Duration) {
	w := n.world
	until := min(w.stage.Kernel.Now().Add(length), sim.Time(w.config.Window))
	n.lag = lag{until: until, last: until, connections: map[sim.ProcID]uint64{}}
	w.majority.unsettle(2 * length)
}

// lagsBehind lets a packet arrive after the lag of its connection, and reports whether it did.
func (n *node) lagsBehind(ev sim.Event) bool {
	w := n.world
	p := w.stage.Network.Packet(ev.Payload)
	l := &w.node(p.From).lag
	if n.isClient() || w.stage.Kernel.Now() >= l.until || !sockets.HasData(p.Label) {
		return false
	}
	if connection, chosen := l.connections[n.Proc]; chosen && connection != p.Label.Epoch {
		return false
	}
	l.connections[n.Proc] = p.Label.Epoch
	w.counts.lagged++
	l.last++
	ev.At = l.last
	w.stage.Kernel.Schedule(ev)
	return true
}
