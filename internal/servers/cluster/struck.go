package cluster

import (
	"slices"

	"raftsim/faults"
	"raftsim/sim"
	"raftsim/sim/disk"
)

// struckCounts has the number of faults of each family that have struck, in the order of families.
type struckCounts [familyCount]uint64

const familyCount = 18

// allFamilies saves their allocation at each operation.
var allFamilies = [familyCount]family(families())

// struck counts the faults so far. The fates count a timed one long before its time.
func (w *world) struck() (counts struckCounts) {
	packets, timed := w.stage.Network.Stats(), w.stage.Engine.Counts()
	for i := range allFamilies {
		f := &allFamilies[i]
		if f.name == "messages" {
			counts[i] = packets.Lost + packets.Doubled + packets.Late
		}
		for _, p := range f.purposes {
			switch {
			case !w.stage.Vocabulary.Spec(p).Timed:
				counts[i] += w.stage.Fates.Counts(p).Departed
			case p == purposeReset:
				counts[i] += w.counts.resets
			case faults.Counted(p):
				counts[i] += timed.Of(p)
			default:
				counts[i] += uint64(w.disturbed[p])
			}
		}
	}
	return counts
}

// felt is struck, but counts the effects of those faults that only lie in wait. A read error does nothing to a server that does not read.
func (w *world) felt() struckCounts {
	var disks disk.Stats
	for _, n := range w.servers() {
		disks.Add(new(n.Disk.Stats()))
	}
	counts, packets := w.struck(), w.stage.Network.Stats()
	for i := range allFamilies {
		switch allFamilies[i].name {
		case "partition":
			counts[i] = packets.CutAtSend + packets.CutAtArrival + packets.Held + packets.Detained
		case "slow-disk":
			counts[i] = disks.SlowSyncs + disks.StalledSyncs
		case "full-disk":
			counts[i] = disks.NoSpace
		case "read-error":
			counts[i] = disks.ReadErrors
		case "rot":
			counts[i] = disks.DamagedReads + disks.UnreadableReads
		}
	}
	return counts
}

// faultsSoFar implements workload.Config.Struck. An aimed fault counts as what it does.
func (w *world) faultsSoFar() (sum uint64) {
	for i, count := range w.felt() {
		if allFamilies[i].name != "aimed" {
			sum += count
		}
	}
	return sum
}

// struckFamilies returns the names of the families of faults that have had their time so far, with or without an effect.
func (w *world) struckFamilies() (names []string) {
	for i, count := range w.struck() {
		if f := &allFamilies[i]; count > 0 || slices.ContainsFunc(f.purposes, func(p sim.Purpose) bool { return w.disturbed[p] > 0 }) {
			names = append(names, f.name)
		}
	}
	return names
}
