package nemesis

// The profile sweep ends servers at crash points, and the evidence counts at which ones that has happened.
// A run knows nothing of other runs, so a seed stays the same in each campaign. A call that a run first reaches late is
// probably rare, and gets the highest chance. So is a call of a start that an earlier restart has not made.

import (
	"raftsim/faults"
	"raftsim/sim"
)

// One in so many calls of a server gets a stall.
const (
	oddsOfRareCall   = 3
	oddsOfLateCall   = 6 // that another server has made before
	oddsOfWrite      = 12
	oddsOfStartCall  = 16
	oddsOfSteadyCall = 24
)

var sweep = Profile{
	Name: "sweep", doc: "servers crash at disk calls, above all at rare ones",
	shape: shape{length: 2, density: 1, breadth: 30},
	needs: needs{needsAll: []string{"aimed", "goroutine"}, needsOne: []string{"kill", "power"}},
	focus: focus{
		isFocused: true, isWide: true, earlyOnceIn: 4, countServers: (*Draw).sometimesFewest, jumps: (*Draw).mostlyJumps,
		slowBulk: func(d *Draw) bool { return d.onceIn("bulk writes", 2) },
		atPlace:  (*Nemesis).drawStallAtDisk, atCue: (*Nemesis).drawAfterStallAtDisk,
	},
}

// Healthy replicas repair what one server loses. So some runs have the fewest servers that the file permits, and in
// some, each server crashes at the same crash points.

func (d *Draw) sweepsTogether() bool { return d.onceIn("sweep together", 3) }

// drawStallAtDisk draws the fate of the crash point that is asked about. With sweepsTogether, all servers get that of the first one.
func (n *Nemesis) drawStallAtDisk(words *sim.Words) (sim.Value, bool) {
	if !isDiskCall(n.cues.place) {
		return sim.Value{}, false
	}
	v, drawn := n.crashPoints.stalls[n.cues.place.ID]
	if !drawn || !n.draw.sweepsTogether() {
		v = n.drawStallByRarity(words)
		n.crashPoints.stalls[n.cues.place.ID] = v
	}
	return v, true
}

func (n *Nemesis) drawStallByRarity(words *sim.Words) sim.Value {
	v := sim.Value{For: LogBelow(words, int64(n.config.Faults.Timeout), 6), Text: n.cues.place.Name}
	odds := uint64(oddsOfSteadyCall)
	switch now := int64(n.cluster.Now()); {
	case n.cues.newCall && (n.isRare() || n.cues.starting && n.cues.restarted):
		odds = oddsOfRareCall
	case n.cues.starting:
		odds = oddsOfStartCall
	case n.isRare():
		odds = oddsOfLateCall
	default:
		v.At = words.Between(now, max(now, n.faultsEnd()-1))
	}
	if n.cues.place.Writes {
		odds = min(odds, oddsOfWrite)
	}
	if words.Below(odds) != 0 {
		return sim.Value{}
	}
	return v
}

// drawAfterStallAtDisk draws the fault at the end of such a stall. It is mostly a power loss just before the call.
func (n *Nemesis) drawAfterStallAtDisk(words *sim.Words) (sim.Value, bool) {
	if n.cues.kind != cueStallEnd || !isDiskCall(n.cues.place) {
		return sim.Value{}, false
	}
	k, a := &n.config.Faults, aim{blow: blowPower}
	if !Permits(n.file, faults.PurposePowerAt) {
		a.blow = blowKill
	}
	if n.draw.sweepsTogether() {
		words = new(sim.KeyedWords(n.config.Seed, sim.MakeKey(PurposeAimed, sim.Subject{Ordinal: OrdinalOf(n.cues.place.ID)})))
	}
	switch choice := words.Below(6); {
	case choice == 0:
		a.delay = drawDelay(words, k.Timeout)
	case choice == 1, choice == 2, choice == 3 && n.cues.place.Writes: // a power loss can undo a harmful step that a kill keeps
		if Permits(n.file, faults.PurposeCrashAt) {
			a.blow = blowKill
		}
	}
	down := LogBelow(words, int64(k.DownMax), 6)
	if n.draw.sweepsTogether() { // the others must reach the crash point before they can repair this server
		down = max(down, int64(k.Timeout))
	}
	return sim.Value{N: a.number(), For: down}, true
}
