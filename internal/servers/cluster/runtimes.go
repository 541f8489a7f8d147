package cluster

// A system compiles its programs for one runtime. At the first case for the other one, a further system compiles them again.

import (
	"context"
	"slices"
	"sync"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/past/carryover"
	"raftsim/internal/run/behaviour"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// withHooks gives the source of a server the hooks for Raft libraries.
func withHooks(f *clusterfile.File, r *clusterfile.Role, source build.Source) build.Source {
	source.RaftHooks = source.Binary == "" && !slices.Contains(f.Clients, r)
	return source
}

// PreferRuntimeOf makes Compile build the programs for the text of a seed file, and not those for new cases.
func (s *System) PreferRuntimeOf(text string) {
	s.runtime1 = carryover.BehaviourIn(text, s.Scenarios()...).Runtime1
}

// otherRuntime has the system of the other runtime, once a case has needed it.
type otherRuntime struct {
	sync.Mutex
	system *System
	err    error // of its compilation
}

// inRuntime returns the system with the programs for a case.
func (s *System) inRuntime(b behaviour.Behaviour) (*System, error) {
	if b.Runtime1 == s.runtime1 || s.other == nil {
		return s, nil
	}
	o := s.other
	o.Lock()
	defer o.Unlock()
	if lacksBuilds := o.system == nil || o.system.deferred != nil && s.deferred == nil; lacksBuilds {
		o.system = &System{Progress: s.Progress, file: s.file, serverArgs: s.serverArgs, patience: s.patience, types: s.types, runtime1: b.Runtime1}
		o.system.supplier, o.system.stop, o.system.deferred = s.supplier, s.stop, s.deferred
		o.err = o.system.compilePrograms(context.Background())
	}
	return o.system, o.err
}

// compiledRuntimes returns s, and the system of the other runtime if that has its programs.
func (s *System) compiledRuntimes() []*System {
	s.other.Lock()
	defer s.other.Unlock()
	if s.other.system == nil || s.other.err != nil {
		return []*System{s}
	}
	return []*System{s, s.other.system}
}

// prepare is a scenarios.Description.Prepare.
func (s *System) prepare(c *scenarios.Case) (string, error) {
	s, err := s.withUpgrades()
	if err != nil {
		return s.build, err // it differs from each whole build, so a pass needs similar runs
	}
	s, err = s.inRuntime(c.Behaviour())
	return s.build, err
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

// lacks is a scenarios.Description.Lacks.
func (s *System) lacks(d sim.Disturbance) string {
	hasPlace := d.Key.Purpose() == nemesis.PurposeGoroutine || d.Key.Purpose() == nemesis.PurposeHold
	if !hasPlace || s.lackedFunction(d.Value.Text) == "" {
		return ""
	}
	s, _ = s.withUpgrades() // a run that needs them reports the error
	return s.lackedFunction(d.Value.Text)
}

// lackedFunction returns the function of a place if no compiled server has it.
func (s *System) lackedFunction(place string) (function string) {
	for _, r := range s.file.Roles {
		for _, b := range s.binaries[r] {
			if slices.Contains(s.file.Clients, r) {
				continue
			}
			if function = b.Lacks(place); function == "" {
				return ""
			}
		}
	}
	return function
}
