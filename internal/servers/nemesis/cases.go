package nemesis

import (
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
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
