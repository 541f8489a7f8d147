package nemesis

// One server makes ten syncs in a run, and another one thousands, so no chance for each sync suits both. The same holds for
// places. Therefore runs also have faults whose number hardly depends on the size of the server, if the file permits them:
//
//   - In each quarter of the window, a server loses power during a sync, which tears its write. One of these syncs fails
//     instead, and the power goes when the server has had the time to acknowledge the write.
//   - Some places at locks and channels hold their goroutines for about the pause of a client. The chance of a place falls
//     with the number of places that the run has counted.
//   - A run with failed syncs or full disks has at least one.

import (
	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

const (
	sureSyncs     = 4
	longestBurst  = 8 // of the syncs that belong to one piece of work
	sureStalls    = 8
	surePassages  = 6  // of each of these places
	firstSureSlot = 50 // above those of the noise, and below firstRoundSlot
)

// sureFaults says which of these faults the noise has drawn.
type sureFaults struct {
	on      bool
	syncs   int64 // with a fault
	counted struct{ syncs, places int64 }
	passed  int64    // the syncs since the next power loss is due
	spoilAt sim.Time // the next sync from then on fails, or fills the disk; 0 for none
}

func (n *Nemesis) beginSureFaults() {
	if !n.plans {
		return
	}
	needsCalm := n.focus.noSureFaults != nil && n.focus.noSureFaults(n)
	n.sure.on = !needsCalm && n.draw.onceIn("sure faults", 2)
	n.sure.spoilAt = n.formedAt + sim.Time(n.draw.between("spoilt sync", 1, 1+int64(n.config.Faults.Window)/2))
}

// spoilSync proposes the faults of the disk that the options turn on, if their time has come.
func (n *Nemesis) spoilSync() {
	if n.sure.spoilAt == 0 || n.cluster.Now() < n.sure.spoilAt {
		return
	}
	n.sure.spoilAt = 0
	words := sim.KnobWords(n.config.Seed, "spoilt sync.value")
	if isUsualRate(n.config.Fails) {
		n.next.fails = disk.DrawSyncFails(&words)
	}
	if isUsualRate(n.config.Full.Chance) {
		n.next.full = sim.Value{For: n.config.MachineNoise(disk.NoSpace).Draw(&words).For}
	}
}

// interruptSync returns the power loss of a quarter, if this sync is the one for it.
func (n *Nemesis) interruptSync(server sim.ProcID) []sim.Disturbance {
	s := &n.sure
	if !s.on || s.syncs == sureSyncs {
		return nil
	}
	s.counted.syncs++
	key := sim.MakeKey(faults.PurposePowerAt, sim.Subject{A: server, Ordinal: uint32(firstSureSlot + s.syncs)})
	words, now := sim.KeyedWords(n.config.Seed, key), int64(n.cluster.Now())
	timeout, part := int64(n.file.Timeout), (n.faultsEnd()-int64(n.formedAt))/sureSyncs
	if now < int64(n.formedAt)+s.syncs*part+words.Between(0, max(part/2, 0)) {
		return nil
	}
	// The first sync after a given time is mostly the first of a burst. A server with syncs to spare gets later ones too.
	spare := min(s.counted.syncs/(s.syncs+1)/2, longestBurst)
	if s.passed < words.Between(0, spare) {
		s.passed++
		return nil
	}
	s.passed = 0
	power := sim.Value{At: now + 1, For: LogBelow(&words, timeout, 4)}
	if s.syncs == n.draw.FailingSync(sureSyncs) && Permits(n.file, disk.SyncFails) {
		n.next.fails = disk.DrawSyncFails(&words)
		power.At += LogBelow(&words, timeout, 3)
	} else {
		n.next.torn = disk.DrawTorn(&words)
	}
	s.syncs++
	if !Permits(n.file, faults.PurposePowerAt) || n.focus.noSurePowerLosses {
		return nil
	}
	return n.plan(nil, key, power)
}

// drawSureStall returns the stall of the place that is asked about, or calm.
func (n *Nemesis) drawSureStall(words *sim.Words) sim.Value {
	s, place := &n.sure, n.cues.place
	suits := !n.cues.starting && !place.Disk && !isPlumbing(place.Package)
	if !s.on || !suits {
		return sim.Value{}
	}
	s.counted.places++
	if words.Between(1, sureStalls+s.counted.places) > sureStalls*3/4 {
		return sim.Value{}
	}
	now, longest := int64(n.cluster.Now()), int64(min(2*n.file.Plan.Pause, n.file.Timeout))
	return sim.Value{At: words.Between(now, max(now, (now+n.faultsEnd())/2)), For: LogBelow(words, longest, 2), N: surePassages - 1}
}
