package cluster

import (
	"slices"
	"strings"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/internal/servers/workplan"
	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Draws returns the flags that change which faults and operations the seeds draw, or "".
func (s *System) Draws() string {
	flags := slices.DeleteFunc(s.File.Flags(), func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		return name != clusterfile.FlagFaults && name != clusterfile.FlagOperations
	})
	return strings.Join(flags, " ")
}

// SearchVersion returns the version of the search with which the seeds draw. Each version of the behaviour counts as a further one.
func (*System) SearchVersion() int {
	const beforeBehaviour = 3 // the versions of the line "search"
	return beforeBehaviour + seedflags.NewestBehaviour
}

// FlagsLike returns the flags that permit only the kinds of faults and operations that a case lists. The faults may be aimed.
func (s *System) FlagsLike(c *scenarios.Case) []string {
	purposes := []sim.Purpose{nemesis.PurposeAimed}
	var names, operations []string
	for _, d := range c.Overrides {
		switch d.Key.Purpose() {
		case workplan.PurposeOperation:
			operations = append(operations, s.File.Plan.VerbOf(d.Value))
		case network.PurposeLost, network.PurposeDoubled, network.PurposeLate:
			names = []string{"messages"}
		default:
			purposes = append(purposes, nemesis.Becomes(d)...)
		}
	}
	for _, f := range nemesis.Families {
		if slices.ContainsFunc(purposes, func(p sim.Purpose) bool { return nemesis.FamilyOf(p) == f.Name }) {
			names = append(names, f.Name)
		}
	}
	flags := []string{programs.FlagLine(clusterfile.FlagFaults, strings.Join(names, ","))}
	if len(operations) > 0 {
		slices.Sort(operations)
		flags = append(flags, programs.FlagLine(clusterfile.FlagOperations, strings.Join(slices.Compact(operations), ",")))
	}
	return flags
}

// SetLike is nemesis.SetLike for this system.
func (s *System) SetLike(c, other *scenarios.Case) { nemesis.SetLike(s.File, c, other) }
