package target

import (
	"regexp"
	"runtime"

	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// writtenOn finds the architecture in the last line of the part for people, for files without Expect.Architecture.
var writtenOn = regexp.MustCompile(`(?m)^Written by .* linux/(\w+)\s*$`)

// OtherArchitecture returns the architecture on which a file of real servers or Go tests was written, or "" if that is this one.
// Other runs are the same on each architecture.
func (t *Target) OtherArchitecture(file *scenarios.SeedFile) string {
	written := architectureOf(file)
	if written == runtime.GOARCH || !shrink.Reseeds(t.cat, file.Case.Scenario) {
		return ""
	}
	return written
}

func architectureOf(file *scenarios.SeedFile) string {
	if match := writtenOn.FindStringSubmatch(file.Human); match != nil && file.Expect.Architecture == "" {
		return match[1]
	}
	return file.Expect.Architecture
}
