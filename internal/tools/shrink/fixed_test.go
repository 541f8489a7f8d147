package shrink

import (
	"testing"

	"raftsim/scenarios"
	"raftsim/sim"
)

func TestRuleForAFix(t *testing.T) {
	of := func(failed, runs int) scenarios.Share { return scenarios.Share{Failed: failed, Runs: runs} }
	for _, c := range []struct {
		Comparison
		needed int
		want   Answer
	}{
		{Comparison{Before: of(7, 20), Now: of(0, 60)}, 16, Fixed},
		{Comparison{Before: of(7, 20), Now: of(1, 60)}, 16, StillThere},
		{Comparison{Before: of(7, 20), Now: of(0, 60), Idle: make([]sim.Disturbance, 1)}, 16, CannotTell},
		{Comparison{Before: of(7, 20), Now: of(0, 60), Other: new(Result)}, 16, CannotTell},
		{Comparison{Before: of(7, 20), Now: of(0, 60), OtherStart: true}, 16, CannotTell},
		{Comparison{Before: of(7, 20), Now: of(0, 60), Weaker: []string{"reads"}}, 16, CannotTell},
		{Comparison{Before: of(7, 20), Now: of(0, 60), Unclear: 1, Undecided: 1}, 16, CannotTell},
		{Comparison{Before: of(7, 20), Now: of(0, 99), Unclear: 1, Undecided: 1}, 16, Fixed},
		{Comparison{Before: of(3, 3), Now: of(0, 6), Unclear: 90}, 7, CannotTell}, // there are 84 ways to choose 3 of 9 runs
		{Comparison{Before: of(3, 3), Now: of(0, 7)}, 7, Fixed},                   // and 120 for 3 of 10
		{Comparison{Before: of(2, 20), Now: of(0, 100)}, 176, CannotTell},
		{Comparison{Before: of(0, 20), Now: of(0, 5000)}, 0, CannotTell},
		{Comparison{Now: of(0, 5000)}, 0, CannotTell},
		{Comparison{Now: of(1, 9)}, 0, StillThere},
	} {
		if c.Answer() != c.want || c.Needed() != c.needed {
			t.Errorf("%v: answer %d with %d needed runs, want %d with %d", &c.Comparison, c.Answer(), c.Needed(), c.want, c.needed)
		}
	}
	if c := (Comparison{Before: of(enoughFailed, CountedRuns)}); c.Needed() > checkedRuns {
		t.Errorf("a count that stops early needs %d runs", c.Needed())
	}
}
