// Package names gives each finding its name, and decides which stored name means it.
//
// A violation has a symptom, whose name is checker.Violation.Identity. If an experiment has found a missing sync or a race, that cause
// names the finding, so all its symptoms count together. Shrinking and similar runs follow the symptom.
//
// If a change renames findings that a release has printed, add a row for that release to [releases], raise [Version], and
// call [Rename] where the new name is made. Package oldnames translates the names of the releases before the first row.
package names

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/panicstack"
	"raftsim/sim"
)

// Version is that of the names which this program gives. Known entries and stores record it.
const Version = 4

// FirstInEntries is the first version that known entries record.
const FirstInEntries = 2

// Release is a commit that has given some findings other names than the next one.
type Release uint8

// These are all such releases since 6f751d4e, the oldest first.
const (
	Commit6f751d4e Release = iota
	Commit2ea5a254
)

var releases = [...]struct {
	commit  string
	version int // of its names
}{
	Commit6f751d4e: {commit: "6f751d4e", version: 3},
	Commit2ea5a254: {commit: "2ea5a254"}, // no finding gets its old names any more, so entries need no version to tell them apart
}

// lastWithoutCauses is the last version of the names in which only symptoms named findings.
const lastWithoutCauses = 1

// Of returns the name of the finding that a violation belongs to: that of its cause, or else that of its symptom.
func Of(v checker.Violation) string { return cmp.Or(OfTrials(v), v.Identity()) }

// OfTrials returns the name of the cause that further runs have found, or "".
func OfTrials(v checker.Violation) string { return cmp.Or(v.MissingSync.Identity, v.Race.Identity) }

// In returns the name that a release gave to a violation, or "" if the next release has the same.
func In(v checker.Violation, r Release) string {
	_, rest, _ := strings.Cut(v.Older, releases[r].commit+"\t")
	name, _, _ := strings.Cut(rest, "\n")
	return name
}

// set sets the result of In.
func set(v *checker.Violation, r Release, name string) {
	line := func(name string) string { return releases[r].commit + "\t" + name + "\n" }
	v.Older = strings.Replace(v.Older, line(In(*v, r)), "", 1)
	if name != "" {
		v.Older += line(Listed(name))
	}
}

// Rename gives a violation a new mark. Its present identity is the one that a release has printed.
func Rename(v *checker.Violation, r Release, mark string) {
	set(v, r, v.Identity())
	v.Mark = mark
}

// AddOlder lets the names that commit 2ea5a254 gave mean a violation too. That release could take the first line of a stack
// with labels for a message, which gave olderMark. It also kept both wordings of the errors of encoding/json/v2 apart.
func AddOlder(v *checker.Violation, olderMark string) {
	mark := v.Mark
	if olderMark == mark {
		olderMark = panicstack.OtherWording(mark)
	}
	if olderMark != mark {
		v.Mark = olderMark
		Rename(v, Commit2ea5a254, mark)
	}
}

// means reports whether a stored name is one of today, in either wording of encoding/json/v2.
func means(stored, today string) bool {
	return stored == today || panicstack.IsOtherWording(stored, today)
}

// Symptoms returns the identity of a violation, its bare one, and those that releases gave it.
func Symptoms(v checker.Violation) []string {
	all := []string{v.Identity(), v.Bare}
	for r := range releases {
		all = append(all, In(v, Release(r)))
	}
	return without(all, []string{""})
}

// Has reports whether a name from a seed file or a store means a violation.
func Has(v checker.Violation, name string) bool {
	return v.HasIdentity(name) || means(checker.WithoutClock(name), checker.WithoutClock(sim.Printable(v.Identity())))
}

// Breaks reports whether the rule in a seed file means a violation.
func Breaks(v checker.Violation, rule string) bool {
	return slices.ContainsFunc(append(Symptoms(v), Of(v)), func(name string) bool {
		return checker.SameSignature(rule, sim.Printable(ruleOf(name)))
	})
}

func ruleOf(name string) string {
	rule, _ := checker.SplitIdentity(name)
	return rule
}

// Listed returns a name as a known entry has it: as reports print it, and with single spaces.
func Listed(name string) string { return strings.Join(strings.Fields(sim.Printable(name)), " ") }

// Past has the names under which a store may have a finding. See store.Tally.
type Past struct {
	Before  string   // in the version that VersionBefore returns
	Earlier []string // its symptoms, sorted. They are not fixed while the finding shows.
}

// PastOf returns the earlier names of the finding that a violation belongs to.
func PastOf(v checker.Violation) (p Past) {
	before := cmp.Or(In(v, Commit6f751d4e), v.Identity())
	if IsOfLocks(v.Identity()) {
		before = cmp.Or(v.Bare, before)
	}
	if before != Of(v) {
		p.Before = sim.Printable(before)
	}
	for _, name := range Symptoms(v) {
		if name != Of(v) {
			p.Earlier = append(p.Earlier, sim.Printable(name))
		}
	}
	slices.Sort(p.Earlier)
	return p
}
