package programs

// A profile counts one version of the source, because two versions have the same files with other lines.

import (
	"context"
	"fmt"
	"slices"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/coverage"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
)

// Cover makes Compile give Go's coverage to the build under test. packages has patterns of the go command with commas,
// or is "" for the module under test.
func (s *Set) Cover(packages string) {
	for _, r := range s.File.UnderTest() {
		r.Builds[0].Cover, r.Builds[0].CoverPackages = true, packages
	}
}

func isCovered(r *clusterfile.Role) bool {
	return slices.ContainsFunc(r.Builds, func(source build.Source) bool { return source.Cover })
}

// CoversUpgrade reports whether Compile has given the coverage to the build of an upgrade.
func (s *Set) CoversUpgrade() bool {
	return slices.ContainsFunc(s.File.Servers, func(r *clusterfile.Role) bool { return len(r.Builds) > 1 && r.Builds[1].Cover })
}

// SkipsUpgrade reports whether the file has a second build that no run may start.
func (s *Set) SkipsUpgrade() bool {
	return s.File.Upgrades() && !slices.Contains(s.File.Survives, "upgrade")
}

// moveCover moves the coverage to the builds of the upgrade, if they are under test. Only a compiled first build tells its version.
func (s *Set) moveCover(ctx context.Context) error {
	kinds := s.File.UnderTest()
	at := slices.IndexFunc(kinds, func(r *clusterfile.Role) bool { return len(r.Builds) > 1 && r.Builds[0].Cover })
	if at < 0 || !slices.Contains(s.File.Survives, "upgrade") {
		return nil
	}
	upgraded := kinds[at]
	first, err := s.compileUncovered(ctx, upgraded, upgraded.Builds[0])
	if err != nil || !s.testsUpgrade(upgraded, first) {
		return err
	}
	tested, packages := upgraded.Builds[1], upgraded.Builds[0].CoverPackages
	for _, r := range kinds {
		r.Builds[0].Cover, r.Builds[0].CoverPackages = false, ""
		if last := &r.Builds[len(r.Builds)-1]; last.Dir == tested.Dir && last.Version == tested.Version && last.Binary == "" {
			last.Cover, last.CoverPackages = true, packages
		}
	}
	return nil
}

// testsUpgrade reports whether the second build of a kind is the one under test. The user's own code goes before a published version.
func (s *Set) testsUpgrade(r *clusterfile.Role, first *native.Binary) bool {
	second := r.Builds[1]
	firstIsOwn := first.Binary == "" && (first.Version == "" || r.Builds[0].Checkout != "")
	if second.Binary != "" || firstIsOwn && second.Version != "" {
		return false
	}
	return !s.isOlderUpgrade(r, first)
}

// hashUncovered builds each program that has coverage and an upgrade again, without coverage. Only that hash can equal the other build's.
func (s *Set) hashUncovered(ctx context.Context) error {
	s.uncovered = map[*native.Binary]string{}
	for _, r := range s.File.UnderTest() {
		for i, source := range r.Builds {
			if !source.Cover || len(r.Builds) == 1 {
				continue
			}
			b, err := s.compileUncovered(ctx, r, source)
			if err != nil {
				return err
			}
			s.uncovered[s.binaries[r][i]] = b.Hash
		}
	}
	return nil
}

func (s *Set) compileUncovered(ctx context.Context, r *clusterfile.Role, source build.Source) (*native.Binary, error) {
	source.Cover, source.CoverPackages = false, ""
	b, err := s.compile(ctx, r.Name, withHooks(s.File, r, source))
	if err != nil {
		return nil, fmt.Errorf("%s:%d: %s: %w", s.File.Path, r.Line, r.Name, err)
	}
	return b, nil
}

// Coverage returns what the runs have reached since Cover and Compile.
func (s *Set) Coverage() (*coverage.Result, error) {
	var programs []*coverage.Program
	for _, r := range s.File.UnderTest() {
		for _, system := range s.compiledVariants() {
			for _, b := range system.binaries[r] {
				if b.Coverage != nil {
					programs = append(programs, b.Coverage)
				}
			}
		}
	}
	return coverage.Merge(programs)
}
