package cluster

// A system compiles one variant of its programs. At the first case for another one, a further system compiles them again.

import (
	"context"
	"slices"
	"sync"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/behaviour"
	"raftsim/internal/run/carryover"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// variant has what the options of a case change in its programs. New cases have the zero value.
type variant struct{ runtime1, outerGodebug, unhooked, guessesPackages, skipsUnlisted bool }

func variantOf(b behaviour.Behaviour) variant {
	return variant{
		runtime1: b.Runtime1, outerGodebug: !b.OwnGodebug, unhooked: !b.SnapshotHooks,
		guessesPackages: !b.KnowsPackages, skipsUnlisted: !b.KnowsUnlisted,
	}
}

func (v variant) apply(source build.Source) build.Source {
	source.Runtime1, source.OuterGodebug = v.runtime1, v.outerGodebug
	source.GuessesPackages = v.guessesPackages
	source.SkipsUnlisted = v.skipsUnlisted
	source.RaftHooks = source.RaftHooks && !v.unhooked
	return source
}

// withHooks gives the source of a server the hooks for Raft libraries.
func withHooks(f *clusterfile.File, r *clusterfile.Role, source build.Source) build.Source {
	source.RaftHooks = source.Binary == "" && !slices.Contains(f.Clients, r)
	return source
}

// PreferVariantOf makes Compile build the programs for the text of a seed file, and not those for new cases.
func (s *System) PreferVariantOf(text string) {
	s.variant = variantOf(carryover.BehaviourIn(text, s.Scenarios()...))
}

// otherVariants has the further systems.
type otherVariants struct {
	sync.Mutex
	all []otherVariant
}

type otherVariant struct {
	system *System
	err    error // of its compilation
}

// inVariant returns the system with the programs of a variant.
func (s *System) inVariant(v variant) (*System, error) {
	if !s.twoGodebugs {
		v.outerGodebug = s.outerGodebug
	}
	if !s.hasLookalikes {
		v.guessesPackages = s.guessesPackages
	}
	if !s.hasUnlisted {
		v.skipsUnlisted = s.skipsUnlisted
	}
	if hooksChangeNothing := !s.unhooked && !s.hasHooks; hooksChangeNothing {
		v.unhooked = false
	}
	if v == s.variant || s.others == nil {
		return s, nil
	}
	s.others.Lock()
	defer s.others.Unlock()
	for _, other := range s.others.all {
		hasEnoughBuilds := other.system.deferred == nil || s.deferred != nil
		if other.system.variant == v && hasEnoughBuilds {
			return other.system, other.err
		}
	}
	other := &System{Progress: s.Progress, file: s.file, serverArgs: s.serverArgs, patience: s.patience, types: s.types, variant: v}
	other.supplier, other.stop = s.supplier, s.stop
	other.deferred = s.deferred
	err := other.compilePrograms(context.Background())
	s.others.all = append(s.others.all, otherVariant{other, err})
	return other, err
}

// compiledVariants returns s, and the further systems that have their programs.
func (s *System) compiledVariants() []*System {
	s.others.Lock()
	defer s.others.Unlock()
	all := []*System{s}
	for _, other := range s.others.all {
		if other.err == nil {
			all = append(all, other.system)
		}
	}
	return all
}

// prepare is a scenarios.Description.Prepare.
func (s *System) prepare(c *scenarios.Case) (string, error) {
	s, err := s.withUpgrades()
	if err != nil {
		return s.build, err // it differs from each whole build, so a pass needs similar runs
	}
	s, err = s.inVariant(variantOf(c.Behaviour()))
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
