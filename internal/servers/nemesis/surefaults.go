package nemesis

// The rates of faults suit servers with thousands of syncs and places. A small server has a few dozen, and most of its runs
// would get no fault there. So a run of small servers also has a fixed number of them, if the file permits them:
//
//   - In each quarter of the window, a server loses power during a sync, which tears its write. One of these syncs fails instead, and the power
//     goes when the server has had the time to acknowledge the write.
//   - Some of the first places at locks and channels hold their goroutines for about the pause of a client.

import (
	"raftsim/faults"
	"raftsim/sim"
	"raftsim/sim/disk"
)

const (
	fewKindsOfLines = 8 // a small server has logged fewer when its cluster forms
	sureSyncs       = 4
	sureStalls      = 8
	surePassages    = 6  // of each of these places
	firstSureSlot   = 50 // above those of the noise, and below firstRoundSlot
)

// sureFaults says which of these faults the noise has drawn.
type sureFaults struct {
	possible, on  bool
	syncs, stalls int64
	fails, torn   sim.Value // the next answers of the noise, or calm
}

// withSureFaults lets the noise of a purpose give the fault that SyncBegins has planned.
func (n *Nemesis) withSureFaults(p sim.Purpose, usual sim.Noise) sim.Noise {
	planned := map[sim.Purpose]*sim.Value{faults.PurposePowerAt: &n.question.Value, disk.SyncFails: &n.sure.fails, disk.Torn: &n.sure.torn}[p]
	if !n.sure.possible || planned == nil || !Permits(n.file, p) {
		return usual
	}
	return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(words *sim.Words) sim.Value {
		v := *planned
		*planned = sim.Value{}
		if v.Calm() && usual.Draw != nil && !usual.Chance.Zero() && words.Chance(usual.Chance) {
			return usual.Draw(words)
		}
		return v
	}}
}

// SyncBegins is the event of a server that is about to sync a file or a folder.
func (n *Nemesis) SyncBegins(server sim.ProcID) []sim.Disturbance {
	s := &n.sure
	if !s.on || s.syncs == sureSyncs || n.ended || !n.cluster.Ready(server) {
		return nil
	}
	key := sim.MakeKey(faults.PurposePowerAt, sim.Subject{A: server, Ordinal: uint32(firstSureSlot + s.syncs)})
	words, now := sim.KeyedWords(n.config.Seed, key), int64(n.cluster.Now())
	timeout, part := int64(n.file.Timeout), (n.faultsEnd()-int64(n.formedAt))/sureSyncs
	if now < int64(n.formedAt)+s.syncs*part+words.Between(0, max(part/2, 0)) {
		return nil
	}
	power := sim.Value{At: now + 1, For: LogBelow(&words, timeout, 4)}
	if s.syncs == n.draw.FailingSync(sureSyncs) && Permits(n.file, disk.SyncFails) {
		s.fails = disk.DrawSyncFails(&words)
		power.At += LogBelow(&words, timeout, 3)
	} else {
		s.torn = disk.DrawTorn(&words)
	}
	s.syncs++
	if !Permits(n.file, faults.PurposePowerAt) || n.focus == FocusMajorities { // its rounds have all power losses
		return nil
	}
	return n.plan(nil, key, power)
}

// drawSureStall returns the stall of the place that is asked about, or calm.
func (n *Nemesis) drawSureStall(words *sim.Words) sim.Value {
	s, place := &n.sure, n.cues.place
	if !s.on || s.stalls == sureStalls || n.focus == FocusPlaces || n.cues.starting || place.Disk || isPlumbing(place.Package) || words.Below(2) == 0 {
		return sim.Value{}
	}
	s.stalls++
	now, longest := int64(n.cluster.Now()), int64(min(2*n.file.Plan.Pause, n.file.Timeout))
	return sim.Value{At: words.Between(now, max(now, (now+n.faultsEnd())/2)), For: LogBelow(words, longest, 2), N: surePassages - 1}
}
