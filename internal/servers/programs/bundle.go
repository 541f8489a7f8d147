package programs

// A system gets all that needs the go command from a supplier. A bundle has the results of one, by their sources.

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/bundle"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/image"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/variables"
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

func (s *Set) supplies() supplier { return cmp.Or[supplier](s.supplier, compiler{paths: s.File.Paths}) }

// compiler is the supplier that runs the go command.
type compiler struct{ paths *variables.Paths }

func (compiler) types(ctx context.Context, _ int, w grpcclient.Wanted, server build.Source) ([]byte, error) {
	return grpcclient.Describe(ctx, w, server)
}

// Packed describes a cluster in a bundle.
type Packed struct {
	Path          string // of the file on the machine of the build, with placeholders
	Selected      string `json:",omitempty"` // see Set.AddPlace
	PathFlag      []string
	Text          bundle.Hash
	Flags         []string // see Set.Flags
	Race, Cover   bool     // it has these builds too
	CoverPackages string
	Programs      map[string]bundle.Program // by keyOf
	Types         map[string]bundle.Hash    // by keyOfTypes
	Generated     map[string]bool           // see coverage.Program
}

// keyOf has each field of a source, so that no flag can get the build of another. But folders depend on the machine and its
// variables. So DirName stands for Dir, and Use compares the checkout.
func keyOf(s build.Source) string {
	s.Progress, s.Dir = nil, ""
	if s.Checkout != "" {
		s.Checkout = clusterfile.FlagCheckout
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%#v", s)))
}

func keyOfTypes(client int, server build.Source) string {
	return fmt.Sprint(client, " ", keyOf(server))
}

// packer is a compiler that adds its results to a bundle.
type packer struct {
	compiler
	Packed
	set    *Set   // of the command
	text   []byte // of its file
	writer *bundle.Writer
	added  map[string]bool // the systems, by the keys of their sources
}

// Pack compiles the system into a bundle. A system with the race detector or with coverage also gets the builds without them.
func (s *Set) Pack(ctx context.Context, w *bundle.Writer) error {
	text, err := os.ReadFile(s.File.Path)
	if err != nil {
		return err
	}
	first := s.File.UnderTest()[0].Builds[0]
	p := &packer{compiler: compiler{paths: w.Paths}, set: s, text: text, writer: w, added: map[string]bool{}, Packed: Packed{
		Path: w.Paths.Path(s.File.Path), Selected: s.selected, PathFlag: s.pathFlag, Text: w.Add(s.File.Name(), text),
		Race: first.Race, Cover: first.Cover, CoverPackages: first.CoverPackages,
		Programs: map[string]bundle.Program{}, Types: map[string]bundle.Hash{}, Generated: map[string]bool{},
	}}
	if err := p.add(ctx, s); err != nil {
		return err
	}
	if err := p.addFirstCovered(ctx, s); err != nil {
		return err
	}
	_, p.Flags = TakeFlag(s.Flags(), clusterfile.FlagRace) // Compile has settled their versions
	for _, flags := range [][]string{p.Flags, s.Flags()} {
		for _, covers := range []bool{false, p.Cover} {
			other, err := Open(s.File.Path, flags)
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
	other, err := Open(s.File.Path, s.Flags())
	if err != nil {
		return err
	}
	other.Progress, other.File.Survives = s.Progress, nil
	other.Cover(p.CoverPackages)
	return p.compile(ctx, other)
}

func (p *packer) program(ctx context.Context, name string, source build.Source) (*native.Binary, error) {
	withoutIgnored := source
	if source.Binary != "" {
		withoutIgnored.Omits = p.omits
	}
	b, err := p.compiler.program(ctx, name, withoutIgnored)
	if err != nil {
		return nil, err
	}
	name = strings.TrimSpace("program " + name + " " + b.Version)
	if source.Race {
		name += " --race"
	}
	if source.Cover {
		name += " --cover"
		maps.Copy(p.Generated, b.Coverage.Generated)
	}
	packed, err := p.addProgram(name, b.Executable)
	if err != nil {
		return nil, err
	}
	p.Programs[keyOf(source)] = packed
	if !b.TwoGodebugs { // the other variant has the same program
		source.OuterGodebug = !source.OuterGodebug
		p.Programs[keyOf(source)] = packed
	}
	return b, nil
}

// addProgram gives the files of a binary names without the values of variables.
func (p *packer) addProgram(name string, e program.Executable) (bundle.Program, error) {
	if e.Image == "" || p.paths.IsEmpty() {
		return p.writer.AddProgram(name, e), nil
	}
	var standIns *strings.Replacer
	renamed, err := image.Rename(e.Image, func(names []string, contents []byte) *strings.Replacer {
		standIns = p.paths.StandIns(names, func(word string) bool {
			return bytes.Contains(p.text, []byte(word)) || bytes.Contains(contents, []byte(word))
		})
		return standIns
	})
	if renamed == nil {
		return p.writer.AddProgram(name, e), err
	}
	for _, variable := range p.set.Variables() {
		if value := variables.Value(variable); standIns.Replace(value) != value {
			return bundle.Program{}, fmt.Errorf("the programs get the variable %q, so the bundle must keep its value in the name of a file: rename that file", variable)
		}
	}
	e.Binary, e.Image, e.Hash = standIns.Replace(e.Binary), "", fmt.Sprintf("%x", sha256.Sum256([]byte(e.Hash+" renamed")))
	packed := p.writer.AddProgram(name, e)
	packed.Image = p.writer.Add("files of "+e.Binary, renamed)
	return packed, nil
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

// LoadFile returns the cluster.toml of the bundle, and adds its path to paths.
func (b *Bundled) LoadFile(paths *variables.Paths) (*clusterfile.File, error) {
	text, err := os.ReadFile(b.bundle.Path(b.Text))
	if err != nil {
		return nil, err
	}
	return clusterfile.ParseWithoutSource(paths.Follow(b.Path), text, Faults())
}

// Use makes Compile take the programs from a bundle. Seed files then name the cluster.toml of its source.
// It refuses another checkout than that of the build.
func (s *Set) Use(b *Bundled) error {
	s.supplier, s.pathFlag, s.selected = b, b.PathFlag, b.Selected
	_, flags := TakeFlag(b.Flags, FlagServerArg)
	own, err := s.File.ParseChoices(flags)
	given, built := s.File.Choices[clusterfile.FlagCheckout], own[clusterfile.FlagCheckout]
	isBuilt := built != "" && filepath.Clean(given) == filepath.Clean(built)
	if given != "" && given != clusterfile.AsInFile && !isBuilt {
		return bundle.Lacks(clusterfile.FlagCheckout + " " + given)
	}
	return err
}

func (*Bundled) module(*clusterfile.RequestClient) (string, error) { return "", nil }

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
