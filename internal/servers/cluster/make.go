package cluster

import (
	"slices"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/draw"
	"raftsim/scenarios"
	"raftsim/sim"
)

func makeCalm(f *clusterfile.File, seed uint64) *scenarios.Case {
	return drawnCase(f, seed, draw.Of(f, seed, draw.Way{Triggers: true}).Calm())
}

func makeMixed(f *clusterfile.File, seed uint64) *scenarios.Case {
	d := draw.Of(f, seed, draw.WayOf(f, seed))
	c := drawnCase(f, seed, d.Mixed())
	add := func(p sim.Purpose, wanted bool) {
		if wanted {
			c.Overrides = append(c.Overrides, flagLine(p))
		}
	}
	if d.Lone {
		options, fault := d.LoneFault()
		c.Options, c.Overrides = options, append(c.Overrides, fault)
	}
	add(purposeLaterPOSIX, !d.Lone && d.LaterPOSIX())
	add(purposeNoPlaces, d.Lone || !d.Has("goroutine"))
	add(purposeWide, d.Wide)
	add(purposeSweep, d.Sweep)
	return c
}

func drawnCase(f *clusterfile.File, seed uint64, o scenarios.Options) *scenarios.Case {
	c := &scenarios.Case{Options: o, Base: scenarios.Base{Noisy: true, Seed: seed}}
	if f.Inspector() != nil {
		c.Overrides = []sim.Disturbance{flagLine(purposeInspections)}
	}
	c.Overrides = append(c.Overrides, drawnLines()...)
	return c
}

// drawnLines returns the lines that each drawn case has today. Older seed files lack some, and so keep their runs.
func drawnLines() []sim.Disturbance {
	return []sim.Disturbance{flagLine(purposeTriggers), flagLine(purposeFormed), flagLine(purposeWaits), flagLine(purposeDrawnClock)}
}

// wayIn returns the way of drawing that the lines of a case select. The noise needs it before the fates can be asked.
func wayIn(lines []sim.Disturbance) draw.Way {
	has := func(p sim.Purpose) bool { return slices.Contains(lines, flagLine(p)) }
	return draw.Way{Triggers: has(purposeTriggers), Wide: has(purposeWide), Sweep: has(purposeSweep)}
}

// Profile names the kind of the mixed run of a seed.
func (s *System) Profile(seed uint64) string {
	return draw.Of(s.file, seed, draw.WayOf(s.file, seed)).Label()
}

// drawn implements scenarios.Description.Drawn.
func (s *System) drawn(c *scenarios.Case) (lines []string) {
	d := draw.Of(s.file, c.Seed, wayIn(c.Overrides))
	if c.Options.Faults.Timeout > 0 {
		lines = d.Lines()
	}
	return append(lines, "operations, with their weights: "+s.file.Plan.DrawnWeights(c.Seed, d.Wide))
}
