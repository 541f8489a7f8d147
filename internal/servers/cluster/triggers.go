package cluster

// Cues also trigger operations (see package workload), and operations are cues of faults. Only a case with the line
// "triggers" draws either, so that earlier seed files keep their runs.

import (
	"math/bits"
	"slices"

	"raftsim/sim"
)

func triggersLine() sim.Disturbance {
	return sim.Disturbance{Key: sim.MakeKey(purposeTriggers, sim.Subject{}), Value: sim.Value{N: 1}}
}

// hasTriggers reports whether a case has the line. The noise needs to know that before the fates can be asked.
func hasTriggers(overrides []sim.Disturbance) bool { return slices.Contains(overrides, triggersLine()) }

// noteKindOfLine counts a line of a server. The first of its kind in a life asks for an inspection. It also triggers
// operations, as do the second, the fourth and so on. So a rare kind triggers about as many as a frequent one.
func (n *node) noteKindOfLine(l *life, hash uint64) {
	w := n.world
	l.kindsOfLines[hash]++
	count := l.kindsOfLines[hash]
	if count == 1 {
		w.workload.InspectSoon()
	}
	if l.ready && w.workload.Serves() && bits.OnesCount(count) == 1 {
		w.workload.Cue(n.Proc, false)
	}
}

// requested is the cue of an operation that a client begins.
func (w *world) requested(server sim.ProcID, name string) {
	if n := w.node(server); n.mayRun() && n.life.ready {
		n.cue(cueRequest, hashOf(hashStart, name), 0, func() string { return name })
	}
}

// triggerListener is a sim.SubjectListener that also hears when a cue ends the pause of an operation. Package shrink has one.
type triggerListener interface {
	Triggered(line sim.Key, at sim.Time)
}

// drawAtRequest draws the fate of that cue. With the focus on requests, a run has about one such fault in three timeouts.
func (w *world) drawAtRequest(words *sim.Words) sim.Value {
	const timeoutsApart = 3
	k := &w.config.Faults
	wanted := int64(k.Window / max(timeoutsApart*k.Timeout, 1))
	cues := int64(w.config.Servers * w.workload.Verbs())
	if w.focus != focusRequests || words.Between(1, cues) > wanted {
		return sim.Value{}
	}
	a := aim{delay: drawDelay(words, k.Timeout)}
	a.blow, _ = w.blowOfFocus(words, focusRequests)
	a.target = [...]target{targetAll, targetAll, targetOthers, 5: targetSelf}[words.Below(6)]
	length := logBelow(words, int64(k.DownMax), 5)
	if blows()[a.blow].name == "isolate" { // the others go on, so that the server must catch up
		a.target = targetSelf
		length = logBelow(words, int64(k.PauseMax), 3)
	}
	now := int64(w.stage.Kernel.Now())
	return sim.Value{N: a.number(), At: words.Between(now, max(now, int64(k.Window-timeoutsApart*k.Timeout))), For: length}
}
