package versions

// A stored case with random faults chooses its profile anew. This file has the shares of the versions up to 7, and must not change.

import (
	"raftsim/internal/run/behaviour"
	"raftsim/sim"
)

// Seed has what decides the profile.
type Seed struct {
	behaviour.Behaviour
	Number                      uint64
	HasLongHistory, Sweeps      bool
	FitsElections, FitsForwards bool // the cluster.toml permits these profiles
}

// Profile names a profile of package nemesis. If the numbers are not 0, they replace its shape.
type Profile struct {
	Name                     string
	Length, Density, Breadth int64
}

// Profile returns the profile of a case without Behaviour.Setups.
func (s Seed) Profile() Profile {
	hasSnapshots := s.Snapshots && s.Number%5 == 3
	storm := s.below("storm of requests", 100)
	switch {
	case s.Snapshots && s.HasLongHistory:
		return Profile{Name: "long-history"}
	case s.Elections && s.FitsElections && s.below("elections", 100) < 30:
		return Profile{Name: "elections"}
	case s.Sweeps && s.BroadSweep:
		return Profile{Name: "sweep"}
	case s.Sweeps:
		return Profile{Name: "sweep with power"}
	case hasSnapshots && s.below("one round", 3) == 0:
		return Profile{Name: "one round of snapshots"}
	case hasSnapshots:
		return Profile{Name: "snapshots"}
	case s.Snapshots && s.FitsForwards && storm < 16:
		return Profile{Name: "forwards"}
	case s.Triggers && storm < 30:
		return Profile{Name: "requests"}
	}
	others := [...]Profile{
		{"plain", 1, 1, 30}, {"plain", 1, 1, 30}, {"plain", 1, 1, 55}, {"plain", 1, 1, 100}, {"plain", 2, 1, 30}, {"plain", 2, 1, 55},
		{"dense", 1, 2, 30}, {"dense", 2, 2, 30},
		{"places", 3, 1, 10}, {"places", 3, 1, 10}, {"places", 2, 1, 10},
		{"log", 3, 1, 10}, {"log", 2, 1, 10},
		{Name: "leader"}, {Name: "leader"}, {Name: "leader"},
		{"majorities", 3, 1, 10}, {"majorities", 3, 1, 10}, {"majorities", 2, 1, 10}, {"majorities", 2, 1, 10},
	}
	return others[s.below("storm", int64(len(others)))]
}

func (s Seed) below(name string, limit int64) int64 {
	words := sim.KnobWords(s.Number, name)
	return words.Between(0, limit-1)
}
