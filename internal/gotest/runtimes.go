package gotest

// A system compiles its tests for one runtime. At the first case for the other one, a second system compiles them again.

import (
	"context"
	"io"
	"sync"

	"raftsim/internal/past/carryover"
	"raftsim/internal/run/behaviour"
	"raftsim/scenarios"
	"raftsim/sim"
)

// planOther prepares the system of the other runtime.
func (s *System) planOther() {
	other := &System{
		Package: s.Package, Flags: s.Flags, Progress: s.Progress, Module: s.Module, Bundled: s.Bundled, Stop: s.Stop, Runtime1: !s.Runtime1,
	}
	s.other = sync.OnceValues(func() (*System, error) { return other, other.Compile(context.Background(), io.Discard) })
}

// inRuntime returns the system for the runtime of a case.
func (s *System) inRuntime(b behaviour.Behaviour) (*System, error) {
	if s.other == nil || b.Runtime1 == s.Runtime1 {
		return s, nil
	}
	return s.other()
}

// prepare is a scenarios.Description.Prepare.
func (s *System) prepare(c *scenarios.Case) (string, error) {
	programs, err := s.inRuntime(c.Behaviour())
	if err != nil {
		return "", err
	}
	return programs.build(), nil
}

func carryOver(r *scenarios.Runner, c *scenarios.Case) (*scenarios.Case, error) {
	return carryover.ToRuntime2(r, c, func(k sim.Key) bool { return k.Purpose() == purposeDelay })
}

// rename tells a carryover.Renaming of the delay of the current passage.
func (s *scheduler) rename(d sim.Disturbance) {
	renamed, ok := s.world.config.Subjects.(carryover.Renaming)
	if !ok {
		return
	}
	if place := s.passage.Place.InRuntime2(); place != nil {
		line := sim.Disturbance{Key: sim.MakeKey(purposeDelay, sim.Subject{Epoch: s.idOf(place), Ordinal: d.Key.Subject().Ordinal}), Value: d.Value}
		line.Value.Text, line.Alias = nameOf(place), s.functionOf(place.Name)
		renamed[d.Key] = line
	}
}

// lacks is a scenarios.Description.Lacks.
func (s *System) lacks(d sim.Disturbance) string {
	if d.Key.Purpose() != purposeDelay || s.binary == nil {
		return ""
	}
	for _, p := range s.programs {
		if p.Err == nil && p.Binary.Lacks(d.Value.Text) == "" {
			return ""
		}
	}
	return s.binary.Lacks(d.Value.Text)
}
