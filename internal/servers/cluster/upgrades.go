package cluster

// Most seed files have no upgrade, so their commands compile the second builds of the servers only at the first need.

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/behaviour"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// DeferUpgrades makes Compile leave out the builds for upgrades. A case that may upgrade compiles them, and so does
// Catalogue.BuildOf, whose hash includes them. Description.Build lacks them. Call it after Cover and StopAt.
func (s *System) DeferUpgrades() {
	version := s.file.Choices[clusterfile.FlagUpgrade]
	needsSettling := version != "" && build.ReleaseOf(version) == nil               // see settleVersions
	upgradesC := slices.ContainsFunc(s.file.Roles, func(r *clusterfile.Role) bool { // the origin describes these builds
		return slices.ContainsFunc(r.Builds[1:], func(b build.Source) bool { return b.HasC(context.Background()) })
	})
	if s.file.Upgrades() && !needsSettling && !upgradesC && !s.isObserved() {
		s.deferred = sync.OnceValues(s.compileUpgrades)
	}
}

// isObserved reports whether a debugger or a coverage profile sees the runs.
func (s *System) isObserved() bool {
	return s.stop != nil || slices.ContainsFunc(s.file.Servers, isCovered)
}

// compileUpgrades returns a copy of the system with all builds. The other programs stay the same, even after an edit.
func (s *System) compileUpgrades() (*System, error) {
	whole := *s
	whole.deferred, whole.binaries = nil, maps.Clone(s.binaries)
	for _, r := range s.file.Roles {
		for _, source := range r.Builds[1:] {
			b, err := whole.compile(context.Background(), r.Name, withHooks(s.file, r, source))
			if err != nil {
				return s, fmt.Errorf("%s:%d: %s: %w", s.file.Path, r.Line, r.Name, err)
			}
			whole.binaries[r] = append(slices.Clip(whole.binaries[r]), b)
		}
	}
	whole.build = whole.hashOfBuild()
	return &whole, nil
}

// withUpgrades returns the system with all builds, or s and an error.
func (s *System) withUpgrades() (*System, error) {
	if s.deferred == nil {
		return s, nil
	}
	return s.deferred()
}

// forFaults returns a system with the builds that the faults of a case can start. random says that its seed chooses timed faults.
func (s *System) forFaults(random bool, seed uint64, b behaviour.Behaviour, lines []sim.Disturbance) (*System, error) {
	if s.deferred == nil {
		return s, nil
	}
	drawn := nemesis.Of(nemesis.WithKeysOf(s.file, lines), seed, nemesis.WayIn(b, lines))
	needsBoth := func(d sim.Disturbance) bool {
		return d.Key.Purpose() == nemesis.PurposeUpgrade || nemesis.IsOlderFirstLine(d)
	}
	if random && drawn.Has(nemesis.FamilyOf(nemesis.PurposeUpgrade)) || slices.ContainsFunc(lines, needsBoth) {
		return s.withUpgrades()
	}
	return s, nil
}

// prepareRun is a scenarios.Description.PrepareRun.
func (s *System) prepareRun(c *scenarios.Case) error {
	s, err := s.forFaults(c.Base.Noisy && c.Options.Faults.Window > 0, c.Seed, c.Behaviour(), c.Overrides)
	if err == nil {
		_, err = s.inRuntime(c.Behaviour())
	}
	return err
}

// hasOlderUpgrade is isOlderUpgrade for the compiled first build. It is false before Compile.
func (s *System) hasOlderUpgrade(r *clusterfile.Role) bool {
	return len(s.binaries[r]) > 0 && s.isOlderUpgrade(r, s.binaries[r][0])
}

// isOlderUpgrade reports whether the key upgrade names an older release of the first build's program. Such a release is the
// start of the upgrade. The flag always names its end, so a user can still ask for a downgrade.
func (s *System) isOlderUpgrade(r *clusterfile.Role, first *native.Binary) bool {
	if flag := s.file.Choices[clusterfile.FlagUpgrade]; len(r.Builds) == 1 || flag != "" && flag != clusterfile.AsInFile {
		return false
	}
	second, release := r.Builds[1], build.ReleaseOf(first.Version)
	isSameProgram := second.Package == r.Builds[0].Package && second.Module == r.Builds[0].Module
	return isSameProgram && release != nil && build.ReleaseOf(second.Version).Before(release)
}

// source returns the index in Role.Builds of the build that a node starts next. The field build has the order of the run instead.
func (n *node) source() int {
	if n.beginsOlder == nil {
		n.beginsOlder = new(n.world.switches.OlderFirst && n.world.system.hasOlderUpgrade(n.role))
	}
	if *n.beginsOlder {
		return 1 - n.build
	}
	return n.build
}
