package cluster

// A freeze is a pause of a server together with a delay of the packets that other servers send to it. When it goes on, it
// first hears from its clients, and then from its past. A network may delay each packet by any time, so this is legal.

import (
	"time"

	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// frozen is blow.n of the pause that is a freeze.
const frozen = 1

// freeze is the last freeze of a node.
type freeze struct {
	until  sim.Time
	spread int64     // the packets arrive within so many nanoseconds after that
	words  sim.Words // they depend only on the length, so a case without noise has the same
}

func (n *node) freeze(v sim.Value) {
	k, f := &n.world.config.Faults, &n.frozen
	f.until, f.words = max(f.until, sim.Time(min(v.At+v.For, int64(n.world.config.Window)))), sim.KnobWords(uint64(v.For), "freeze")
	f.spread = logBelow(&f.words, int64(k.Timeout/10), 4)
}

// holdsBack lets a packet arrive after the freeze, and reports whether it did.
func (n *node) holdsBack(ev sim.Event) bool {
	s, f := &n.world.stage, &n.frozen
	if s.Kernel.Now() >= f.until || s.Network.Packet(ev.Payload).From > stage.ClientBase {
		return false
	}
	ev.At = f.until.Add(time.Duration(f.words.Between(0, f.spread)))
	s.Kernel.Schedule(ev)
	return true
}
