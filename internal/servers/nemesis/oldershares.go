package nemesis

import (
	"raftsim/internal/past/versions"
	"raftsim/internal/servers/clusterfile"
)

// olderProfile returns the profile that package versions names for a stored case.
func (k knobs) olderProfile(f *clusterfile.File, way Way) Profile {
	chosen := versions.Seed{
		Behaviour: way.Behaviour, Number: uint64(k), HasLongHistory: k.hasLongHistory(f, way.Behaviour), Sweeps: way.Sweep,
		FitsElections: elections.fits(f), FitsForwards: forwards.fits(f),
	}.Profile()
	narrow := sweep
	narrow.needsOne = []string{"power"}
	profile := map[string]Profile{
		"long-history": longHistory, "elections": elections, "sweep": sweep, "sweep with power": narrow,
		"one round of snapshots": oneRoundOfSnapshots(), "snapshots": snapshots, "forwards": forwards, "requests": requests,
		"plain": plain, "dense": dense, "places": places, "log": logLines, "leader": leader, "majorities": majorities,
	}[chosen.Name]
	if chosen.Length == 0 {
		return profile
	}
	return profile.with(shape{length: chosen.Length, density: chosen.Density, breadth: chosen.Breadth})
}
