package nemesis

// Linux gives out process ids again after a boot, and ends some calls of a process that gets SIGSTOP. But a server does not always get its
// old id, and a machine that swaps ends no call. So a line of the case says what happens to each server. A run asks about it at the first need.

import (
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

func processSpecs() []sim.Spec {
	flag := func(p sim.Purpose, name, does string) sim.Spec {
		return sim.Spec{
			Purpose: p, Name: name, Class: sim.ClassSetting, Fields: sim.FieldA, Value: sim.FlagFormat{}, Doc: "a server " + does,
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string { return stage.NameOf(d.Key.Subject().A) + " " + does },
		}
	}
	return []sim.Spec{
		flag(purposeSameID, "same-id", "gets its last process id again after a power loss"),
		flag(purposeInterrupt, "interrupt", "gets EINTR or a short count after a pause, as after SIGSTOP"),
	}
}

func (n *Nemesis) processNoise() sim.Noise {
	if n.config.Faults.Window == 0 {
		return sim.Noise{}
	}
	return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 2}, Draw: func(*sim.Words) sim.Value { return sim.Value{N: 1} }}
}

// GetsSameID reports whether a server that starts after a power loss has the id of its last process.
func (n *Nemesis) GetsSameID(server sim.ProcID) bool { return n.hasLine(purposeSameID, server) }

// PausesInterrupt reports whether the pauses of a server end calls, as SIGSTOP does.
func (n *Nemesis) PausesInterrupt(server sim.ProcID) bool { return n.hasLine(purposeInterrupt, server) }

func (n *Nemesis) hasLine(p sim.Purpose, server sim.ProcID) bool {
	return !n.askOnce(sim.MakeKey(p, sim.Subject{A: server})).Calm()
}

// askOnce is ask for a key that a run needs several times.
func (n *Nemesis) askOnce(key sim.Key) sim.Value {
	v, isKnown := n.answers[key]
	if !isKnown {
		v = n.ask(key)
		n.answers[key] = v
	}
	return v
}
