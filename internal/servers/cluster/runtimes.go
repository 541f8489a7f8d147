package cluster

// A system compiles its programs for one runtime. At the first case for the other one, a second system compiles them again.

import (
	"context"
	"slices"
	"sync"

	"raftsim/internal/servers/native"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// PreferRuntime1 makes Compile build for runtime 1, and not for the newest one.
func (s *System) PreferRuntime1() { s.runtime1 = true }

// planOther prepares the system of the other runtime.
func (s *System) planOther() {
	s.other = sync.OnceValues(func() (*System, error) {
		other := &System{Progress: s.Progress, file: s.file, serverArgs: s.serverArgs, patience: s.patience, types: s.types, runtime1: !s.runtime1}
		err := other.compilePrograms(context.Background())
		if err == nil {
			s.compiledOther.Store(other)
		}
		return other, err
	})
}

// inRuntime returns the system for a value of the option run.runtime.
func (s *System) inRuntime(option int) (*System, error) {
	if native.IsRuntime1(option) == s.runtime1 || s.other == nil {
		return s, nil
	}
	return s.other()
}

// prepare is a scenarios.Description.Prepare.
func (s *System) prepare(c *scenarios.Case) (string, error) {
	s, err := s.inRuntime(c.Options.Run.Runtime)
	return s.build, err
}

func carryOver(r *scenarios.Runner, c *scenarios.Case) (*scenarios.Case, error) {
	return native.CarryOver(r, c, nemesis.NamesPlace)
}

// rename tells a native.Renaming of the stall at a place, and of the faults that are aimed at it.
func (w *world) rename(stall sim.Key, old *native.Place) {
	renamed, ok := w.config.Subjects.(native.Renaming)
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

// lacks is a scenarios.Description.Lacks.
func (s *System) lacks(d sim.Disturbance) (function string) {
	if d.Key.Purpose() != nemesis.PurposeGoroutine {
		return ""
	}
	for _, r := range s.file.Roles {
		for _, b := range s.binaries[r] {
			if slices.Contains(s.file.Clients, r) {
				continue
			}
			if function = b.Lacks(d.Value.Text); function == "" {
				return ""
			}
		}
	}
	return function
}
