package cli

import (
	"regexp"
	"runtime"

	"raftsim/scenarios"
	"raftsim/scenarios/shrink"
)

// writtenOn finds the architecture in the last line of campaign.Human.
var writtenOn = regexp.MustCompile(`(?m)^Written by .* linux/(\w+)\s*$`)

// otherArchitecture returns the architecture on which a file of real servers or Go tests was written, or "" if that is this one.
// Other runs are the same on each architecture.
func (a *app) otherArchitecture(file *scenarios.SeedFile) string {
	match := writtenOn.FindStringSubmatch(file.Human)
	if match == nil || match[1] == runtime.GOARCH || !shrink.Reseeds(a.cat, file.Case.Scenario) {
		return ""
	}
	return match[1]
}
