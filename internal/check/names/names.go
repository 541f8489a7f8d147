// Package names gives each finding its name, knows its names in earlier releases, and decides which stored name means it.
//
// A violation has a symptom, whose name is checker.Violation.Identity. If an experiment has found a missing sync or a race, that cause
// names the finding, so all its symptoms count together. Shrinking and similar runs follow the symptom.
//
// If a change renames findings that a release has printed, add a row for that release to [releases], raise [Version], and
// call [Rename] where the new name is made.
package names

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/sim"
)

// Version is that of the names which this program gives. Known entries and stores record it.
const Version = 4

// FirstInEntries is the first version that known entries record.
const FirstInEntries = 2

// Release is a commit that has given some findings other names than the next one.
type Release uint8

// These are all such releases, the oldest first.
const (
	Commit42a42530 Release = iota
	Commit7ad81bb7
	Commit57fe1b96
	CommitA7cda2a8
	Commit6242ed6b
	Commit6f751d4e
)

type release struct {
	commit  string
	version int // of its names
	// field returns the exported field for its names. It is nil if checker.Violation.Older has them.
	field func(*checker.Violation) *string
	// ignoresExact says that even an entry with exact = true has covered all findings that were split off later.
	ignoresExact bool
}

var releases = [...]release{
	Commit42a42530: {commit: "42a42530", field: func(v *checker.Violation) *string { return &v.Former }},
	Commit7ad81bb7: {commit: "7ad81bb7", field: func(v *checker.Violation) *string { return &v.Previous }},
	Commit57fe1b96: {commit: "57fe1b96", version: 1, field: func(v *checker.Violation) *string { return &v.Earlier }, ignoresExact: true},
	CommitA7cda2a8: {commit: "a7cda2a8", version: 1, ignoresExact: true},
	Commit6242ed6b: {commit: "6242ed6b", version: 2},
	Commit6f751d4e: {commit: "6f751d4e", version: 3},
}

// Of returns the name of the finding that a violation belongs to: that of its cause, or else that of its symptom.
func Of(v checker.Violation) string { return cmp.Or(OfTrials(v), v.Identity()) }

// OfTrials returns the name of the cause that further runs have found, or "".
func OfTrials(v checker.Violation) string { return cmp.Or(v.MissingSync.Identity, v.Race.Identity) }

// In returns the name that a release gave to a violation, or "" if the next release has the same.
func In(v checker.Violation, r Release) string {
	if field := releases[r].field; field != nil {
		return *field(&v)
	}
	_, rest, _ := strings.Cut(v.Older, releases[r].commit+"\t")
	name, _, _ := strings.Cut(rest, "\n")
	return name
}

// Set sets the result of In.
func Set(v *checker.Violation, r Release, name string) {
	if field := releases[r].field; field != nil {
		*field(v) = name
		return
	}
	line := func(name string) string { return releases[r].commit + "\t" + name + "\n" }
	v.Older = strings.Replace(v.Older, line(In(*v, r)), "", 1)
	if name != "" {
		v.Older += line(Listed(name))
	}
}

// Rename gives a violation a new mark. Its present identity is the one that a release has printed.
func Rename(v *checker.Violation, r Release, mark string) {
	Set(v, r, v.Identity())
	v.Mark = mark
}

// Inherit gives violations the names that a release gave to those of the same run. Each gets the name of the one about its
// operation. If that leaves an old name unused, a copy of the first violation keeps it, because a seed file may expect it.
func Inherit(now, old []checker.Violation, r Release) []checker.Violation {
	if len(now) == 0 || len(old) == 0 {
		return now
	}
	withNames := func(v, from checker.Violation) checker.Violation {
		for earlier := range r {
			Set(&v, earlier, In(from, earlier))
		}
		Set(&v, r, "")
		if v.Identity() != from.Identity() {
			Set(&v, r, from.Identity())
		}
		return v
	}
	for i, v := range now {
		if !slices.ContainsFunc(old, func(o checker.Violation) bool { return o.Identity() == v.Identity() }) {
			at := slices.IndexFunc(old, func(o checker.Violation) bool { return o.Against.Operations[0] == v.Against.Operations[0] })
			now[i] = withNames(v, old[max(at, 0)])
		}
	}
	for _, o := range old {
		if !slices.ContainsFunc(now, func(v checker.Violation) bool { return v.HasIdentity(o.Identity()) }) {
			now = append(now, withNames(now[0], o))
		}
	}
	return now
}

// Symptoms returns the identity of a violation, and then those that it had in earlier releases from one on.
func Symptoms(v checker.Violation, since Release) []string {
	all := []string{v.Identity()}
	for r := since; int(r) < len(releases); r++ {
		if name := In(v, r); name != "" {
			all = append(all, name)
		}
	}
	return all
}

// Has reports whether a name from a seed file or a store means a violation.
func Has(v checker.Violation, name string) bool {
	return v.HasIdentity(name) || checker.WithoutClock(sim.Printable(v.Identity())) == checker.WithoutClock(name)
}

// Breaks reports whether the rule in a seed file of any release means a violation. The panic of a spec, for example, was once
// a failure of its suite.
func Breaks(v checker.Violation, rule string) bool {
	return slices.ContainsFunc(append(Symptoms(v, Commit7ad81bb7), Of(v)), func(name string) bool {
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
	Former  string   // in version 0
	Formers []string // all of version 0, if it has had several
	Before  string   // in the last release of version 1
	Earlier []string // of version 1, sorted. They are not fixed while the finding shows.
}

// PastOf returns the earlier names of the finding that a violation belongs to.
func PastOf(v checker.Violation) (p Past) {
	first, second := In(v, Commit42a42530), In(v, Commit7ad81bb7)
	p.Former = cmp.Or(second, first)
	if first != "" && second != "" && v.Property != checker.Test {
		p.Formers = []string{first, second}
	}
	if before := cmp.Or(In(v, CommitA7cda2a8), In(v, Commit6f751d4e), v.Identity()); before != Of(v) {
		p.Before = sim.Printable(before)
	}
	for _, name := range Symptoms(v, Commit57fe1b96) {
		if name != Of(v) {
			p.Earlier = append(p.Earlier, sim.Printable(name))
		}
	}
	slices.Sort(p.Earlier)
	return p
}
