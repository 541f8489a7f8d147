package programs

// A system compiles its programs for one runtime. At the first case for the other one, a further system compiles them again.

import (
	"context"
	"slices"
	"sync"

	"raftsim/internal/engine/build"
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

// Prefer makes Compile build the programs for a stored case, and not those for new cases.
func (s *Set) Prefer(b behaviour.Behaviour) { s.runtime1 = b.Runtime1 }

// HasRuntime1 reports whether the programs have the runtime of the oldest cases.
func (s *Set) HasRuntime1() bool { return s.runtime1 }

// otherRuntime has the system of the other runtime, once a case has needed it.
type otherRuntime struct {
	sync.Mutex
	system *Set
	err    error // of its compilation
}

// InRuntime returns the system with the programs for a case.
func (s *Set) InRuntime(b behaviour.Behaviour) (*Set, error) {
	if b.Runtime1 == s.runtime1 || s.other == nil {
		return s, nil
	}
	o := s.other
	o.Lock()
	defer o.Unlock()
	if lacksBuilds := o.system == nil || o.system.deferred != nil && s.deferred == nil; lacksBuilds {
		o.system = &Set{Progress: s.Progress, File: s.File, ServerArgs: s.ServerArgs, types: s.types, runtime1: b.Runtime1}
		o.system.supplier, o.system.stop, o.system.deferred = s.supplier, s.stop, s.deferred
		o.err = o.system.compilePrograms(context.Background())
	}
	return o.system, o.err
}

// compiledRuntimes returns s, and the system of the other runtime if that has its programs.
func (s *Set) compiledRuntimes() []*Set {
	s.other.Lock()
	defer s.other.Unlock()
	if s.other.system == nil || s.other.err != nil {
		return []*Set{s}
	}
	return []*Set{s, s.other.system}
}

// Prepare is a scenarios.Description.Prepare.
func (s *Set) Prepare(c *scenarios.Case) (string, error) {
	s, err := s.withUpgrades()
	if err != nil {
		return s.build, err // it differs from each whole build, so a pass needs similar runs
	}
	s, err = s.InRuntime(c.Behaviour())
	return s.build, err
}

// Lacks is a scenarios.Description.Lacks.
func (s *Set) Lacks(d sim.Disturbance) string {
	hasPlace := d.Key.Purpose() == nemesis.PurposeGoroutine || d.Key.Purpose() == nemesis.PurposeHold
	if !hasPlace || s.lackedFunction(d.Value.Text) == "" {
		return ""
	}
	s, _ = s.withUpgrades() // a run that needs them reports the error
	return s.lackedFunction(d.Value.Text)
}

// lackedFunction returns the function of a place if no compiled server has it.
func (s *Set) lackedFunction(place string) (function string) {
	for _, r := range s.File.Roles {
		for _, b := range s.binaries[r] {
			if slices.Contains(s.File.Clients, r) {
				continue
			}
			if function = b.Lacks(place); function == "" {
				return ""
			}
		}
	}
	return function
}
