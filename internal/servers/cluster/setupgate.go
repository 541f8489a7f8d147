package cluster

import (
	"raftsim/faults"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// gate keeps packets between servers back. Unlike a partition, it loses none, so each arrives as soon as it may.
type gate struct {
	from, to faults.Side // it keeps the packets between these two sides
	onlyData bool        // and only those with data, in that direction, so that no connection breaks
	kept     []sim.Event
}

// keepsAtGate reports whether the gate keeps a packet back.
func (p *player) keepsAtGate(to sim.ProcID, ev sim.Event) bool {
	if p.gate.from == 0 {
		return false
	}
	g, packet := &p.gate, p.stage.Network.Packet(ev.Payload)
	if packet.From >= stage.ClientBase {
		return false
	}
	isForward, isBackward := g.from.Has(packet.From) && g.to.Has(to), g.to.Has(packet.From) && g.from.Has(to)
	isKept := isForward || isBackward
	if g.onlyData {
		isKept = isForward && sockets.HasData(packet.Label)
	}
	if isKept {
		g.kept = append(g.kept, ev)
		p.keptPackets++
	}
	return isKept
}

// setGate replaces the gate. The packets of the old one arrive, unless the new one keeps them too.
func (p *player) setGate(g gate) {
	if g.from != 0 && !p.inject(nemesis.PurposeRepartition) {
		g = gate{}
	}
	for _, ev := range p.gate.kept {
		ev.At = p.Now()
		p.stage.Kernel.Schedule(ev)
	}
	p.gate = g
}

// separate keeps all packets between two sides back.
func (p *player) separate(one, other faults.Side) {
	if p.gate.from != one || p.gate.to != other || p.gate.onlyData {
		p.say(0, "the packets between %v and %v wait, and all others arrive", one, other)
		p.setGate(gate{from: one, to: other})
	}
}

func (p *player) isolate(server sim.ProcID) { p.separate(faults.SideOf(server), p.others(server)) }

// mute lets a server hear the others, but keeps its data from some of them.
func (p *player) mute(server sim.ProcID, to faults.Side) {
	p.say(0, "the data from %s to %v waits, and all other packets arrive", stage.NameOf(server), to)
	p.setGate(gate{from: faults.SideOf(server), to: to, onlyData: true})
}

func (p *player) others(server sim.ProcID) faults.Side {
	return faults.SideOf(p.stage.Servers...) &^ faults.SideOf(server)
}

func (p *player) openGate() {
	if p.gate.from != 0 {
		p.say(0, "all packets that have waited arrive")
		p.setGate(gate{})
	}
}
