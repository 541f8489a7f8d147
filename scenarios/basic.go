package scenarios

import "raftsim/raft/server"

// With returns the built-in scenarios for Raft with another consensus core. can says what the core
// can do. Runs leave out the rest, and say so (Result.Untried). Without changes of the membership
// there is no scenario membership, and without lost entries no scenario damage. Stories are about
// this project's own core.
func With(newCore server.NewCore, can server.Abilities) []Scenario {
	var list []Scenario
	for _, s := range builtinScenarios() {
		if s.Story || s.Protocol != nil || s.Name == "membership" && !can.ChangesMembers() || s.Name == "damage" && !can.LostEntries {
			continue
		}
		s.NewCore, s.Abilities, s.Weight = newCore, &can, weightForOtherCores(s.Name)
		s.Make = withAnySnapshot(s.Make)
		list = append(list, s)
	}
	return list
}

// withAnySnapshot lets servers take snapshots of each size. A core that has shortened its log by itself cannot do without one.
func withAnySnapshot(makeCase func(seed uint64) *Case) func(seed uint64) *Case {
	return func(seed uint64) *Case {
		c := makeCase(seed)
		c.Options.Cluster.MaxSnapshotBytes = Defaults().Cluster.MaxSnapshotBytes
		return c
	}
}

// weightForOtherCores follows the textbook mistakes that a scenario finds in a CPU second, in the tutorial's Raft and in
// etcd's: see docs/evidence/planted-bugs.md. Most planted bugs of the built-in Raft break rules that only it has.
func weightForOtherCores(scenario string) int {
	switch scenario {
	case "harm":
		return 64
	case "mixed":
		return 24
	case "membership":
		return 16
	case "harsh":
		return 8
	}
	return 1
}
