package build

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Inputs returns the files and folders from which Program makes a program, without those of the standard library
// and of downloaded modules.
func Inputs(ctx context.Context, s Source) ([]string, error) {
	if s.Binary != "" {
		return inputsOfBinary(s)
	}
	if s.Version != "" && s.Module == "" {
		return nil, nil
	}
	s.Cgo = s.HasC(ctx)
	b := newBuilder(ctx, s, s.Dir)
	if err := b.selectModules(); err != nil {
		return nil, err
	}
	names := `{{if .Module}}{{if or .Module.Main .Module.Replace}}{{println .Dir}}{{println .Module.GoMod}}`
	for _, kind := range [...]string{"Go", "S", "Embed", "Cgo", "C", "CXX", "H"} {
		names += `{{range .` + kind + `Files}}{{$.Dir}}/{{println .}}{{end}}`
	}
	names += `{{end}}{{end}}`
	all, err := b.list(false, names, "-deps", cmp.Or(s.Package, "."))
	if s.Cgo && err == nil {
		all, err = b.appendHeaders(all)
	}
	slices.Sort(all)
	return slices.Compact(all), err
}

// appendHeaders adds the files that the C code of the listed folders includes. In doubt, it adds futureFile.
func (b *builder) appendHeaders(all []string) ([]string, error) {
	c, err := b.cToolchain()
	if err != nil {
		return nil, err
	}
	packages, err := b.cPackages()
	for _, p := range packages {
		if len(p.CgoFiles) == 0 || !slices.Contains(all, p.Dir) {
			continue
		}
		names, isComplete := c.writeHeaders(io.Discard, p)
		all = append(all, names...)
		if isComplete {
			continue
		}
		name, err := futureFile()
		return append(all, name), err
	}
	return all, err
}

// futureFile returns a file whose time of change lies ahead. It stands for unknown inputs: go test does not cache the
// result of a test that opens it.
func futureFile() (string, error) {
	dir, err := folder("future")
	if err != nil {
		return "", err
	}
	name := filepath.Join(dir, "unknown-inputs")
	file, err := os.OpenFile(name, os.O_CREATE, 0o644)
	if err != nil {
		return "", err
	}
	defer file.Close()
	return name, os.Chtimes(name, time.Time{}, time.Now().AddDate(1, 0, 0))
}

// Dependency is a package outside the standard library.
type Dependency struct {
	ImportPath, Dir                        string
	Module                                 Module
	GoFiles, CgoFiles, EmbedFiles, Imports []string
}

// Module is the module of a Dependency.
type Module struct {
	Path, Version, GoMod string
	Replace              struct{ Path, Version string }
}

// IsLocal reports whether the code is in a local folder.
func (m Module) IsLocal() bool { return m.Path != "" && m.release() == "" }

// release returns the version of the code, or "" for a local folder.
func (m Module) release() string {
	if m.Replace.Path != "" {
		return m.Replace.Version
	}
	return m.Version
}

// Dependencies returns the packages from which Program makes a program.
func Dependencies(ctx context.Context, s Source) ([]Dependency, error) {
	if s.Binary != "" {
		return nil, nil
	}
	b := newBuilder(ctx, s, s.Dir)
	if s.Group != nil {
		b.settings = b.readSettings()
	}
	if b.selectFromGroup() {
		return b.listed.dependencies(), nil
	}
	if err := b.selectModules(); err != nil {
		return nil, err
	}
	listed, err := b.readListing(cmp.Or(s.Package, "."))
	return listed.dependencies(), err
}
