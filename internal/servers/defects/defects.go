// Package defects tells whether a finding looks like a listed defect of a Raft library. A match is only a hint: the
// application can cause the same symptom.
package defects

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/program"
)

// Finding is a violation with the facts of its run.
type Finding struct {
	checker.Violation
	Libraries []program.RaftLibrary
	Logged    []string // the first words of the servers' log lines before the violation
	Servers   int
	LostPower bool
	Modules   []string // of the programs that the violation is about
	Ran       []string // the functions that their libraries have reported before the violation
	// RanInOldRead has those that a leader ran during a wrong read, if it had a successor when the read began.
	RanInOldRead []string
}

// Hint returns a sentence about the first defect that fits, or "".
func (f *Finding) Hint() string {
	for _, l := range libraries {
		for _, used := range f.Libraries {
			if !slices.ContainsFunc(l.paths, func(path string) bool { return strings.HasSuffix(used.Path, path) }) {
				continue
			}
			for _, d := range l.defects {
				if d.canBeIn(used.Version) && d.fits(f) {
					return fmt.Sprintf("the cause may be your code, or the known defect %q of %s: see %s in raftsim's source",
						d.title, l.name, l.pages+d.page)
				}
			}
		}
	}
	return ""
}

type library struct {
	name    string
	paths   []string // of its package
	pages   string   // the beginning of each defect.page
	defects []defect
}

// defect is a listed defect with one of its symptoms. An empty field demands nothing.
// The run must show that its code ran: by the library's own words in text or logged, or by a call of a function.
type defect struct {
	title, page       string
	since, fixed      string // releases
	fixedOn           string // the day of a fix that no release has, as a pseudo-version writes it
	rules             []string
	text              string   // a part of the violation's mark or detail
	logged            []string // parts of Finding.Logged
	alone             bool     // the cluster has one server
	lostPower         bool
	module            string // a part of the path of the module whose words text has, if the library does not need that module
	ran, ranInOldRead string // see Finding
}

var dayOfCommit = regexp.MustCompile(`[-.](\d{8})\d{6}-[0-9a-f]{12}`)

// canBeIn takes "" for an unknown version, which only a defect without limits fits.
func (d *defect) canBeIn(version string) bool {
	if day := dayOfCommit.FindStringSubmatch(version); day != nil && d.fixedOn != "" && day[1] >= d.fixedOn {
		return false
	}
	r := build.ReleaseOf(version)
	return (d.since == "" || r != nil && !r.Before(build.ReleaseOf(d.since))) && (d.fixed == "" || r.Before(build.ReleaseOf(d.fixed)))
}

func (d *defect) fits(f *Finding) bool {
	hasSymptom := slices.Contains(d.rules, f.Signature()) && strings.Contains(strings.Join(append(names.Symptoms(f.Violation), f.Detail), "\n"), d.text)
	lacks := func(all []string, part string) bool {
		return part != "" && !slices.ContainsFunc(all, func(text string) bool { return strings.Contains(text, part) })
	}
	isMissing := func(part string) bool { return lacks(f.Logged, part) }
	switch {
	case d.alone && f.Servers != 1, d.lostPower && !f.LostPower:
		return false
	case lacks(f.Modules, d.module), lacks(f.Ran, d.ran), lacks(f.RanInOldRead, d.ranInOldRead):
		return false
	}
	return hasSymptom && !slices.ContainsFunc(d.logged, isMissing)
}
