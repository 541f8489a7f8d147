package cluster

import (
	"slices"

	"raftsim/sim"
)

// struckFamilies returns the names of the families of faults that have struck so far.
func (w *world) struckFamilies() (names []string) {
	packets := w.stage.Network.Stats()
	for _, f := range families() {
		if slices.ContainsFunc(f.purposes, w.hasStruck) || f.name == "messages" && packets.Lost+packets.Doubled+packets.Late > 0 {
			names = append(names, f.name)
		}
	}
	return names
}

// hasStruck reports whether a fault has struck. The fates count a timed one long before its time.
func (w *world) hasStruck(p sim.Purpose) bool {
	if w.stage.Vocabulary.Spec(p).Timed {
		counts := w.stage.Engine.Counts()
		return w.disturbed[p] || counts.Of(p) > 0
	}
	return w.stage.Fates.Counts(p).Departed > 0
}
