package nemesis

import (
	"fmt"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

func termAtFault() ownFault {
	spec := sim.Spec{
		Purpose: PurposeTermAt, Name: "term-at", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: sim.SpanFormat{},
		Doc: "a server gets SIGTERM, and starts again the given time after its exit",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("%s gets SIGTERM, and is back %s after its exit", stage.NameOf(d.Key.Subject().A), lengthOf(d))
		},
	}
	return ownFault{spec: spec, timing: slotsOfServers, noise: func(n *Nemesis) sim.Noise {
		return sim.Noise{Chance: n.draw.Always(n.config.Servers).Chance, Draw: func(words *sim.Words) sim.Value {
			return sim.Value{At: n.anyTime(words), For: n.downtime(words)}
		}}
	}}
}

func termFault() ownFault {
	spec := sim.Spec{
		Purpose: purposeTerm, Name: "term", Fault: true, Fields: ofLife | sim.FieldKind | sim.FieldOrdinal, Kinds: momentNames(),
		Value: sim.SpanFormat{NoTime: true}, Words: momentWords("gets SIGTERM"),
		Doc: "a server gets SIGTERM between two of its actions, and starts again the given time after its exit",
	}
	return ownFault{spec: spec, noise: func(n *Nemesis) sim.Noise {
		return sim.Noise{Chance: n.draw.PerMoment("term"), Weights: momentWeights(), Draw: func(words *sim.Words) sim.Value {
			return sim.Value{For: n.downtime(words)}
		}}
	}}
}

// Terminates reports whether a server gets SIGTERM at a moment of a life, and how long it stays down after its exit.
func (n *Nemesis) Terminates(server sim.ProcID, life uint64, m Moment) (down time.Duration, yes bool) {
	if !n.fates.Active(purposeTerm) {
		return 0, false
	}
	v := n.ask(n.moments.Next(1, sim.Subject{A: server, Kind: uint8(m), Epoch: life}).WithPurpose(purposeTerm))
	return time.Duration(v.For), !v.Calm()
}
