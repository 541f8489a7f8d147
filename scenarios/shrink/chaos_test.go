package shrink

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/internal/sweep"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The bug needs no fault, but only one in four of the runs that differ from the first one shows it.
func TestChaoticCaseShrinks(t *testing.T) {
	sweep.Costly(t, "makes many runs")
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
		s, err := newSearch(t.Context(), &Config{Catalogue: cat, Case: c, Workers: workers, Runs: 60, Known: hide})
		if err == nil {
			err = s.begin()
		}
		if err != nil {
			t.Fatal(err)
		}
		s.fewestInChaos()
		results = append(results, s.result(true))
	}
	if r := results[0]; r.Before.Faults < 20 || r.After.Faults > fewFaults {
		t.Errorf("before %v, after %v", r.Before, r.After)
	}
	if diff := cmp.Diff(results[0], results[1]); diff != "" {
		t.Errorf("with three workers (-one +three):\n%s", diff)
	}
}

// Without a fault and the operation that it has held up, the next operation begins when it did before.
func TestLaterOperationsKeepTheirTimes(t *testing.T) {
	cat := catalogue(t, 4, 0)
	v, err := cat.Vocabulary("counter")
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("counter", 3)
	if err != nil {
		t.Fatal(err)
	}
	c.Options.Run.Window = 2e9
	s, err := newSearch(t.Context(), &Config{Catalogue: cat, Case: c, Workers: 1})
	if err == nil {
		err = s.begin()
	}
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.DeleteFunc(slices.Clone(s.best.Overrides), func(d sim.Disturbance) bool { return v.Class(d) != sim.ClassOperation })[:3]
	h := history{vocabulary: v, clients: [][]operation{{{lines[0], 0, 10}, {lines[1], 12, 20}, {lines[2], 500, 510}}}}
	if all := h.between(0, 505, 0); len(all) != 2 {
		t.Errorf("%d operations are before 505, want 2", len(all))
	}
	slow := h.between(11, 505, 100)
	kept := h.without(slow, &scenarios.Case{Overrides: lines}).Overrides
	if len(slow) != 1 || len(kept) != 2 || kept[1].Key != lines[2].Key || kept[1].Value.For != 510-12 {
		t.Errorf("without %v, the operations are %v", slow, kept)
	}
}
