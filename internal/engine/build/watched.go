package build

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// watched has the places where a new, changed or deleted file can change a program. They need not exist.
type watched struct {
	Files    map[string]bool
	Packages map[string]bool     // folders, and whether their tests count
	Patterns map[string][]string // by folder; they match files and whole trees, as in go:embed
	// Installed has GOROOT and the module cache. Their files are many and seldom change, so sum does not read their content.
	Installed []string
}

// listWatched asks the go command, after selectInputs.
func (b builder) listWatched() (watched, error) {
	if !b.listed.isComplete() {
		return watched{}, errors.New("the go command cannot list all packages")
	}
	s := b.source
	b.compilesTests = false
	var env struct{ GOROOT, GOTOOLDIR, GOMODCACHE, GOMOD, GOWORK string }
	if err := b.runJSON(&env, "env", "-json", "GOROOT", "GOTOOLDIR", "GOMODCACHE", "GOMOD", "GOWORK"); err != nil {
		return watched{}, err
	}
	w := watched{
		Files: map[string]bool{}, Packages: map[string]bool{}, Installed: []string{env.GOROOT + "/", env.GOMODCACHE + "/"},
		Patterns: map[string][]string{env.GOTOOLDIR: {"*"}, env.GOROOT: {"VERSION", "go.env", "bin/go", "pkg/include"}},
	}
	if s.Race { // only the overlay uses its files
		w.Patterns[env.GOROOT] = append(w.Patterns[env.GOROOT], "src/runtime/race")
	}
	w.addModuleFilesAbove(b.dir)
	modules := localModules{builder: &b, files: w.Files, paths: map[string][]string{}}
	if err := modules.read(env.GOMOD, b.settings["GOWORK"], env.GOWORK); err != nil {
		return watched{}, err
	}
	for _, p := range b.listed {
		w.addPackage(p, s.Test && !p.DepOnly)
		for _, dir := range modules.foldersFor(p.ImportPath) {
			w.addPackage(listedPackage{Dependency: Dependency{Dir: dir}}, false)
		}
	}
	return w, nil
}

func (w watched) addPackage(p listedPackage, withTests bool) {
	w.Packages[p.Dir] = w.Packages[p.Dir] || withTests
	w.addModuleFilesAbove(p.Dir)
	if p.Module.GoMod != "" {
		w.Files[p.Module.GoMod] = true
	}
	patterns := p.EmbedPatterns
	if withTests {
		patterns = slices.Concat(patterns, p.TestEmbedPatterns, p.XTestEmbedPatterns)
	}
	for _, pattern := range patterns {
		pattern = strings.TrimPrefix(pattern, "all:")
		if !slices.Contains(w.Patterns[p.Dir], pattern) {
			w.Patterns[p.Dir] = append(w.Patterns[p.Dir], pattern)
		}
	}
	for _, name := range p.EmbedFiles {
		w.addModuleFilesAbove(filepath.Dir(filepath.Join(p.Dir, name)))
	}
}

// addModuleFilesAbove adds the files that decide to which module a folder belongs, and where its dependencies are.
func (w watched) addModuleFilesAbove(dir string) {
	for ; !w.isInstalled(dir) && !w.Files[filepath.Join(dir, "vendor")]; dir = filepath.Dir(dir) {
		for _, name := range []string{"go.mod", "go.sum", "go.work", "vendor", "vendor/modules.txt"} {
			w.Files[filepath.Join(dir, name)] = true
		}
	}
}

func (w watched) isInstalled(name string) bool {
	return slices.ContainsFunc(w.Installed, func(root string) bool { return strings.HasPrefix(name, root) })
}

// localModules finds the modules that lines use and replace name. Even one without a package in the build can raise a version.
type localModules struct {
	builder *builder
	files   map[string]bool     // gets the files that describe them
	paths   map[string][]string // their folders, by module path
}

func (m localModules) read(goMod string, workspaces ...string) error {
	for _, file := range slices.Compact(workspaces) {
		if !filepath.IsAbs(file) {
			continue
		}
		dir := filepath.Dir(file)
		m.files[filepath.Join(dir, "vendor", "modules.txt")] = true
		if err := m.readFile("work", file, dir); err != nil {
			return err
		}
	}
	if goMod == os.DevNull {
		return nil
	}
	return m.readFile("mod", cmp.Or(m.builder.modFile, goMod), filepath.Dir(goMod))
}

// readFile reads a go.work, or the go.mod of a main module. Its paths begin at dir.
func (m localModules) readFile(command, file, dir string) error {
	type module struct{ Path, Version string }
	var lines struct {
		Module  module
		Use     []struct{ DiskPath string }
		Replace []struct{ Old, New module }
	}
	m.files[file] = true
	m.files[strings.TrimSuffix(file, ".mod")+".sum"] = true
	plain := *m.builder
	plain.modFile = "" // go mod edit takes one file
	if err := plain.runJSON(&lines, command, "edit", "-json", file); err != nil {
		return err
	}
	m.paths[lines.Module.Path] = append(m.paths[lines.Module.Path], dir)
	for _, r := range lines.Replace {
		if r.New.Version == "" {
			target := pathFrom(dir, r.New.Path)
			m.files[filepath.Join(target, "go.mod")] = true
			m.paths[r.Old.Path] = append(m.paths[r.Old.Path], target)
		}
	}
	for _, use := range lines.Use {
		target := pathFrom(dir, use.DiskPath)
		if err := m.readFile("mod", filepath.Join(target, "go.mod"), target); err != nil {
			return err
		}
	}
	return nil
}

// foldersFor returns the folders in which the go command looks for a package. Files in a second one make an import ambiguous.
func (m localModules) foldersFor(importPath string) (all []string) {
	for module, dirs := range m.paths {
		if below, ok := strings.CutPrefix(importPath+"/", module+"/"); ok {
			for _, dir := range dirs {
				all = append(all, filepath.Join(dir, below))
			}
		}
	}
	return all
}

func pathFrom(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}
