package cluster

// A freeze is a pause of a server together with a delay of the packets that other servers send to it. When it goes on, it
// first hears from its clients, and then from its past. A network may delay each packet by any time, so this is legal.

import (
	"time"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// freeze is the last freeze of a node. Each link delivers its packets in their order, after a lag of its own.
type freeze struct {
	from, until sim.Time
	spread      int64 // the longest lag, and the time in which a link delivers its packets
}

// freeze takes its random numbers from the length, so that a case without noise has the same.
func (n *node) freeze(v sim.Value) {
	words := sim.KnobWords(uint64(v.For), "freeze")
	n.frozen = freeze{sim.Time(v.At), sim.Time(min(v.At+v.For, int64(n.world.nemesis.Window()))), nemesis.LogBelow(&words, int64(n.world.config.Faults.Timeout/100), 3)}
}

// holdsBack lets a packet arrive after the freeze, and reports whether it did.
func (n *node) holdsBack(ev sim.Event) bool {
	s, f := &n.world.stage, n.frozen
	if s.Kernel.Now() >= f.until || s.Network.Packet(ev.Payload).From > stage.ClientBase {
		return false
	}
	const steps = 1024
	words := sim.KnobWords(uint64(f.spread), "lag of "+stage.NameOf(s.Network.Packet(ev.Payload).From))
	step := int64(s.Kernel.Now()-f.from) / (int64(f.until-f.from)/steps + 1)
	ev.At = f.until.Add(time.Duration(words.Between(0, f.spread) + f.spread*step/steps))
	s.Kernel.Schedule(ev)
	return true
}
