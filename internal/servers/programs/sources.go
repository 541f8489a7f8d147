package programs

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
)

// WithServersFrom returns the system with its servers built in other folders, such as those of an old commit. The
// file and the clients stay as they are, because an old commit may lack them. A server with a version stays, too.
// folder returns the other folder for one of today.
func (s *Set) WithServersFrom(folder func(string) (string, error)) (*Set, error) {
	f, err := LoadFile(s.File.Path)
	if err == nil {
		err = f.Choose(s.File.Choices)
	}
	if err != nil {
		return nil, err
	}
	for _, r := range f.Roles {
		for i := range r.Builds {
			source := &r.Builds[i]
			if source.Version != "" && source.Module == "" || !slices.Contains(f.Servers, r) {
				continue
			}
			if source.Binary != "" {
				return nil, fmt.Errorf("%s:%d: %s: raftsim cannot build a binary from another commit", f.Path, r.Line, r.Name)
			}
			moved := &source.Dir
			if source.Checkout != "" {
				moved = &source.Checkout
			}
			if *moved, err = folder(*moved); err != nil {
				return nil, fmt.Errorf("%s:%d: %s: %w", f.Path, r.Line, r.Name, err)
			}
			if work := os.Getenv("GOWORK"); work != "" && work != "off" { // it would lead back to the folders of today
				source.Env = []string{"GOWORK=auto"}
			}
		}
	}
	return New(f, s.ServerArgs...)
}

// Version returns the version of the system under test. It is "" before Compile, and for a local folder without one.
func (s *Set) Version() string {
	if binaries := s.binaries[s.File.UnderTest()[0]]; binaries != nil {
		return binaries[0].Version
	}
	return ""
}

// settleVersions replaces a choice such as a branch or "v1.2" by the version of its build. That name can mean another
// commit on another day or machine, so seed files must not remember it.
func (s *Set) settleVersions() {
	binaries, settled := s.binaries[s.File.UnderTest()[0]], maps.Clone(s.File.Choices)
	for flag, b := range map[string]*native.Binary{clusterfile.FlagVersion: binaries[0], clusterfile.FlagUpgrade: binaries[len(binaries)-1]} {
		if name := settled[flag]; name != "" && name != clusterfile.AsInFile && build.ReleaseOf(name) == nil && b.Version != "" {
			settled[flag] = b.Version
		}
	}
	s.File.Choices = settled
}

// Inputs returns the file, and the local files and folders from which its programs are built.
func (s *Set) Inputs(ctx context.Context) ([]string, error) {
	name, err := filepath.Abs(s.File.Path)
	if err != nil {
		return nil, err
	}
	all := []string{name}
	for _, r := range s.File.Roles {
		if r.Requests != nil { // the command has its program
			continue
		}
		for _, source := range r.Builds {
			names, err := build.Inputs(ctx, source)
			if err != nil {
				return nil, err
			}
			all = append(all, names...)
		}
	}
	return all, nil
}
