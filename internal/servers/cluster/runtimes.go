package cluster

import (
	"raftsim/internal/engine/native"
	"raftsim/internal/past/carryover"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// This file has what a case of runtime 1 needs.

// PreferRuntimeOf makes Compile build the programs for the text of a seed file, and not those for new cases.
func (s *System) PreferRuntimeOf(text string) {
	s.Prefer(carryover.BehaviourIn(text, s.Scenarios()...))
}

func carryOver(r *scenarios.Runner, c *scenarios.Case) (*scenarios.Case, error) {
	return carryover.ToRuntime2(r, c, nemesis.NamesPlace)
}

// rename tells a carryover.Renaming of the stall at a place, and of the faults that are aimed at it.
func (w *world) rename(stall sim.Key, old *native.Place) {
	renamed, ok := w.config.Subjects.(carryover.Renaming)
	if !ok {
		return
	}
	place := old.InRuntime2()
	for _, d := range w.config.Overrides {
		at := d.Key.Subject()
		if place == nil || at.A != stall.Subject().A || at.Ordinal != stall.Subject().Ordinal {
			continue
		}
		line := sim.Disturbance{Key: d.Key.WithOrdinal(nemesis.OrdinalOf(place.ID)), Value: d.Value}
		if d.Key == stall {
			line.Value.Text = place.Name
		}
		renamed[d.Key] = line
	}
}
