package programs

// Most seed files have no upgrade, so their commands compile the second builds of the servers only at the first need.

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// DeferUpgrades makes Compile leave out the builds for upgrades. A case that may upgrade compiles them, and so does
// Catalogue.BuildOf, whose hash includes them. Description.Build lacks them. Call it after Cover and StopAt.
func (s *Set) DeferUpgrades() {
	version := s.File.Choices[clusterfile.FlagUpgrade]
	needsSettling := version != "" && build.ReleaseOf(version) == nil               // see settleVersions
	upgradesC := slices.ContainsFunc(s.File.Roles, func(r *clusterfile.Role) bool { // the origin describes these builds
		return slices.ContainsFunc(r.Builds[1:], func(b build.Source) bool { return b.HasC(context.Background()) })
	})
	if s.File.Upgrades() && !needsSettling && !upgradesC && !s.isObserved() {
		s.deferred = sync.OnceValues(s.compileUpgrades)
	}
}

// isObserved reports whether a debugger or a coverage profile sees the runs.
func (s *Set) isObserved() bool {
	return s.stop != nil || slices.ContainsFunc(s.File.Servers, isCovered)
}

// compileUpgrades returns a copy of the system with all builds. The other programs stay the same, even after an edit.
func (s *Set) compileUpgrades() (*Set, error) {
	whole := *s
	whole.deferred, whole.binaries = nil, maps.Clone(s.binaries)
	for _, r := range s.File.Roles {
		for _, source := range r.Builds[1:] {
			b, err := whole.compile(context.Background(), r.Name, withHooks(s.File, r, source))
			if err != nil {
				return s, fmt.Errorf("%s:%d: %s: %w", s.File.Path, r.Line, r.Name, err)
			}
			whole.binaries[r] = append(slices.Clip(whole.binaries[r]), b)
		}
	}
	whole.build = whole.hashOfBuild()
	return &whole, nil
}

// withUpgrades returns the system with all builds, or s and an error.
func (s *Set) withUpgrades() (*Set, error) {
	if s.deferred == nil {
		return s, nil
	}
	return s.deferred()
}

// ForFaults returns a system with the builds that the faults of a case can start. random says that its seed chooses timed faults.
func (s *Set) ForFaults(random bool, seed uint64, lines []sim.Disturbance) (*Set, error) {
	if s.deferred == nil {
		return s, nil
	}
	drawn := nemesis.Of(nemesis.WithKeysOf(s.File, lines), seed, nemesis.WayIn(lines))
	needsBoth := func(d sim.Disturbance) bool {
		return d.Key.Purpose() == nemesis.PurposeUpgrade || nemesis.IsOlderFirstLine(d)
	}
	if random && drawn.Has(nemesis.FamilyOf(nemesis.PurposeUpgrade)) || slices.ContainsFunc(lines, needsBoth) {
		return s.withUpgrades()
	}
	return s, nil
}

// PrepareRun is a scenarios.Description.PrepareRun.
func (s *Set) PrepareRun(c *scenarios.Case) error {
	s, err := s.ForFaults(c.Base.Noisy && c.Options.Faults.Window > 0, c.Seed, c.Overrides)
	if err == nil {
		_, err = s.For(c.Options.Run.OuterGodebug)
	}
	return err
}

// HasOlderUpgrade is isOlderUpgrade for the compiled first build. It is false before Compile.
func (s *Set) HasOlderUpgrade(r *clusterfile.Role) bool {
	return len(s.binaries[r]) > 0 && s.isOlderUpgrade(r, s.binaries[r][0])
}

// isOlderUpgrade reports whether the key upgrade names an older release of the first build's program. Such a release is the
// start of the upgrade. The flag always names its end, so a user can still ask for a downgrade.
func (s *Set) isOlderUpgrade(r *clusterfile.Role, first *native.Binary) bool {
	if flag := s.File.Choices[clusterfile.FlagUpgrade]; len(r.Builds) == 1 || flag != "" && flag != clusterfile.AsInFile {
		return false
	}
	second, release := r.Builds[1], build.ReleaseOf(first.Version)
	isSameProgram := second.Package == r.Builds[0].Package && second.Module == r.Builds[0].Module
	return isSameProgram && release != nil && build.ReleaseOf(second.Version).Before(release)
}

// DefersUpgrades reports whether the builds for upgrades are still missing.
func (s *Set) DefersUpgrades() bool { return s.deferred != nil }

// NoteSameBuilds adds to the evidence that an upgrade changes nothing.
func (s *Set) NoteSameBuilds(c *evidence.Counts) {
	f := s.File
	if !f.Upgrades() || s.deferred != nil || !slices.Contains(f.Survives, "upgrade") {
		return
	}
	same := slices.DeleteFunc(slices.Clone(f.Roles), func(r *clusterfile.Role) bool { return len(r.Builds) == 1 })
	upgraded := len(same)
	same = slices.DeleteFunc(same, s.upgradeChanges)
	switch {
	case len(same) < upgraded: // a release need not change each kind of server
		for _, r := range same {
			c.Unable.Add("upgrade of "+r.Name+" (both builds are the same program)", 1)
		}
	case slices.ContainsFunc(same, func(r *clusterfile.Role) bool { return r.InheritsVersion }):
		c.SameBuilds = `the upgrade inherits the key version; for the code of your folder or go.mod, write upgrade = { version = "" }`
	default:
		c.SameBuilds = "name another build with the key upgrade or " + clusterfile.FlagUpgrade + ", or leave the fault upgrade out"
	}
}

// upgradeChanges reports whether the second build of a kind has another program than the first, or other arguments, variables or files.
func (s *Set) upgradeChanges(r *clusterfile.Role) bool {
	first, second := s.binaries[r][0], s.binaries[r][1]
	if cmp.Or(s.uncovered[first], first.Hash) != cmp.Or(s.uncovered[second], second.Hash) {
		return true
	}
	if first.Version == second.Version { // texts follow only the version
		return false
	}
	place := s.File.TrialPlace()
	place.Joined = true
	for i := range slices.Max(s.File.ServerCounts()) {
		place.Proc = sim.ProcID(i + 1)
		for _, text := range slices.Concat(r.TextsOfStart(), s.ServerArgs) {
			expand := func(b *native.Binary) string {
				place.Release = build.ReleaseOf(b.Version)
				expanded, _ := place.Expand(text) // the reader has seen all errors
				return expanded
			}
			if expand(first) != expand(second) {
				return true
			}
		}
	}
	return false
}
