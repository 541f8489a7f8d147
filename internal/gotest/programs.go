package gotest

// Tests can start the Go programs of their module. Those must be built before the first run, because their hashes are part of
// the build. So the source says which ones the tests may start: each whose name ends a string in their code.

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	gobuild "go/build"
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
)

// mainProgram is a main package, or one of several files with a function main in one folder.
type mainProgram struct {
	name   string
	folder string // the real one
	source string // "." or the file
	files  []string
}

var (
	startsPrograms = regexp.MustCompile(`"os/exec"|\.StartProcess\(|\.ForkExec\(`)
	mainFunction   = regexp.MustCompile(`(?m)^func main\(\)`)
)

// compilePrograms builds the programs that the tests may start. One that does not build is an error only in a run that starts it.
func (s *System) compilePrograms(ctx context.Context) {
	s.programs = nil
	code := newModuleCode(s.Package, s.Flags.BuildTags())
	code.context.CgoEnabled = s.hasC()
	own := code.packageIn(s.Package.Path)
	if code.read(s.Package.Path, slices.Concat(own.GoFiles, own.TestGoFiles, own.XTestGoFiles)); !code.starts {
		return
	}
	mains := code.mainsOf(&s.module)
	isNamed := func(m mainProgram) bool { return code.names[m.name] }
	s.module.emptyBinaries(mains)
	for at := slices.IndexFunc(mains, isNamed); at >= 0; at = slices.IndexFunc(mains, isNamed) {
		m := mains[at]
		mains = slices.Delete(mains, at, at+1)
		code.read(m.folder, m.files) // it may start others
		source := s.sourceIn(m.folder)
		source.Package, source.Child = m.source, true
		program := native.Program{Name: m.name, Folder: s.module.inside(m.folder)}
		program.Binary, program.Err = buildAndOpen(ctx, source)
		program.Err = s.Flags.Mask().Error(program.Err)
		s.programs = append(s.programs, program)
		s.module.addEmpty(path.Join(program.Folder, m.name))
	}
}

// buildHash returns the hash of the tests and their programs.
func (s *System) buildHash() string {
	hash := s.binary.Hash
	for _, p := range s.programs {
		if p.Err == nil {
			hash = fmt.Sprintf("%x", sha256.Sum256([]byte(hash+p.Binary.Hash)))
		}
	}
	return hash
}

// emptyBinaries empties the programs that the user has built. No run executes them, and each would copy them.
func (m *moduleCopy) emptyBinaries(mains []mainProgram) {
	for i, f := range m.files {
		if bytes.HasPrefix(f.Content, []byte("\x7fELF")) && slices.ContainsFunc(mains, func(p mainProgram) bool { return p.name == path.Base(f.Name) }) {
			m.files[i].Content = nil
		}
	}
}

// addEmpty puts an empty file where go build would put a program, unless something else has that name. The file is the last
// one, so that the inodes are the same whether the user has built the program or not.
func (m *moduleCopy) addEmpty(name string) {
	m.files = slices.DeleteFunc(m.files, func(f native.File) bool { return f.Name == name && len(f.Content) == 0 })
	if !slices.ContainsFunc(m.files, func(f native.File) bool { return strings.TrimSuffix(f.Name, "/") == name }) {
		m.files = append(m.files, native.File{Name: name})
	}
}

// moduleCode reads the source of a module. It leaves all errors to the compiler.
type moduleCode struct {
	context    gobuild.Context
	root, path string // the folder of the module, and its import path

	seen   map[string]bool // imported packages
	names  map[string]bool // the last elements of all strings
	starts bool            // some file can start programs
}

func newModuleCode(p Package, tags []string) *moduleCode {
	c := &moduleCode{context: gobuild.Default, root: p.Root, seen: map[string]bool{}, names: map[string]bool{}}
	c.context.GOOS, c.context.GOARCH, c.context.CgoEnabled, c.context.BuildTags = "linux", runtime.GOARCH, false, tags
	c.path = strings.TrimSuffix(p.Name, filepath.ToSlash(strings.TrimPrefix(p.Path, p.Root)))
	return c
}

func (c *moduleCode) packageIn(folder string) *gobuild.Package {
	p, _ := c.context.ImportDir(folder, 0)
	p.GoFiles = append(p.GoFiles, p.CgoFiles...)
	return p
}

// read reads files, and the packages of the module that they import.
func (c *moduleCode) read(folder string, files []string) {
	for _, name := range files {
		text, _ := os.ReadFile(filepath.Join(folder, name))
		c.starts = c.starts || startsPrograms.Match(text)
		for _, literal := range stringsIn(text) {
			c.names[path.Base(literal)] = true
			if below, ok := strings.CutPrefix(literal+"/", c.path+"/"); ok && !c.seen[below] {
				c.seen[below] = true
				imported := filepath.Join(c.root, below)
				c.read(imported, c.packageIn(imported).GoFiles)
			}
		}
	}
}

func stringsIn(text []byte) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if value, err := strconv.Unquote(literal); kind == token.STRING && err == nil {
			all = append(all, value)
		}
	}
	return all
}

// mainsOf returns the programs of the module, with the names that go build gives them.
func (c *moduleCode) mainsOf(m *moduleCopy) (all []mainProgram) {
	for _, f := range m.files {
		below, isFolder := strings.CutSuffix(strings.TrimPrefix(f.Name, m.inside(c.root)), "/")
		if isFolder {
			all = append(all, c.mainsIn(filepath.Join(c.root, below), path.Base(c.path+below))...)
		}
	}
	return all
}

func (c *moduleCode) mainsIn(folder, name string) (all []mainProgram) {
	p := c.packageIn(folder)
	if !p.IsCommand() {
		return nil
	}
	for _, file := range p.GoFiles {
		if text, _ := os.ReadFile(filepath.Join(folder, file)); mainFunction.Match(text) {
			all = append(all, mainProgram{name: strings.TrimSuffix(file, ".go"), folder: folder, source: file, files: []string{file}})
		}
	}
	if len(all) != 1 {
		return all
	}
	whole := mainProgram{name: name, folder: folder, source: ".", files: p.GoFiles}
	if all[0].name == name || all[0].name == "main" {
		return []mainProgram{whole}
	}
	all[0].source, all[0].files = whole.source, whole.files
	return append(all, whole)
}

// sourceIn returns what the tests and their children have in common.
func (s *System) sourceIn(folder string) build.Source {
	f := s.Flags.withValues()
	return build.Source{
		Dir: folder, Race: f.Race, ClockTakesTime: f.ClockTakesTime, Tags: s.Flags.BuildTags(), Progress: s.Progress,
		Cgo: f.Cgo, LinkerFlags: strings.Fields(f.LinkerFlags),
	}
}

func (s *System) hasC() bool { return s.binary != nil && s.binary.HasC() }

func buildAndOpen(ctx context.Context, source build.Source) (*native.Binary, error) {
	if err := native.Supported(); err != nil {
		return nil, err
	}
	executable, err := build.Program(ctx, source)
	if err != nil {
		return nil, err
	}
	return native.Open(executable)
}
