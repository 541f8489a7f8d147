package derive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/tools/mutants/planted"
)

// PlantedPath is the import path of the package that selects a mutant.
const PlantedPath = "raftsim/internal/tools/mutants/planted"

// File is the new source of a file, which contains all its mutants.
type File struct {
	Name   string // relative to the root of the tree, with slashes
	Source []byte
}

// Program has the mutants of some packages. One build contains them all.
type Program struct {
	Files   []File
	Mutants []Mutant // in the order of the source
	Places  int      // numbers of places are below this one
	Left    int      // mutants that were left out because they do not compile
}

// Command returns a call of the go command in the root of a tree.
type Command func(ctx context.Context, args ...string) *exec.Cmd

// Packages derives the mutants of packages of the tree at root, like "raft/quorum".
func Packages(ctx context.Context, root string, golang Command, packages []string) (*Program, error) {
	all, err := list(ctx, golang, packages)
	if err != nil {
		return nil, err
	}
	exports := make(map[string]string, len(all))
	for _, l := range all {
		exports[l.ImportPath] = l.Export
	}
	p := &Program{Places: 1}
	for _, name := range packages {
		at := slices.IndexFunc(all, func(l listed) bool { return l.Module != nil && l.ImportPath == l.Module.Path+"/"+name })
		if at < 0 {
			return nil, fmt.Errorf("go list does not describe the package %s", name)
		}
		if err := p.add(root, name, all[at], exports); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return p, nil
}

// listed is the go command's description of a package.
type listed struct {
	ImportPath string
	Dir        string
	Export     string // file with the types of the compiled package
	GoFiles    []string
	Module     *struct{ Path, GoVersion string }
}

func list(ctx context.Context, golang Command, packages []string) (all []listed, err error) {
	args := []string{"list", "-deps", "-export", "-json=ImportPath,Dir,Export,GoFiles,Module", "--", PlantedPath}
	for _, name := range packages {
		args = append(args, "./"+name)
	}
	command := golang(ctx, args...)
	var complaint bytes.Buffer
	command.Stderr = &complaint
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("the packages do not compile: %w: %s", err, strings.Join(strings.Fields(complaint.String()), " "))
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var l listed
		if err := d.Decode(&l); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, l)
	}
	return all, nil
}

// checker type-checks a package.
type checker struct {
	path    string
	version string
	exports map[string]string
}

// check returns the types of files, and all errors.
func (c *checker) check(set *token.FileSet, files []*ast.File) (*types.Package, *types.Info, []types.Error) {
	var problems []types.Error
	config := types.Config{
		GoVersion: c.version, Sizes: types.SizesFor("gc", build.Default.GOARCH),
		Importer: importer.ForCompiler(set, "gc", func(path string) (io.ReadCloser, error) {
			if c.exports[path] == "" {
				return nil, fmt.Errorf("no export data for %q", path)
			}
			return os.Open(c.exports[path])
		}),
		Error: func(err error) {
			if e := (types.Error{}); errors.As(err, &e) {
				problems = append(problems, e)
			}
		},
	}
	info := &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}, Implicits: map[ast.Node]types.Object{},
	}
	p, _ := config.Check(c.path, set, files, info) // Error gets the errors
	return p, info, problems
}

// add adds the mutants of a package.
func (p *Program) add(root, name string, l listed, exports map[string]string) error {
	c := checker{path: l.ImportPath, exports: exports}
	if l.Module.GoVersion != "" {
		c.version = "go" + l.Module.GoVersion
	}
	set := token.NewFileSet()
	var files []*file
	var trees []*ast.File
	for _, base := range l.GoFiles {
		text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name), base))
		if err != nil {
			return err
		}
		tree, err := parser.ParseFile(set, base, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files, trees = append(files, &file{name: name + "/" + base, text: text, tree: tree, set: set}), append(trees, tree)
	}
	local, info, problems := c.check(set, trees)
	if len(problems) > 0 {
		return problems[0]
	}
	for _, f := range files {
		w := walker{info: info, local: local, names: importsOf(f.tree, info), tails: map[ast.Stmt]bool{}}
		w.text = func(from, to token.Pos) string { return string(f.text[f.offset(from):f.offset(to)]) }
		w.file(f.tree)
		f.places = w.places
		for _, at := range f.places {
			at.number = p.Places
			p.Places++
		}
	}
	if p.Places > planted.Most {
		return fmt.Errorf("there are %d places for mutants, and a program can have %d: name fewer packages", p.Places-1, planted.Most-1)
	}
	written, err := c.settle(files)
	if err != nil {
		return err
	}
	p.Files = append(p.Files, written...)
	for _, f := range files {
		p.collect(name, f)
	}
	return nil
}

// roundsMost is the limit for type-checks of a package. Each drops places that do not compile.
const roundsMost = 50

// settle drops the places that do not compile, and returns the files with all others.
func (c *checker) settle(files []*file) (written []File, err error) {
	for range roundsMost {
		set := token.NewFileSet()
		var trees []*ast.File
		spans := make(map[string][]span)
		written = written[:0]
		for _, f := range files {
			text, s := f.write()
			tree, err := parser.ParseFile(set, f.name, text, parser.SkipObjectResolution)
			if err != nil {
				return nil, fmt.Errorf("the source with mutants: %w", err)
			}
			trees, spans[f.name] = append(trees, tree), s
			written = append(written, File{f.name, text})
		}
		_, _, problems := c.check(set, trees)
		if len(problems) == 0 {
			return slices.DeleteFunc(written, func(w File) bool { return len(spans[w.Name]) == 0 }), nil
		}
		found := false
		for _, e := range problems {
			at := set.PositionFor(e.Pos, false)
			i := slices.IndexFunc(written, func(w File) bool { return w.Name == at.Filename })
			found = i >= 0 && blame(written[i].Source, spans[at.Filename], at.Offset) || found
		}
		if !found {
			return nil, fmt.Errorf("the source with mutants does not compile: %w", problems[0])
		}
	}
	return nil, errors.New("the source with mutants does not compile: too many errors")
}
