// Package fixedseed fixes the draws of pgregory.net/rapid, so that no test fails by chance. It is for tests only.
//
// Each package whose tests use rapid imports it, if only for its side effect: rapid.Check then makes the same draws in every
// process. The long form of the tests makes new draws, and rapid prints their seed with a failure. The flag -rapid.seed and the
// variable RAPID_SEED come first in both forms; -rapid.seed=0 asks for new draws.
//
// A test that counts how often something happened needs the same draws in the long form too. It counts under [Check], and explores
// with rapid.Check as well.
package fixedseed

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/testlevel"
)

// steps is the average number of actions of a T.Repeat: what rapid does when it is not told otherwise.
const steps = 30

// usualChecks is the default of -rapid.checks.
const usualChecks = 100

// usualSeed is the default of -rapid.seed in the short form. It is far from the seed of Check, so the two share no case.
const usualSeed = 1 << 30

func init() {
	if !testlevel.Long() && os.Getenv("RAPID_SEED") == "" {
		set("rapid.seed", usualSeed) // package testing parses the command line later
	}
}

// Check is rapid.Check over this many cases that are always the same ones. A failure is made smaller and reported as by
// rapid.Check, and the seed it names finds it again under a rapid.Check of the same property.
func Check(t rapid.TB, cases int, property func(*rapid.T)) {
	t.Helper()
	Draws(cases, func() {
		t.Helper()
		rapid.Check(t, property)
	})
}

// Explore is rapid.Check. In the short form of a test it makes only this many cases, unless -rapid.checks asks for another number
// than the usual one. No other test that uses rapid may run at the same time.
func Explore(t rapid.TB, short int, property func(*rapid.T)) {
	t.Helper()
	if !testlevel.Long() && flag.Lookup("rapid.checks").Value.String() == strconv.Itoa(usualChecks) {
		defer set("rapid.checks", short)()
	}
	rapid.Check(t, property)
}

// Draws calls f, in which every rapid.Check makes this many cases from one seed, whatever the command line and the environment
// ask for. The settings of rapid belong to the whole process: no other test may run at the same time.
func Draws(cases int, f func()) {
	checks, length := cases, steps
	if testing.Short() { // rapid will divide them
		checks, length = 5*checks, 2*length
	}
	defer set("rapid.seed", 1)()
	defer set("rapid.checks", checks)()
	defer set("rapid.steps", length)()
	f()
}

// set changes a setting of rapid and returns what puts it back.
func set(name string, value int) (restore func()) {
	setting := flag.Lookup(name)
	if setting == nil {
		panic(fmt.Sprintf("fixed: rapid has no setting %s", name))
	}
	before := setting.Value.String()
	put := func(value string) {
		if err := setting.Value.Set(value); err != nil {
			panic(fmt.Sprintf("fixed: %s: %v", name, err))
		}
	}
	put(strconv.Itoa(value))
	return func() { put(before) }
}
