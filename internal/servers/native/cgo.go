package native

import (
	"fmt"
	"path"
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

// explain names cgo if a package has files for it and the go command has complained about that package.
func (b *builder) explain(failure error) error {
	names, _ := b.list(true, "{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}", "-deps", fmt.Sprint("-test=", b.source.Test), b.source.Package)
	for _, name := range names {
		if strings.Contains(failure.Error(), name) {
			return &UnsupportedError{Cgo, name}
		}
	}
	return fmt.Errorf("%s in %s does not build: %w", b.source.Package, b.dir, failure)
}

// checkCgo refuses a program that lacks a file of its own module, because the go command leaves out files for
// cgo without a word. A package with a file for builds without cgo passes, and so do the packages of other modules.
func (b *builder) checkCgo() error {
	const suspects = "{{if and .Module .Module.Main .IgnoredGoFiles}}{{.ImportPath}}{{end}}"
	const files = `{{range .GoFiles}}{{$.ImportPath}}/{{.}}{{"\n"}}{{end}}{{range .CgoFiles}}{{$.ImportPath}}/{{.}}{{"\n"}}{{end}}`
	packages, err := b.list(false, suspects, "-deps", b.source.Package)
	if err != nil || len(packages) == 0 {
		return err
	}
	built, err := b.list(false, files, packages...)
	if err != nil {
		return err
	}
	withCgo, err := b.list(true, files, packages...)
	if err != nil {
		return err
	}
	for _, file := range withCgo {
		replaces := func(other string) bool { return path.Dir(other) == path.Dir(file) && !slices.Contains(withCgo, other) }
		if !slices.Contains(built, file) && !slices.ContainsFunc(built, replaces) {
			return &UnsupportedError{CgoFile, file}
		}
	}
	return nil
}
