// Package casegen draws cases from the choices of another tool: from a property of
// pgregory.net/rapid, or from the bytes of go test -fuzz. So rapid can shrink whole runs, and Go's
// fuzzer keeps a corpus of them.
//
//	func TestBank(t *testing.T) {
//		rapid.Check(t, func(t *rapid.T) { casegen.Run(t, catalogue, casegen.Rapid(t, catalogue, "bank")) })
//	}
//
//	func FuzzBank(f *testing.F) { casegen.Fuzz(f, catalogue, "bank") }
//
// A case is drawn in two steps. The first choice is a seed of the scenario. Its run says which
// options, faults and operations belong together. Every further choice keeps some of them or leaves
// them out. A choice of 0 is always the calmest one: what shrinks choices removes faults, operations
// and unusual options.
//
// A part of a run finds fewer bugs than the whole run. So nearly all cases of Rapid are whole runs
// until rapid shrinks one, and Fuzz makes a whole run for each input.
package casegen

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
	"raftsim/sim"
)

// unusual returns the options of a whole run that a part of it may do without.
func unusual(whole *scenarios.Case) []scenarios.Difference {
	return slices.DeleteFunc(whole.Options.Differences(), func(d scenarios.Difference) bool {
		return named(d.Key) || seedflags.IsImplied(d.Key)
	})
}

// part returns a case with some lines and some unusual options of a whole run. The other options get
// their defaults, unless the case is invalid then.
func part(cat *scenarios.Catalogue, whole *scenarios.Case, lines []sim.Disturbance, options []scenarios.Difference) *scenarios.Case {
	c := *whole
	c.Overrides = lines
	for _, d := range unusual(whole) {
		if slices.Contains(options, d) {
			continue
		}
		calmer := c
		if calmer.Options.Reset(d.Key) && cat.Check(&calmer) == nil {
			c.Options = calmer.Options
		}
	}
	return &c
}

// named reports whether overrides can name something that the case has because of an option: a
// server, a client, a front or a key.
func named(option string) bool {
	return strings.HasPrefix(option, "routing.") || strings.HasPrefix(option, "workload.") ||
		slices.Contains([]string{"cluster.nodes", "cluster.spares", "cluster.memberships"}, option)
}

// runs are the last recorded runs: shrinking and fuzzing draw from few seeds again and again.
var runs struct {
	sync.Mutex
	of map[run]*wholeCase
}

// wholeCase is the case of a seed with everything that happened in its run written down.
type wholeCase struct {
	explicit *scenarios.Case
	passed   *scenarios.Result // of that run, until a test takes it; nil if it did not pass
}

type run struct {
	cat      *scenarios.Catalogue
	scenario string
	seed     uint64
}

const runsKept = 64

// recorded returns the case of a seed with everything that happened in its run written down.
func recorded(cat *scenarios.Catalogue, scenario string, seed uint64) (*scenarios.Case, error) {
	runs.Lock()
	defer runs.Unlock()
	of := run{cat, scenario, seed}
	if c := runs.of[of]; c != nil {
		return c.explicit, nil
	}
	c, err := cat.Case(scenario, seed)
	if err != nil {
		return nil, err
	}
	res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Record: true, RecordCalm: true})
	if err != nil {
		return nil, fmt.Errorf("%s, seed %d: %w", scenario, seed, err)
	}
	if len(runs.of) >= runsKept || runs.of == nil {
		runs.of = make(map[run]*wholeCase)
	}
	whole := &wholeCase{explicit: cat.ExplicitOperations(c, res.Recorded)}
	if res.Verdict == scenarios.Pass {
		whole.passed = res
	}
	runs.of[of] = whole
	return whole.explicit, nil
}

// takePass returns the result of the run from which a case was drawn, if the case is that whole run and has passed. Otherwise
// it returns nil. Each run counts for one test only.
func takePass(cat *scenarios.Catalogue, c *scenarios.Case) *scenarios.Result {
	runs.Lock()
	defer runs.Unlock()
	whole := runs.of[run{cat, c.Scenario, c.Seed}]
	if whole == nil || whole.passed == nil || !reflect.DeepEqual(whole.explicit, c) {
		return nil
	}
	res := whole.passed
	whole.passed = nil
	return res
}
