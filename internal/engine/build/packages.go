package build

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/engine/overlay"
)

// packageList is what the go command says about the packages of a program outside the standard library.
type packageList struct {
	isLocal                 map[string]bool
	lookalikes, unoptimized []string // see overlay.Options
}

// classifyPackages sets builder.packages.
func (b *builder) classifyPackages() {
	s, l := b.source, packageList{isLocal: map[string]bool{}}
	for _, d := range b.listed.dependencies(b.source) {
		l.isLocal[d.ImportPath] = d.Module.Path != "" && d.Module.release() == ""
		isUnderTest := d.Module.Path != "" && (d.Module.Path == s.Module || strings.HasPrefix(s.Package+"/", d.Module.Path+"/"))
		if s.Unoptimized && (isUnderTest || l.isLocal[d.ImportPath]) {
			l.unoptimized = append(l.unoptimized, d.ImportPath)
		}
	}
	l.lookalikes = overlay.LookalikesAmong(b.root, slices.Sorted(maps.Keys(l.isLocal)))
	b.packages = l
}
