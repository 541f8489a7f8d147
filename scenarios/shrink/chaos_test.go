package shrink

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/scenarios"
)

// The bug needs no fault, but only one in four of the runs that differ from the first one shows it.
func TestChaoticCaseShrinks(t *testing.T) {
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
