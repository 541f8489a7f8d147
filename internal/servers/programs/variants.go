package programs

// A set compiles its programs for one value of run.outer_godebug. At the first case that needs the other one, a further set compiles them again.

import (
	"context"
	"slices"
	"sync"

	"raftsim/internal/engine/build"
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

// Prefer says for which value of run.outer_godebug Compile builds the programs.
func (s *Set) Prefer(outerGodebug bool) { s.outerGodebug = outerGodebug }

// LacksOwnGodebug reports whether a release has other GODEBUG defaults than its own.
func (s *Set) LacksOwnGodebug() bool { return s.twoGodebugs && s.outerGodebug }

// otherVariants has the further sets.
type otherVariants struct {
	sync.Mutex
	all []otherVariant
}

type otherVariant struct {
	set *Set
	err error // of its compilation
}

// For returns the set with the programs for a value of run.outer_godebug.
func (s *Set) For(outerGodebug bool) (*Set, error) {
	if !s.twoGodebugs || outerGodebug == s.outerGodebug || s.others == nil {
		return s, nil
	}
	s.others.Lock()
	defer s.others.Unlock()
	for _, other := range s.others.all {
		hasEnoughBuilds := other.set.deferred == nil || s.deferred != nil
		if hasEnoughBuilds {
			return other.set, other.err
		}
	}
	other := &Set{Progress: s.Progress, File: s.File, ServerArgs: s.ServerArgs, types: s.types, outerGodebug: outerGodebug}
	other.supplier, other.stop, other.deferred = s.supplier, s.stop, s.deferred
	err := other.compilePrograms(context.Background())
	s.others.all = append(s.others.all, otherVariant{other, err})
	return other, err
}

// compiledVariants returns s, and the further sets that have their programs.
func (s *Set) compiledVariants() []*Set {
	s.others.Lock()
	defer s.others.Unlock()
	all := []*Set{s}
	for _, other := range s.others.all {
		if other.err == nil {
			all = append(all, other.set)
		}
	}
	return all
}

// Prepare is a scenarios.Description.Prepare.
func (s *Set) Prepare(c *scenarios.Case) (string, error) {
	s, err := s.withUpgrades()
	if err != nil {
		return s.build, err // it differs from each whole build, so a pass needs similar runs
	}
	s, err = s.For(c.Options.Run.OuterGodebug)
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
