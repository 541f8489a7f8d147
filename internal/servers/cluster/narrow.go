package cluster

import (
	"slices"
	"strings"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/draw"
	"raftsim/internal/servers/workload"
	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Draws returns the flags that change which faults and operations the seeds draw, or "".
func (s *System) Draws() string {
	flags := slices.DeleteFunc(s.file.Flags(), func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		return name != clusterfile.FlagFaults && name != clusterfile.FlagOperations
	})
	return strings.Join(flags, " ")
}

// FlagsLike returns the flags that permit only the kinds of faults and operations that a case lists. The faults may be aimed.
func (s *System) FlagsLike(c *scenarios.Case) []string {
	purposes := []sim.Purpose{purposeAimed}
	var names, operations []string
	for _, d := range c.Overrides {
		switch p := d.Key.Purpose(); p {
		case workload.PurposeOperation:
			operations = append(operations, s.file.Plan.VerbOf(d.Value))
		case purposeAimed, purposeAtSend:
			purposes = append(purposes, blows()[aimOf(d.Value).blow].purpose)
		case network.PurposeLost, network.PurposeDoubled, network.PurposeLate:
			names = []string{"messages"}
		default:
			purposes = append(purposes, p)
		}
	}
	for _, f := range families() {
		if slices.ContainsFunc(f.purposes, func(p sim.Purpose) bool { return slices.Contains(purposes, p) }) {
			names = append(names, f.name)
		}
	}
	flags := []string{FlagLine(clusterfile.FlagFaults, strings.Join(names, ","))}
	if len(operations) > 0 {
		slices.Sort(operations)
		flags = append(flags, FlagLine(clusterfile.FlagOperations, strings.Join(slices.Compact(operations), ",")))
	}
	return flags
}

// SetLike gives a drawn case the settings and the numbers of servers and keys of another case, and at most twice its window.
func (s *System) SetLike(c, other *scenarios.Case) {
	o := &c.Options
	o.Cluster.Nodes = other.Options.Cluster.Nodes
	if o.Faults.Damageable != 0 { // it is a minority of the drawn number of servers
		d := draw.Of(s.file, c.Seed, wayIn(c.Overrides))
		d.Servers = o.Cluster.Nodes
		drawn := d.Mixed().Faults
		o.Faults.Damageable, o.Faults.Damage = drawn.Damageable, drawn.Damage
	}
	o.Workload.Keys = other.Options.Workload.Keys
	way := slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return d != flagLine(purposeWide) && d != flagLine(purposeSweep) })
	lone := slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return !permits(s.file, d.Key.Purpose()) })
	if len(lone) == 0 { // a single long fault needs its window
		o.Run.Window = min(o.Run.Window, 2*other.Options.Run.Window)
		o.Faults.Window = o.Run.Window
		o.Faults.MeetAt = min(o.Faults.MeetAt, o.Run.Window/2)
	}
	c.Overrides = nil
	for i := range s.file.Settings {
		c.Overrides = append(c.Overrides, sim.Disturbance{Key: sim.MakeKey(purposeSetting, sim.Subject{Kind: uint8(i)})})
	}
	for _, d := range other.Overrides {
		switch d.Key.Purpose() {
		case purposeSetting:
			c.Overrides[d.Key.Subject().Kind] = d
		case purposeEarly, purposeInspections, purposeLaterPOSIX:
			c.Overrides = append(c.Overrides, d)
		}
	}
	c.Overrides = slices.Concat(c.Overrides, lone, way, drawnLines())
	sim.SortDisturbances(c.Overrides)
}
