package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"raftsim/scenarios/hosted/internal/native"
)

// WithServersFrom returns the system with its servers built in other folders, such as those of an old commit. The
// file and the clients stay as they are, because an old commit may lack them. A server with a version stays, too.
// folder returns the other folder for one of today.
func (s *System) WithServersFrom(folder func(string) (string, error)) (*System, error) {
	f, err := Load(s.file.name)
	if err != nil {
		return nil, err
	}
	for _, r := range f.roles {
		for i := range r.builds {
			source := &r.builds[i]
			if source.Version != "" || !slices.Contains(f.servers, r) {
				continue
			}
			if source.Dir, err = folder(source.Dir); err != nil {
				return nil, fmt.Errorf("%s:%d: %s: %w", f.name, r.line, r.name, err)
			}
			if work := os.Getenv("GOWORK"); work != "" && work != "off" { // it would lead back to the folders of today
				source.Env = []string{"GOWORK=auto"}
			}
		}
	}
	return NewSystem(f, s.serverArgs...)
}

// Path returns the name of the file.
func (f *File) Path() string { return f.name }

// Inputs returns the file, and the local files and folders from which its programs are built.
func (f *File) Inputs(ctx context.Context) ([]string, error) {
	name, err := filepath.Abs(f.name)
	if err != nil {
		return nil, err
	}
	all := []string{name}
	for _, r := range f.roles {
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
