// Package versions reads the versions in stored cases of real servers and Go tests: the option run.behaviour, and the three numbers
// and some lines that older files have in its place. It also has the profiles that their seeds chose. No other code compares these numbers.
package versions

import (
	"slices"

	"raftsim/internal/run/behaviour"
	"raftsim/sim"
)

// Keys has all that a case says about its behaviour.
type Keys struct {
	Version, Runtime, Revision int               // the options of the table run
	Lines                      []sim.Disturbance // the overrides of a case of real servers
	IsCalm                     bool              // the scenario is calm, which keeps the first search
}

// Implied returns the keys of a case that names only its version.
func Implied(version int) Keys {
	if version == 0 {
		return Keys{}
	}
	return Keys{Version: version, Runtime: behaviour.LastRuntime, Revision: behaviour.LastRevision}
}

// Of returns the behaviour of a case.
func Of(k Keys) behaviour.Behaviour {
	search := k.valueOf(purposeSearch)
	if search == 0 && k.Version >= 1 && !k.IsCalm {
		search = behaviour.LastSearch
	}
	return behaviour.Behaviour{
		Version:        k.Version,
		Runtime1:       k.Runtime < 2,
		OuterGodebug:   k.Revision == 0,
		FixedClock:     k.Version == 0 && k.valueOf(purposeDrawnClock) == 0,
		Formed:         k.valueOf(behaviour.PurposeFormed) != 0, // no version implies it, because a small case may have no acknowledged write
		Elections:      search >= 2,
		FamiliesInTurn: search >= 2,
		EarlyUpgrades:  search >= 2,
		SureFaults:     search >= 2,
		BroadSweep:     search >= 2,
		StallsFollower: search == 2,
		Triggers:       k.Version >= 1 || k.valueOf(purposeTriggers) != 0,
		WritePoints:    k.Version >= 2,
		Snapshots:      k.Version >= 2,
		WritePointsInC: k.Version >= 3,
		Yields:         k.Version >= 3 && k.Runtime >= 2,
		AimsInBursts:   k.Version >= 5,
		AimsAtDiscards: k.Version >= 6,
		SplitsWrites:   k.Version >= 7,
		Setups:         k.Version >= 8,
		Outages:        k.Version >= 10,
		Races:          k.Version >= 10,
		RareHistories:  k.Version >= 10,
		HarshProcesses: k.Version >= 10,
	}
}

func (k Keys) valueOf(p sim.Purpose) int64 {
	at := slices.IndexFunc(k.Lines, func(d sim.Disturbance) bool { return d.Key.Purpose() == p })
	if at < 0 {
		return 0
	}
	return k.Lines[at].Value.N
}

// Lacks reports whether a fault of real servers is newer than the seeds of a case, which then must not choose it.
func Lacks(b behaviour.Behaviour, p sim.Purpose) bool {
	const lastWithoutLines, lastPurpose = 9, 192
	return b.Version <= lastWithoutLines && p > lastPurpose
}
