package names

// This file names the failures that need a stopped or wrong clock.

import (
	"cmp"

	"raftsim/checker"
)

// RenameByClock says in the name of a violation that it goes away with true clocks.
func RenameByClock(v *checker.Violation) {
	mark := checker.ClockMark
	if v.Mark != "" {
		mark = v.Mark + ", " + mark
	}
	set(v, Commit6f751d4e, cmp.Or(In(*v, Commit6f751d4e), v.Identity()))
	v.Mark = mark
}

// NeedsClock reports whether a name is from RenameByClock.
func NeedsClock(name string) bool { return checker.WithoutClock(name) != name }

// BeforeClock returns the name that a finding has had before RenameByClock, and the last version of the names that gave it.
func BeforeClock(name string) (former string, version int) {
	return checker.WithoutClock(name), releases[Commit6f751d4e].version
}

// withoutClock undoes RenameByClock.
func withoutClock(v checker.Violation) checker.Violation {
	_, v.Mark = checker.SplitIdentity(checker.WithoutClock(v.Identity()))
	if In(v, Commit6f751d4e) == Listed(v.Identity()) {
		set(&v, Commit6f751d4e, "")
	}
	return v
}
