package programs

// A system gets all that needs the go command from a supplier. A bundle has the results of one, by their sources.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/bundle"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/grpcclient"
)

type supplier interface {
	// module returns the build.Source.Dir of a client for requests.
	module(*clusterfile.RequestClient) (string, error)
	program(ctx context.Context, name string, source build.Source) (*native.Binary, error)
	// types gets the position of a client of gRPC in the file.
	types(ctx context.Context, client int, w grpcclient.Wanted, server build.Source) ([]byte, error)
}

func (s *Set) supplies() supplier { return cmp.Or[supplier](s.supplier, compiler{}) }

// compiler is the supplier that runs the go command.
type compiler struct{}

func (compiler) module(c *clusterfile.RequestClient) (string, error) { return moduleOf(c) }

func (compiler) program(ctx context.Context, _ string, source build.Source) (*native.Binary, error) {
	return buildAndOpen(ctx, source)
}

func (compiler) types(ctx context.Context, _ int, w grpcclient.Wanted, server build.Source) ([]byte, error) {
	return grpcclient.Describe(ctx, w, server)
}

// Packed describes a cluster in a bundle.
type Packed struct {
	Path          string // of the file on the machine of the build; the folders of the sources begin with it
	ShownPath     string `json:",omitempty"` // Path for reports, if it has the value of a variable
	PathFlag      []string
	Text          bundle.Hash
	Flags         []string // see Set.Flags
	Race, Cover   bool     // it has these builds too
	CoverPackages string
	Programs      map[string]bundle.Program // by keyOf
	Types         map[string]bundle.Hash    // by keyOfTypes
	Generated     map[string]bool           // see coverage.Program
}

// keyOf has each field of a source, so that no flag can get the build of another.
func keyOf(s build.Source) string {
	s.Progress, s.Dir = nil, filepath.Clean(s.Dir)
	if s.Checkout != "" {
		s.Checkout = filepath.Clean(s.Checkout)
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%#v", s)))
}

func keyOfTypes(client int, server build.Source) string {
	return fmt.Sprint(client, " ", keyOf(server))
}

// moduleName stands for the folder of a client's module, which is in the cache of one machine.
func moduleName(c *clusterfile.RequestClient) string {
	return fmt.Sprint("\x00requests, gRPC ", c.GRPC)
}

// packer is a compiler that adds its results to a bundle.
type packer struct {
	Packed
	writer  *bundle.Writer
	added   map[string]bool   // the systems, by the keys of their sources
	modules map[string]string // moduleName, by folder
}

// Pack compiles the system into a bundle. A system with the race detector or with coverage also gets the builds without them.
func (s *Set) Pack(ctx context.Context, w *bundle.Writer) error {
	text, err := os.ReadFile(s.File.Path)
	if err != nil {
		return err
	}
	first := s.File.UnderTest()[0].Builds[0]
	p := &packer{writer: w, added: map[string]bool{}, modules: map[string]string{}, Packed: Packed{
		Path: s.File.Path, PathFlag: s.pathFlag, Text: w.Add(s.File.Name(), text),
		Race: first.Race, Cover: first.Cover, CoverPackages: first.CoverPackages,
		Programs: map[string]bundle.Program{}, Types: map[string]bundle.Hash{}, Generated: map[string]bool{},
	}}
	if shown := s.File.Paths.Path(p.Path); shown != p.Path {
		p.ShownPath = shown
	}
	if err := p.add(ctx, s); err != nil {
		return err
	}
	if err := p.addFirstCovered(ctx, s); err != nil {
		return err
	}
	_, p.Flags = TakeFlag(s.Flags(), clusterfile.FlagRace) // Compile has settled their versions
	for _, flags := range [][]string{p.Flags, s.Flags()} {
		for _, covers := range []bool{false, p.Cover} {
			other, err := Open(p.Path, flags)
			if err != nil {
				return err
			}
			other.Progress = s.Progress
			if covers {
				other.Cover(p.CoverPackages)
			}
			if err := p.add(ctx, other); err != nil {
				return err
			}
			if err := p.addFirstCovered(ctx, other); err != nil {
				return err
			}
		}
	}
	w.Servers = w.AddJSON("list of the programs", p.Packed)
	return nil
}

func (p *packer) add(ctx context.Context, s *Set) error {
	var keys []string
	for _, r := range s.File.Roles {
		for _, source := range r.Builds {
			keys = append(keys, keyOf(source))
		}
	}
	if p.added[fmt.Sprint(keys)] {
		return nil
	}
	p.added[fmt.Sprint(keys)] = true
	return p.compile(ctx, s)
}

func (p *packer) compile(ctx context.Context, s *Set) error {
	s.supplier = p
	if err := s.Compile(ctx); err != nil {
		return err
	}
	_, err := s.For(true) // for the cases with run.outer_godebug
	return err
}

// addFirstCovered adds the builds that --cover needs if --faults permits no upgrade.
func (p *packer) addFirstCovered(ctx context.Context, s *Set) error {
	if !s.CoversUpgrade() {
		return nil
	}
	other, err := Open(p.Path, s.Flags())
	if err != nil {
		return err
	}
	other.Progress, other.File.Survives = s.Progress, nil
	other.Cover(p.CoverPackages)
	return p.compile(ctx, other)
}

func (p *packer) module(c *clusterfile.RequestClient) (string, error) {
	folder, err := moduleOf(c)
	p.modules[folder] = moduleName(c)
	return folder, err
}

func (p *packer) program(ctx context.Context, name string, source build.Source) (*native.Binary, error) {
	withoutIgnored := source
	if source.Binary != "" {
		withoutIgnored.Omits = p.omits
	}
	b, err := buildAndOpen(ctx, withoutIgnored)
	if err != nil {
		return nil, err
	}
	name = strings.TrimSpace("program " + name + " " + b.Version)
	if source.Race {
		name += " --race"
	}
	if source.Cover {
		name += " --cover"
		b.Coverage.FindGenerated(p.Generated)
	}
	packed := p.writer.AddProgram(name, b.Executable)
	source.Dir = cmp.Or(p.modules[source.Dir], source.Dir)
	p.Programs[keyOf(source)] = packed
	if !b.TwoGodebugs { // the other variant has the same program
		source.OuterGodebug = !source.OuterGodebug
		p.Programs[keyOf(source)] = packed
	}
	return b, nil
}

// omits leaves out the ignored files of an included folder. If git ignores that whole folder, cluster.toml has named its files.
func (p *packer) omits(folder, file string) bool {
	ignored := &p.writer.Ignored
	return !ignored.Has(folder, folder) && ignored.LeavesOut(folder, file)
}

func (p *packer) types(ctx context.Context, client int, w grpcclient.Wanted, server build.Source) ([]byte, error) {
	types, err := grpcclient.Describe(ctx, w, server)
	p.Types[keyOfTypes(client, server)] = p.writer.Add(grpcclient.TypesPath, types)
	return types, err
}

// Bundled is the supplier that reads a bundle.
type Bundled struct {
	Packed
	bundle *bundle.Bundle
}

// ReadBundle returns the cluster of a bundle that has one.
func ReadBundle(b *bundle.Bundle) (*Bundled, error) {
	c := &Bundled{bundle: b}
	return c, b.ReadJSON(b.Servers, &c.Packed)
}

// LoadFile returns the cluster.toml of the bundle.
func (b *Bundled) LoadFile() (*clusterfile.File, error) {
	text, err := os.ReadFile(b.bundle.Path(b.Text))
	if err != nil {
		return nil, err
	}
	return clusterfile.ParseWithoutSource(b.Path, text, Faults())
}

// Use makes Compile take the programs from a bundle. Seed files then name the cluster.toml of its source.
func (s *Set) Use(b *Bundled) { s.supplier, s.pathFlag = b, b.PathFlag }

func (*Bundled) module(c *clusterfile.RequestClient) (string, error) { return moduleName(c), nil }

func (b *Bundled) program(_ context.Context, _ string, source build.Source) (*native.Binary, error) {
	packed, ok := b.Programs[keyOf(source)]
	if !ok {
		return nil, b.lacks(source)
	}
	binary, err := native.Open(b.bundle.Executable(packed))
	if err == nil && source.Cover {
		binary.Coverage.Generated = b.Generated
	}
	return binary, err
}

func (b *Bundled) types(_ context.Context, client int, _ grpcclient.Wanted, server build.Source) ([]byte, error) {
	types, ok := b.Types[keyOfTypes(client, server)]
	if !ok {
		return nil, b.lacks(server)
	}
	return os.ReadFile(b.bundle.Path(types))
}

func (b *Bundled) lacks(s build.Source) error {
	switch {
	case s.Race && !b.Race:
		return bundle.Lacks(clusterfile.FlagRace)
	case s.Cover && !b.Cover:
		return bundle.Lacks("--cover")
	case s.Cover && s.CoverPackages != b.CoverPackages:
		return bundle.Lacks("--cover-packages " + s.CoverPackages)
	}
	return fmt.Errorf("the bundle has no build of %s: it has %s; use those flags, or make another bundle",
		cmp.Or(s.Version, "the folder "+cmp.Or(s.Checkout, s.Dir)), b.bundle.Subject)
}
