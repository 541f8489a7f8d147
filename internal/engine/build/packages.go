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
	reportsStates           bool
}

// classifyPackages sets builder.packages.
func (b *builder) classifyPackages() {
	s, l := b.source, packageList{isLocal: map[string]bool{}}
	for _, d := range b.listed.dependencies() {
		l.isLocal[d.ImportPath] = d.Module.Path != "" && d.Module.release() == ""
		l.reportsStates = l.reportsStates || overlay.IsRaftState(d.ImportPath, d.GoFiles)
		isUnderTest := d.Module.Path != "" && (d.Module.Path == s.Module || strings.HasPrefix(s.Package+"/", d.Module.Path+"/"))
		if s.Unoptimized && (isUnderTest || l.isLocal[d.ImportPath]) {
			l.unoptimized = append(l.unoptimized, d.ImportPath)
		}
	}
	l.lookalikes = overlay.LookalikesAmong(b.root, slices.Sorted(maps.Keys(l.isLocal)))
	b.packages = l
}

// compilerFlags puts the pattern std in place of those for the folders of the library, if it matches the same packages.
// The go command compiles each other pattern again for each package, which is a fifth of a small build.
// The last pattern stays, because a program has the last flag in its build information.
func (b *builder) compilerFlags(o overlay.Options) []string {
	flags := overlay.CompilerFlags(b.root, o)
	mayHaveLookalikes := len(b.packages.lookalikes) > 0 || len(b.packages.isLocal) == 0
	if mayHaveLookalikes || !strings.HasPrefix(b.goVersion, "go1.26") { // go test of Go 1.27 misses the pattern std
		return flags
	}
	for i, flag := range flags[:len(flags)-1] {
		if _, value, ok := strings.Cut(flag, "/...="); ok {
			flags[i] = "-gcflags=std=" + value
		}
	}
	return slices.Compact(flags)
}
