package build

import (
	"path"
	"strings"

	"raftsim/internal/engine/overlay"
	"raftsim/internal/engine/program"
)

// buildTests gives tests a Ginkgo that reports its specs.
func (b *builder) buildTests() (*program.Executable, error) {
	var changes []changedPackage
	for _, top := range b.listed.dependencies() {
		if !top.isGinkgo() {
			continue
		}
		files, err := overlay.Ginkgo(top.Dir, top.ImportPath, top.GoFiles)
		if err != nil {
			return nil, err
		}
		if len(files) > 0 { // otherwise the module only has that name
			changes = append(changes, changedPackage{top, files})
		}
	}
	return b.buildWith(changes)
}

// isGinkgo reports whether a package is the top one of Ginkgo, or of a fork.
func (d Dependency) isGinkgo() bool {
	return d.ImportPath == d.Module.Path && path.Base(strings.TrimSuffix(d.ImportPath, "/v2")) == "ginkgo"
}
