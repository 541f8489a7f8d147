package cluster

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/bulk"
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

// slowLinks is the state of the lines slow-link.
type slowLinks struct {
	to     faults.Side
	freeAt map[sim.Subject]sim.Time // by connection: when its last packet arrives
	waited map[uint32]bool          // the packets that have had their delay
}

// slowsDown lets a packet arrive after the earlier bytes of its connection and its own, and reports whether it did.
func (n *node) slowsDown(ev sim.Event) bool {
	s, l := &n.world.stage, &n.world.bulk.slow
	p := s.Network.Packet(ev.Payload)
	if n.isClient() || !l.to.Has(n.Proc) || p.From > stage.ClientBase || l.waited[ev.Payload] {
		delete(l.waited, ev.Payload)
		return false
	}
	if l.waited == nil {
		l.freeAt, l.waited = map[sim.Subject]sim.Time{}, map[uint32]bool{}
	}
	connection := sim.Subject{A: p.From, B: n.Proc, Epoch: p.Label.Epoch}
	ev.At = max(s.Kernel.Now(), l.freeAt[connection]).Add(time.Duration(len(p.Bytes)) * time.Second / bulk.SlowRate)
	l.freeAt[connection], l.waited[ev.Payload] = ev.At, true
	s.Kernel.Schedule(ev)
	return true
}
