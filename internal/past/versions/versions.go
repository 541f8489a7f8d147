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

// Translated returns the lines with which the case keeps its run. In the first search, the line "sweep" did not tell kinds of files
// apart. So the faults of such a case name the places of a run without that line.
func (k Keys) Translated() []sim.Disturbance {
	const firstWithFiles = 2
	hasFirstSearch := k.Version == 0 && k.Revision == 0 && k.valueOf(purposeSearch) < firstWithFiles
	if !k.keepsRun() || !hasFirstSearch {
		return k.Lines
	}
	return slices.DeleteFunc(slices.Clone(k.Lines), func(d sim.Disturbance) bool { return d.Key.Purpose() == seedflags.PurposeSweep })
}

func (k Keys) valueOf(p sim.Purpose) int64 {
	at := slices.IndexFunc(k.Lines, func(d sim.Disturbance) bool { return d.Key.Purpose() == p })
	if at < 0 {
		return 0
	}
	return k.Lines[at].Value.N
}
