package cluster

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/servers/coverage"
	"raftsim/internal/servers/native"
)

// WithServersFrom returns the system with its servers built in other folders, such as those of an old commit. The
// file and the clients stay as they are, because an old commit may lack them. A server with a version stays, too.
// folder returns the other folder for one of today.
func (s *System) WithServersFrom(folder func(string) (string, error)) (*System, error) {
	f, err := Load(s.file.name)
	if err == nil {
		err = f.Choose(s.file.choices)
	}
	if err != nil {
		return nil, err
	}
	for _, r := range f.roles {
		for i := range r.builds {
			source := &r.builds[i]
			if source.Version != "" && source.Module == "" || !slices.Contains(f.servers, r) {
				continue
			}
			moved := &source.Dir
			if source.Checkout != "" {
				moved = &source.Checkout
			}
			if *moved, err = folder(*moved); err != nil {
				return nil, fmt.Errorf("%s:%d: %s: %w", f.name, r.line, r.name, err)
			}
			if work := os.Getenv("GOWORK"); work != "" && work != "off" { // it would lead back to the folders of today
				source.Env = []string{"GOWORK=auto"}
			}
		}
	}
	return NewSystem(f, s.serverArgs...)
}

// Version returns the version of the system under test. It is "" before Compile, and for code in a local folder.
func (s *System) Version() string {
	if binaries := s.binaries[s.file.underTest()[0]]; binaries != nil {
		return binaries[0].Version
	}
	return ""
}

// settleVersions replaces a choice such as a branch or "v1.2" by the version of its build. That name can mean another
// commit on another day or machine, so seed files must not remember it.
func (s *System) settleVersions() {
	binaries, settled := s.binaries[s.file.underTest()[0]], maps.Clone(s.file.choices)
	for flag, b := range map[string]*native.Binary{FlagVersion: binaries[0], FlagUpgrade: binaries[len(binaries)-1]} {
		if name := settled[flag]; name != "" && name != AsInFile && native.ReleaseOf(name) == nil && b.Version != "" {
			settled[flag] = b.Version
		}
	}
	s.file.choices = settled
}

// Cover makes Compile build the system under test with Go's coverage, but not its upgrade. packages has patterns of the
// go command with commas, or is "" for the module under test.
func (s *System) Cover(packages string) {
	for _, r := range s.file.underTest() {
		r.builds[0].Cover, r.builds[0].CoverPackages = true, packages
	}
}

// Coverage returns what the runs have reached since Cover and Compile.
func (s *System) Coverage() (*coverage.Result, error) {
	var programs []*coverage.Program
	for _, r := range s.file.underTest() {
		programs = append(programs, s.binaries[r][0].Coverage)
		if other := s.compiledOther.Load(); other != nil {
			programs = append(programs, other.binaries[r][0].Coverage)
		}
	}
	return coverage.Merge(programs)
}

// readModules reads the keys module and require of a server.
func readModules(t table, s *native.Source) {
	if s.Module = strings.TrimSpace(t.text("module", s.Module)); t.has("module") && (s.Module == "" || strings.ContainsAny(s.Module, "@ ") || strings.ContainsAny(s.Module[:1], "-./")) {
		t.fail("module", `must be the path of a module as go.mod has it, without a version, like "example.com/raft/v2"`)
	}
	for _, wanted := range t.list("require") {
		wanted = strings.TrimSpace(wanted)
		if name, version, _ := strings.Cut(wanted, "@"); name == "" || name[0] == '-' || native.ReleaseOf(version) == nil {
			t.fail("require", `%q must be a module and its lowest version, like "example.com/sdk@v1.2.3"`, wanted)
		}
		s.Require = append(s.Require, wanted)
	}
}

// Path returns the name of the file.
func (f *File) Path() string { return f.name }

// Inputs returns the file, and the local files and folders from which its programs are built.
func (s *System) Inputs(ctx context.Context) ([]string, error) {
	name, err := filepath.Abs(s.file.name)
	if err != nil {
		return nil, err
	}
	all := []string{name}
	for _, r := range s.file.roles {
		if r.requests != nil { // the command has its program
			continue
		}
		for _, source := range r.builds {
			names, err := native.Inputs(ctx, source)
			if err != nil {
				return nil, err
			}
			all = append(all, names...)
		}
	}
	return all, nil
}
