package etcdraft

import (
	"slices"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// Scenarios returns the built-in scenarios with Core, the scenario rawnode, and the scenario bare. Its cores leave out three
// precautions that etcd's documentation does not ask for: see Core.Step, Core.ProposeConfChange and
// Core.pieceArrived.
//
// Without them, clusters stand still, and the judges cannot name the cause. An entry in known.toml would
// hide all other standstills, so campaigns run bare only if it is named.
func Scenarios() []scenarios.Scenario {
	list := scenarios.With(NewCore, Abilities())
	like := []string{"mixed", "membership"}
	inTurn := func(seed uint64) *scenarios.Case {
		i := slices.IndexFunc(list, func(s scenarios.Scenario) bool { return s.Name == like[seed%2] })
		return list[i].Make(seed)
	}
	return append(list, scenarios.Scenario{
		Name: "bare", Doc: "mixed and membership in turn, with fewer precautions of the adapter", ByName: true,
		NewCore: newBareCore, Abilities: new(Abilities()), Make: inTurn,
	}, rawNodeScenario(inTurn))
}

func newBareCore(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	core, err := NewCore(cfg, now, initial)
	if err == nil {
		core.(*Core).bare = true
	}
	return core, err
}
