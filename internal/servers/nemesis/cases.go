package nemesis

import (
	"slices"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
	"raftsim/sim"
)

// CalmCase returns the case of a seed without faults.
func CalmCase(f *clusterfile.File, seed uint64) *scenarios.Case {
	d := Of(f, seed, Way{})
	return d.caseWith(d.Calm())
}

// ControlCase returns a calm case in which the disks go back at the end of the window.
func ControlCase(f *clusterfile.File, seed uint64) *scenarios.Case {
	c := CalmCase(f, seed)
	c.Overrides = append(c.Overrides, switchLine(purposeControl))
	return c
}

// MixedCase returns the case of a seed with faults.
func MixedCase(f *clusterfile.File, seed uint64) *scenarios.Case {
	d := Of(f, seed, WayOf(f, seed))
	c := d.caseWith(d.Mixed())
	c.Overrides = append(c.Overrides, snapshotKeyLines(f)...)
	c.Overrides = append(c.Overrides, d.sendBufferLines()...)
	if d.Lone {
		options, fault := d.LoneFault()
		c.Options, c.Overrides = options, append(c.Overrides, fault)
	} else if d.LaterPOSIX() {
		c.Overrides = append(c.Overrides, switchLine(purposeLaterPOSIX))
	}
	if f.Upgrades() && d.Has("upgrade") && !d.Lone {
		c.Overrides = append(c.Overrides, switchLine(purposeOlderFirst))
	}
	if d.wantsFrequent() {
		c.Overrides = append(c.Overrides, switchLine(purposeFrequent))
	}
	if d.Lone || !d.Has("goroutine") {
		c.Overrides = append(c.Overrides, switchLine(purposeNoPlaces))
	}
	return c
}

func (d *Draw) caseWith(o scenarios.Options) *scenarios.Case {
	c := &scenarios.Case{Options: o, Base: scenarios.Base{Noisy: true, Seed: uint64(d.knobs)}, Overrides: d.lines()}
	if d.file.Inspector() != nil {
		c.Overrides = append(c.Overrides, switchLine(seedflags.PurposeInspections))
	}
	return c
}

// SetLike gives a drawn case the settings and the numbers of servers and keys of another case, and at most twice its window.
func SetLike(f *clusterfile.File, c, other *scenarios.Case) {
	o := &c.Options
	o.Cluster.Nodes = other.Options.Cluster.Nodes
	if o.Faults.Damageable != 0 { // it is a minority of the drawn number of servers
		d := Of(f, c.Seed, WayIn(c.Overrides))
		d.Servers = o.Cluster.Nodes
		drawn := d.Mixed().Faults
		o.Faults.Damageable, o.Faults.Damage = drawn.Damageable, drawn.Damage
	}
	o.Workload.Keys = other.Options.Workload.Keys
	way := WayIn(c.Overrides)
	olderFirst := slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return !IsOlderFirstLine(d) })
	lone := slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return !Permits(f, d.Key.Purpose()) })
	if len(lone) == 0 { // a single long fault needs its window
		o.Run.Window = min(o.Run.Window, 2*other.Options.Run.Window)
		o.Faults.Window = o.Run.Window
		o.Faults.MeetAt = min(o.Faults.MeetAt, o.Run.Window/2)
	}
	c.Overrides = nil
	for i := range f.Settings {
		c.Overrides = append(c.Overrides, sim.Disturbance{Key: sim.MakeKey(PurposeSetting, sim.Subject{Kind: uint8(i)})})
	}
	for _, d := range other.Overrides {
		switch d.Key.Purpose() {
		case PurposeSetting:
			c.Overrides[d.Key.Subject().Kind] = d
		case purposeEarly, seedflags.PurposeInspections, purposeLaterPOSIX, purposeFrequent, PurposeSendBuffer, purposeSameID, purposeInterrupt:
			c.Overrides = append(c.Overrides, d)
		}
	}
	c.Overrides = slices.Concat(c.Overrides, lone, olderFirst, way.lines(), snapshotKeyLines(f))
	sim.SortDisturbances(c.Overrides)
}
