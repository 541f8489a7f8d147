package shrink

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The bug needs no fault, but only one in four of the runs that differ from the first one shows it.
func TestChaoticCaseShrinks(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := catalogue(t, 4, 0)
	c, err := cat.Case("counter", 3)
	if err != nil {
		t.Fatal(err)
	}
	c.Options.Run.Window = 2e9
	first, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	sent := first.Counts.Network.Sent
	hide := func(res *scenarios.Result) {
		if n := res.Counts.Network.Sent; n != sent && (n*0x9e3779b97f4a7c15)>>62 != 0 {
			res.Accept(func(checker.Violation) bool { return true })
		}
	}
	var results []*Result
	for _, workers := range []int{1, 3} {
		s := searchAsChaotic(t, &Config{Catalogue: cat, Case: c, Workers: workers, Runs: 60, Known: hide})
		results = append(results, s.result(true))
	}
	if r := results[0]; r.Before.Faults < 20 || r.After.Faults > readableFaults {
		t.Errorf("before %v, after %v", r.Before, r.After)
	}
	if diff := cmp.Diff(results[0], results[1]); diff != "" {
		t.Errorf("with three workers (-one +three):\n%s", diff)
	}
}

func searchAsChaotic(t *testing.T, c *Config) *search {
	s, err := newSearch(t.Context(), c)
	if err == nil {
		s.method = methodFor(&scenarios.Description{Chaotic: true})
		err = s.begin()
	}
	if err != nil {
		t.Fatal(err)
	}
	s.passes(s)
	return s
}

// A search that accepts no smaller case keeps all faults. With another seed it tries other cases.
func TestSeedVariesTheTries(t *testing.T) {
	cat := catalogue(t, 4, 0)
	c, err := cat.Case("counter", 3)
	if err != nil {
		t.Fatal(err)
	}
	c.Options.Run.Window = 2e9
	tries := func(seed uint64) [][]sim.Key {
		asked := 0
		onlyFirst := func(*scenarios.Case) bool {
			asked++
			return asked == 1
		}
		s := searchAsChaotic(t, &Config{Catalogue: cat, Case: c, Workers: 1, Runs: 12, Seed: seed, Accepts: onlyFirst})
		if r := s.result(true); asked < 2 || r.After != r.Before {
			t.Errorf("after %d questions, the case has %v, and had %v", asked, r.After, r.Before)
		}
		return s.failed
	}
	first := tries(1)
	if !slices.EqualFunc(first, tries(1), slices.Equal) || slices.EqualFunc(first, tries(2), slices.Equal) {
		t.Error("the tries must depend on the seed, and on nothing else")
	}
}

// After some tries that have failed, the next piece leaves what they all had in common.
func TestFailedTriesProtectALine(t *testing.T) {
	var lines []line
	var keys []sim.Key
	for i := range 16 {
		keys = append(keys, sim.MakeKey(1, sim.Subject{Ordinal: uint32(i)}))
		lines = append(lines, line{key: keys[i], class: sim.ClassFault, at: sim.Time(i), groups: []string{"kill"}})
	}
	lines = weigh(lines)
	if first := bestPiece(lines, nil, leastChance, 0); len(first) < 4 || !slices.Contains(first, keys[1]) {
		t.Fatalf("the first piece is %v", first)
	}
	failed := [][]sim.Key{keys[:2], keys[1:3], {keys[1], keys[5]}}
	if next := bestPiece(lines, failed, leastChance, 0); len(next) == 0 || slices.Contains(next, keys[1]) {
		t.Errorf("the next piece is %v", next)
	}
}

// A finding of the first run may come before the wanted one. Another finding of the same rule may not.
func TestOtherNamesOfABug(t *testing.T) {
	named := func(mark string) checker.Violation {
		return checker.Violation{Property: checker.Linearizability, Rule: "own-judge", Mark: mark}
	}
	s := search{names: []string{named("revision-rises").Identity(), named("read-is-current").Identity()}}
	if s.foreign(named("read-is-current")) || !s.foreign(named("lease-lasts")) {
		t.Error("the names are confused")
	}
}
