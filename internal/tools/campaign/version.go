package campaign

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"raftsim/internal/run/origin"
	"raftsim/scenarios"
)

// The linker sets these in the programs of a release, which are built outside of a git checkout:
//
//	go build -ldflags "-X raftsim/internal/tools/campaign.releaseTag=v1.2.0 -X ...releaseCommit=HASH"
var releaseTag, releaseCommit string

func init() { origin.Release.Tag, origin.Release.Commit = releaseTag, releaseCommit }

// Build describes the build of this program.
type Build struct {
	Module string `json:"module"`           // version, with the revision if it is known
	Commit string `json:"commit,omitempty"` // the full hash, if it is known
	// Raftsim: version of raftsim, if the program belongs to another module.
	Raftsim  string `json:"raftsim,omitempty"`
	SeedFile int    `json:"seedfile"` // version of the seed files that it writes
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// ReadBuild returns the description of this program's build.
func ReadBuild() Build {
	b := Build{Module: "(devel)", SeedFile: scenarios.FileVersion, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	if releaseTag != "" {
		b.Module, b.Commit = releaseTag, releaseCommit
		return b
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		b.Module, b.Commit = versionOf(info)
		b.Raftsim = requiredVersion(info)
	}
	return b
}

// versionOf returns the version of the main module, and its commit if it is known.
func versionOf(info *debug.BuildInfo) (version, commit string) {
	changes := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			changes = "+changes"
		}
	}
	main := &info.Main
	if main.Replace != nil { // by a tool directive of another module
		main = main.Replace
	}
	if main.Version != "" && main.Version != "(devel)" {
		return main.Version, commit
	}
	if commit != "" {
		return "(devel) " + commit[:min(12, len(commit))] + changes, commit
	}
	return "(devel)", ""
}

// requiredVersion returns the version of raftsim in a program of another module, or "".
func requiredVersion(info *debug.BuildInfo) string {
	for _, m := range info.Deps {
		if m.Path != houseModule {
			continue
		}
		if m.Replace != nil {
			m = m.Replace
		}
		return cmp.Or(m.Version, "(devel)")
	}
	return ""
}

// fromSource reports whether the program was built in the source tree of raftsim: not by a release,
// and not from a module that another one requires.
func fromSource(info *debug.BuildInfo) bool {
	return info.Main.Path == houseModule && info.Main.Sum == "" && info.Main.Replace == nil && releaseTag == ""
}

// String returns b in one line.
func (b Build) String() string {
	text := "simrun " + b.Module
	if short := b.Commit[:min(12, len(b.Commit))]; !strings.Contains(b.Module, short) {
		text += " (commit " + short + ")"
	}
	if b.Raftsim != "" {
		text += ", raftsim " + b.Raftsim
	}
	return fmt.Sprintf("%s, seed files version %d, %s %s", text, b.SeedFile, b.Go, b.Platform)
}
