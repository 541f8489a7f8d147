package gotest

// This file tells the packages that help the tests from those under test.

import (
	"context"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
)

// otherPackages has the packages of other modules in the build of the tests. The key is the import path below otherModules.
type otherPackages map[string]build.Dependency

const (
	moduleTop    = "/src"
	otherModules = "/modules"
)

var mainPackage = regexp.MustCompile(`(?m)^package main\b`)

func (s *System) modulePath() string {
	return strings.TrimSuffix(s.Package.Name, strings.TrimPrefix(s.module.tested, moduleTop))
}

func (s *System) otherPackages() (otherPackages, error) {
	source := build.Source{Dir: s.Package.Path, Test: true, Tags: s.Flags.ConstraintTags(), Cgo: s.hasC()}
	source.Group = s.Group
	all, err := build.Dependencies(context.Background(), source)
	others := otherPackages{}
	for _, d := range all {
		if d.Module.Path != s.modulePath() {
			others[path.Join(otherModules, d.ImportPath)] = d
		}
	}
	return others, err
}

// testCode returns the files of the helpers, and of the packages that import testing.
func (others otherPackages) testCode(helpers map[string]bool) (files []native.File) {
	for _, folder := range slices.Sorted(maps.Keys(others)) {
		d := others[folder]
		if !helpers[folder] && !slices.Contains(d.Imports, "testing") {
			continue
		}
		for _, name := range slices.Concat(d.GoFiles, d.CgoFiles, d.EmbedFiles) {
			content, _ := os.ReadFile(filepath.Join(d.Dir, name)) // the compiler has just read it
			files = append(files, native.File{Name: path.Join(folder, name), Content: content})
		}
	}
	return files
}

// helperFolders returns the packages that the tests import, directly or not. It leaves out the code under test: the package
// itself, the top package of its module, the module's programs, and all that these import.
func (s *System) helperFolders(others otherPackages) map[string]bool {
	imports := s.importGraph(others, func(file native.File, _ string) bool { return path.Dir(file.Name) == s.module.tested })
	helpers := imports.from(theTests)
	for folder := range imports.from(theCode) {
		delete(helpers, folder)
	}
	return helpers
}

// importGraph has the folders that each folder imports, and those of these two names.
type importGraph map[string][]string

const theTests, theCode = "the tests", "the code under test"

func (g importGraph) from(folders ...string) map[string]bool {
	return reach(func(folder string) []string { return g[folder] }, folders...)
}

// importGraph asks isForTests about each import of a file that also imports package testing.
func (s *System) importGraph(others otherPackages, isForTests func(file native.File, imported string) bool) importGraph {
	imports := importGraph{theCode: {moduleTop, s.module.tested}}
	add := func(from string, paths ...string) {
		for _, imported := range paths {
			if folder := path.Join(otherModules, imported); others[folder].Dir != "" {
				imports[from] = append(imports[from], folder)
			} else if folder := s.localFolder(imported); folder != "" {
				imports[from] = append(imports[from], folder)
			}
		}
	}
	for folder, d := range others {
		add(folder, d.Imports...)
	}
	for _, f := range s.module.files {
		from := path.Dir(f.Name)
		isTest := strings.HasSuffix(f.Name, "_test.go")
		if path.Ext(f.Name) != ".go" || isTest && from != s.module.tested {
			continue
		}
		paths := importsOf(f.Content)
		mayHelp := slices.Contains(paths, "testing")
		if !isTest && mainPackage.Match(f.Content) {
			imports[theCode] = append(imports[theCode], from)
		}
		for _, imported := range paths {
			if isTest || mayHelp && isForTests(f, imported) {
				add(theTests, imported)
			} else {
				add(from, imported)
			}
		}
	}
	return imports
}

// localFolder returns "" for a package of another module.
func (s *System) localFolder(importPath string) string {
	if below, isOurs := strings.CutPrefix(importPath+"/", s.modulePath()+"/"); isOurs {
		return path.Join(moduleTop, below)
	}
	return ""
}

// isBlankImport reports whether a file imports a package only for what that does at the start of a program.
func isBlankImport(f native.File, imported string) bool {
	file, _ := parser.ParseFile(token.NewFileSet(), "", f.Content, parser.ImportsOnly) // see addFile
	return importNames(file)[imported] == "_"
}

func importsOf(source []byte) (paths []string) {
	file, _ := parser.ParseFile(token.NewFileSet(), "", source, parser.ImportsOnly) // see addFile
	for _, i := range file.Imports {
		paths = append(paths, strings.Trim(i.Path.Value, quotes))
	}
	return paths
}
