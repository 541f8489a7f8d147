package cluster

// The rates of faults suit servers with thousands of syncs and places. A small server has a few dozen, and most of its runs
// would get no fault there. So a run of small servers also has a fixed number of them, if the file permits them:
//
//   - In each quarter of the window, a server loses power during a sync, which tears its write. One of these syncs fails instead, and the power
//     goes when the server has had the time to acknowledge the write.
//   - Some of the first places at locks and channels hold their goroutines for about the pause of a client.

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/servers/draw"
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
	possible, on       bool
	syncs, stalls      int64
	power, fails, torn sim.Value // the next answers of the noise, or calm
}

// beginSureFaults is called when the cluster has formed.
func (w *world) beginSureFaults() {
	w.sure.on = w.sure.possible && !slices.ContainsFunc(w.servers(), func(n *node) bool { return n.up() && len(n.life.kindsOfLines) >= fewKindsOfLines })
}

// withSureFaults lets the noise of a purpose give the fault that atSync has planned.
func (w *world) withSureFaults(p sim.Purpose, usual sim.Noise) sim.Noise {
	planned := map[sim.Purpose]*sim.Value{faults.PurposePowerAt: &w.sure.power, disk.SyncFails: &w.sure.fails, disk.Torn: &w.sure.torn}[p]
	if !w.sure.possible || planned == nil || !permits(w.file, p) {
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

// atSync is called before a server begins a sync.
func (n *node) atSync() {
	w, s := n.world, &n.world.sure
	if !s.on || s.syncs == sureSyncs || w.faultsEnded || !n.life.ready {
		return
	}
	key := sim.MakeKey(faults.PurposePowerAt, sim.Subject{A: n.Proc, Ordinal: uint32(firstSureSlot + s.syncs)})
	words, now := sim.KeyedWords(w.config.Seed, key), int64(w.stage.Kernel.Now())
	timeout, part := int64(w.file.Timeout), (w.faultsEnd()-int64(w.window.formedAt))/sureSyncs
	if now < int64(w.window.formedAt)+s.syncs*part+words.Between(0, max(part/2, 0)) {
		return
	}
	power := sim.Value{At: now + 1, For: logBelow(&words, timeout, 4)}
	if s.syncs == w.draw.FailingSync(sureSyncs) && permits(w.file, disk.SyncFails) {
		s.fails = disk.DrawSyncFails(&words)
		power.At += logBelow(&words, timeout, 3)
	} else {
		s.torn = disk.DrawTorn(&words)
	}
	s.syncs++
	if permits(w.file, faults.PurposePowerAt) && !w.isGiven(key) {
		s.power = power
		w.lay(key)
		s.power = sim.Value{}
	}
}

// drawSureStall returns the stall of the place that is asked about, or calm.
func (w *world) drawSureStall(words *sim.Words) sim.Value {
	s, place := &w.sure, w.cues.place
	if !s.on || s.stalls == sureStalls || w.focus == draw.FocusPlaces || w.cues.starting || place.Disk || isPlumbing(place.Package) || words.Below(2) == 0 {
		return sim.Value{}
	}
	s.stalls++
	now, longest := int64(w.stage.Kernel.Now()), int64(min(2*w.file.Plan.Pause, w.file.Timeout))
	return sim.Value{At: words.Between(now, max(now, (now+w.faultsEnd())/2)), For: logBelow(words, longest, 2), N: surePassages - 1}
}
