package gotest

// A bundle has all results of Compile. Its files are those of the simulated machine that git does not ignore.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/bundle"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/origin"
	"raftsim/internal/run/variables"
)

// Bundled is one build of the tests of a package in a bundle.
type Bundled struct {
	Bundle *bundle.Bundle
	Build  bundle.Hash // the result of Pack

	checks   map[string]string
	testCode *testCode // nil in an older bundle
}

type packedBuild struct {
	Tests    bundle.Program
	Children []packedChild
	Files    []packedFile
	Tested   string
	Hash     uint64
	Alias    files.Alias
	Checks   map[string]string
	TestCode *testCode
	Notes    string
}

type packedChild struct {
	Name, Folder string
	Program      bundle.Program
	Error        string
}

type packedFile struct {
	Name    []byte      // it need not be UTF-8
	Content bundle.Hash // "" for a folder
	Mode    uint32
}

// Pack adds the compiled tests to a bundle.
func (s *System) Pack(w *bundle.Writer) (bundle.Hash, error) {
	checks, err := s.Checks()
	if err != nil {
		return "", err
	}
	race := ""
	if s.Flags.Race {
		race = " --race"
	}
	var notes strings.Builder
	s.noteLimits(&notes)
	m := &s.module
	p := packedBuild{Tested: m.tested, Hash: m.hash, Alias: m.alias, Checks: checks, TestCode: new(s.testCode()), Notes: w.Paths.Text(notes.String())}
	p.Tests = w.AddProgram("tests of "+s.Package.Name+race, s.binary.Executable)
	for _, program := range s.programs {
		child := packedChild{Name: program.Name, Folder: program.Folder}
		if program.Err != nil {
			child.Error = program.Err.Error()
		} else {
			child.Program = w.AddProgram("program "+program.Name+race, program.Binary.Executable)
		}
		p.Children = append(p.Children, child)
	}
	var kept []native.File
	for _, f := range m.files {
		if w.Ignored.LeavesOut(m.root, m.outside(f.Name)) {
			p.Hash = hashWith(p.Hash, "without", f.Name)
		} else {
			kept = append(kept, f)
		}
	}
	standIns := m.standIns(w, kept)
	for _, f := range kept {
		name := standIns.Replace(f.Name)
		if name != f.Name {
			p.Hash = hashWith(p.Hash, "renamed", name)
		}
		packed := packedFile{Name: []byte(name), Mode: f.Mode}
		if !strings.HasSuffix(name, "/") {
			packed.Content = w.Add(name, f.Content)
		}
		p.Files = append(p.Files, packed)
	}
	return w.AddJSON("list of the files for "+s.Package.Name+race, p), nil
}

// standIns takes the values of variables out of the names that only --include has given to a bundle.
func (m *moduleCopy) standIns(w *bundle.Writer, files []native.File) *strings.Replacer {
	var included []string
	others := []string{m.name, m.tested}
	for _, f := range files {
		if w.Ignored.Excepts(m.outside(f.Name)) {
			included = append(included, f.Name)
		} else if !strings.HasSuffix(f.Name, "/") {
			others = append(others, f.Name)
		}
	}
	return w.Paths.StandIns(included, func(word string) bool {
		hasWord := func(f native.File) bool { return bytes.Contains(f.Content, []byte(word)) }
		return strings.Contains(strings.Join(others, "\n"), word) || slices.ContainsFunc(files, hasWord)
	})
}

// Untracked returns origin.Untracked for the files that Pack adds.
func (s *System) Untracked(w *bundle.Writer) []string {
	var names []string
	for _, f := range s.module.files {
		isPacked := !w.Ignored.Has(s.module.root, s.module.outside(f.Name))
		if name, ok := strings.CutPrefix(f.Name, "/src/"); ok && isPacked && len(f.Content) > 0 {
			names = append(names, name)
		}
	}
	return origin.Untracked(s.Package.Root, names)
}

// unpack is Compile for a bundle.
func (s *System) unpack(notes io.Writer) (err error) {
	b, p := s.Bundled.Bundle, new(packedBuild)
	if err := b.ReadJSON(s.Bundled.Build, p); err != nil {
		return err
	}
	if s.binary, err = native.Open(b.Executable(p.Tests)); err != nil {
		return err
	}
	if err := s.unpackModule(p); err != nil {
		return err
	}
	s.programs = nil
	for _, child := range p.Children {
		program := native.Program{Name: child.Name, Folder: child.Folder, Err: errors.New(child.Error)}
		if child.Error == "" {
			program.Binary, program.Err = native.Open(b.Executable(child.Program))
		}
		s.programs = append(s.programs, program)
	}
	s.Bundled.checks, s.Bundled.testCode = p.Checks, p.TestCode
	fmt.Fprint(notes, p.Notes)
	s.finishCompile()
	return nil
}

func (s *System) unpackModule(p *packedBuild) error {
	shared := cmp.Or(s.Module, new(Module))
	s.module = moduleCopy{name: s.Package.Name, tested: p.Tested, hash: p.Hash, alias: p.Alias, sources: map[string][]byte{}}
	realNames := variables.RealNames(s.Flags.passed())
	for _, packed := range p.Files {
		f := native.File{Name: realNames.Replace(string(packed.Name)), Mode: packed.Mode}
		if packed.Content != "" {
			c, err := shared.read(s.Bundled.Bundle.Path(packed.Content))
			if err != nil {
				return err
			}
			f.Content = c.bytes
		}
		s.module.put(f)
	}
	s.module.skips = indexSkips(s.module.files)
	return nil
}
