package build

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// list returns the lines of `go list`, with cgo or without. The format gives "" for a package of no interest.
func (b builder) list(cgo bool, format string, args ...string) ([]string, error) {
	if cgo {
		b.env = append(slices.Clip(b.env), "CGO_ENABLED=1")
	}
	out, err := b.run(append([]string{"list", "-e", "-tags=" + strings.Join(b.source.Tags, ","), "-f", format}, args...)...)
	return strings.FieldsFunc(out, func(r rune) bool { return r == '\n' }), err
}

// withC is a package of the build that has files which import "C". The go command leaves those out without a word.
type withC struct {
	path, name string
	file       string // the first of them
	isOwn      bool   // it is in the main module
	isEmpty    bool   // it has no other files
	hasStub    bool   // it has a file that only builds without cgo have
	isOptional bool   // the build constraint of each of those files names cgo, so the authors expect builds without them
	chain      string // the imports that lead to it
	lacks      string // a name that the program uses, and that only those files declare
}

// packagesWithC reads the packages of a build, without compiling any.
func (b *builder) packagesWithC() (all []withC, err error) {
	const with = `{{if .CgoFiles}}{{.ImportPath}}|{{.Name}}|{{join .CgoFiles ","}}|{{join .GoFiles ","}}|{{and .Module .Module.Main}}{{end}}`
	importers, suspects := map[string]string{}, map[string]bool{}
	sources := map[string]goSource{}
	for _, p := range b.listed {
		if p.Standard {
			continue
		}
		path := p.ImportPath
		for _, imported := range p.Imports {
			if imported != path {
				importers[imported] = path
			}
		}
		if _, has := sources[path]; !has {
			sources[path] = goSource{dir: p.Dir, files: p.GoFiles, imports: p.Imports}
		}
		if len(p.IgnoredGoFiles) > 0 && !strings.HasSuffix(path, ".test") && path != "command-line-arguments" {
			suspects[path] = true
		}
	}
	if len(suspects) == 0 {
		return nil, nil
	}
	lines, err := b.list(true, with, slices.Sorted(maps.Keys(suspects))...)
	for _, line := range lines {
		fields := strings.Split(line, "|")
		built, withCgo := sources[fields[0]].files, strings.Split(fields[2], ",")
		p := withC{path: fields[0], name: fields[1], file: withCgo[0], isOwn: fields[4] == "true", isEmpty: len(built) == 0, chain: chainTo(fields[0], importers)}
		p.hasStub = slices.ContainsFunc(built, func(file string) bool { return !slices.Contains(strings.Split(fields[3], ","), file) })
		p.isOptional = sources[p.path].allNameCgo(withCgo)
		if name, user := p.firstMissing(withCgo, sources); name != "" {
			p.lacks, p.chain = name, chainTo(p.path, withEntry(importers, p.path, user))
		}
		all = append(all, p)
	}
	return all, err
}

// chainTo returns a note with the imports from the program to a package, or "" for the program itself.
func chainTo(path string, importers map[string]string) string {
	var chain []string
	for ; path != "" && !slices.Contains(chain, path) && !strings.HasSuffix(path, ".test"); path = importers[path] {
		chain = slices.Insert(chain, 0, path)
	}
	if len(chain) < 2 {
		return ""
	}
	return " The imports are " + strings.Join(chain, " > ")
}

func withEntry(importers map[string]string, path, importer string) map[string]string {
	importers = maps.Clone(importers)
	importers[path] = importer
	return importers
}

// refuseCgo refuses a package that has only files with C, one that would lose a name that another package uses, and one of the
// main module that would lose a file.
func refuseCgo(all []withC) error {
	for _, p := range all {
		if p.isEmpty {
			return p.refusal(Cgo, p.path)
		} else if p.lacks != "" {
			return fmt.Errorf("%w, and only files with C declare %s.%s", p.refusal(Cgo, p.path), p.name, p.lacks)
		} else if p.isOwn && !p.hasStub && !p.isOptional {
			return p.refusal(CgoFile, p.path+"/"+p.file)
		}
	}
	return nil
}

func (p withC) refusal(f Feature, name string) error {
	if p.chain == "" {
		return &UnsupportedError{f, name}
	}
	return fmt.Errorf("%w.%s", &UnsupportedError{f, name}, p.chain)
}

// explain names cgo if the compiler has complained about a package with C, or has missed a name of one.
func (b *builder) explain(failure error, all []withC) error {
	for _, p := range all {
		if regexp.MustCompile(`(?m)^# ` + regexp.QuoteMeta(p.path) + `$|\b` + p.name + `\.\w`).MatchString(failure.Error()) {
			return fmt.Errorf("%w\nThe build without cgo says: %v", p.refusal(Cgo, p.path), failure)
		}
	}
	return fmt.Errorf("%s in %s does not build: %w", b.source.Package, b.dir, failure)
}
