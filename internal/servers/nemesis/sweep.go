package nemesis

// The profile sweep takes the power at calls of the disk, and the evidence counts at which ones that has happened.
// A run knows nothing of other runs, so a seed stays the same in each campaign. A call that a run first reaches late is
// probably rare, and gets the highest chance. So is a call of a start that an earlier restart has not made.

import (
	"raftsim/faults"
	"raftsim/internal/evidence"
	"raftsim/internal/servers/native"
	"raftsim/sim"
)

// One in so many calls of a server gets a stall.
const (
	oddsOfRareCall   = 3
	oddsOfLateCall   = 6 // that another server has made before
	oddsOfStartCall  = 16
	oddsOfSteadyCall = 24
)

// isDiskCall reports whether a place is a call of the disk in the code of the server, and not in a logger or the like.
func isDiskCall(p *native.Place) bool { return p.Disk && !isPlumbing(p.Package) }

// LostPowerAt is the event of a power loss while a goroutine is paused at a place.
func (n *Nemesis) LostPowerAt(p *native.Place) {
	if isDiskCall(p) {
		n.crashPoints.Add(p.Name, 1)
	}
}

// CrashPoints returns the calls of the disk that the servers have made, with the power losses at each.
func (n *Nemesis) CrashPoints() evidence.ByName { return n.crashPoints }

// drawStallAtDisk draws the fate of the call that is asked about.
func (n *Nemesis) drawStallAtDisk(words *sim.Words) sim.Value {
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
	if words.Below(odds) != 0 {
		return sim.Value{}
	}
	return v
}

// drawAfterStallAtDisk draws the fault at the end of such a stall. It is mostly a power loss just before the call.
func (n *Nemesis) drawAfterStallAtDisk(words *sim.Words) sim.Value {
	k, a := &n.config.Faults, aim{blow: blowPower}
	switch words.Below(6) {
	case 0:
		a.delay = drawDelay(words, k.Timeout)
	case 1:
		if Permits(n.file, faults.PurposeCrashAt) {
			a.blow = blowKill
		}
	}
	return sim.Value{N: a.number(), For: LogBelow(words, int64(k.DownMax), 6)}
}
