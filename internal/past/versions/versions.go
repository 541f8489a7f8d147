// Package versions translates older seed files of real servers into today's options and lines. A run never sees a version.
package versions

import (
	"slices"

	"raftsim/internal/run/seedflags"
	"raftsim/sim"
)

// Keys has what a seed file says about the raftsim that has chosen its case.
type Keys struct {
	Version, Runtime, Revision int               // the options run.behaviour, run.runtime and run.revision
	Lines                      []sim.Disturbance // the overrides
	IsRandom                   bool              // its seed chooses further faults
}

// Implied returns the keys of a file that names only its version.
func Implied(version int) Keys {
	if version == 0 {
		return Keys{}
	}
	return Keys{Version: version, Runtime: seedflags.LastRuntime, Revision: seedflags.LastRevision}
}

// keepsRun is false for a file of runtime 1, whose run no option can bring back.
func (k Keys) keepsRun() bool { return k.Runtime == seedflags.LastRuntime }

// FixedClock returns run.fixed_clock for a file without that key.
func (k Keys) FixedClock() bool {
	return k.keepsRun() && k.Version == 0 && k.valueOf(purposeDrawnClock) == 0
}

// OuterGodebug returns run.outer_godebug for a file without that key.
func (k Keys) OuterGodebug() bool { return k.keepsRun() && k.Revision == 0 }

// Translated returns the lines with which a case that lists its faults keeps its run.
func (k Keys) Translated() []sim.Disturbance {
	const firstWithFiles, firstWithWaits = 2, 10
	if !k.keepsRun() || k.IsRandom || k.Version >= firstWithWaits {
		return k.Lines
	}
	lines := slices.Clone(k.Lines)
	// In the first search, the line "sweep" did not tell kinds of files apart. So its faults name the places of a run without that line.
	if k.Version == 0 && k.Revision == 0 && k.valueOf(purposeSearch) < firstWithFiles {
		lines = slices.DeleteFunc(lines, func(d sim.Disturbance) bool { return d.Key.Purpose() == seedflags.PurposeSweep })
	}
	addIf := func(isNeeded bool, p sim.Purpose) {
		key := sim.MakeKey(p, sim.Subject{})
		if isNeeded && !slices.ContainsFunc(lines, func(d sim.Disturbance) bool { return d.Key == key }) {
			lines = append(lines, sim.Disturbance{Key: key, Value: sim.Value{N: 1}})
			sim.SortDisturbances(lines)
		}
	}
	addIf(k.valueOf(seedflags.PurposeInspections) != 0, seedflags.PurposeReadAtOnce)
	addIf(slices.ContainsFunc(lines, isBurst), seedflags.PurposeUnlimitedBulk)
	return lines
}

func isBurst(d sim.Disturbance) bool {
	return d.Key.Purpose() == seedflags.PurposeBulk && d.Value.N > 0 && d.Value.For == 0
}

func (k Keys) valueOf(p sim.Purpose) int64 {
	at := slices.IndexFunc(k.Lines, func(d sim.Disturbance) bool { return d.Key.Purpose() == p })
	if at < 0 {
		return 0
	}
	return k.Lines[at].Value.N
}
