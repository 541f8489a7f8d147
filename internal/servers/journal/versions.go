package journal

import (
	"cmp"
	"debug/buildinfo"
	"slices"
	"strings"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/origin"
)

// Versions names a program, and what it is built from, for a bug report. from has no commit if that is unknown.
func Versions(b *native.Binary, source build.Source, from origin.Origin) []string {
	info, err := buildinfo.ReadFile(b.Path)
	version := cmp.Or(b.Version, "version unknown")
	if b.Binary != "" {
		return []string{b.Binary, version}
	} else if err != nil {
		return []string{version}
	}
	all := []string{info.Path}
	switch {
	case b.Version != "":
		all = append(all, b.Module+" "+b.Version)
	case from.Commit == "":
		all = append(all, "local source")
	case from.Changed:
		all = append(all, "commit "+from.Commit+" with changes")
	default:
		all = append(all, "commit "+from.Commit)
	}
	for _, library := range b.Raft {
		all = append(all, strings.TrimSpace(library.Path+" "+library.Version))
	}
	for _, tag := range source.Tags {
		all = append(all, "tag "+tag)
	}
	if source.Race {
		all = append(all, "-race")
	}
	return append(slices.Compact(all), info.GoVersion)
}
