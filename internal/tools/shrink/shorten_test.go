package shrink

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
	"raftsim/sim"
)

// lateCanary returns a long noisy case whose servers lose their data near its end.
func lateCanary(t *testing.T) *scenarios.Case {
	c := caseOf(t, "canary", 3)
	c.Options.Run.Window, c.Overrides[0].Value.At = 12*time.Second, int64(11*time.Second)
	c.Options.Network.Late, c.Options.Network.LateMean = sim.Ratio{Num: 1, Den: 10}, 20*time.Millisecond
	return c
}

// A few candidates make a long run with a late violation short, with any number of workers.
func TestLateViolationComesEarly(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	const rule = "ES/term-went-back"
	s := begun(t, lateCanary(t), rule)
	run := func(c *scenarios.Case) *scenarios.Result {
		res, err := s.runners[0].Run(c, scenarios.RunOptions{Until: rule})
		if err != nil || s.find(res) < 0 {
			t.Fatalf("the case does not break %s: %v", rule, err)
		}
		return res
	}
	shrunk := func(workers int) *Result {
		res, err := Do(context.Background(), Config{Catalogue: s.config.Catalogue, Case: s.best, Signature: rule, Workers: workers, Runs: 25})
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	one := shrunk(1)
	s.signature = rule
	long, short := run(s.best), run(one.Case)
	if short.Steps > long.Steps/4 || one.Case.Options.Run.Window > 3*time.Second || one.After.parts() > one.Before.parts()/20 {
		t.Errorf("%d steps and %v, then %d steps and %v in %v", long.Steps, one.Before, short.Steps, one.After, one.Case.Options.Run.Window)
	}
	if want := long.Violations[s.find(long)].Identity(); one.Identity != want {
		t.Errorf("the finding is %s, want %s", one.Identity, want)
	}
	if diff := cmp.Diff(one, shrunk(3)); diff != "" {
		t.Errorf("with three workers (-one +three):\n%s", diff)
	}
}

// Faults that are close together keep their distance and their length. Long ones are cut.
func TestCloseGaps(t *testing.T) {
	faults := func(times ...int64) (all []sim.Disturbance) {
		for i := 0; i < len(times); i += 2 {
			all = append(all, sim.Disturbance{Value: sim.Value{At: times[i], For: times[i+1]}})
		}
		return all
	}
	c := &scenarios.Case{Overrides: faults(100, 5, 103, 0, 500, 300)}
	c.Options.Run.Window = 1000
	closeGaps(c, 10)
	if diff := cmp.Diff(faults(10, 5, 13, 0, 25, 10), c.Overrides); diff != "" || c.Options.Run.Window != 45 {
		t.Errorf("window %d, want 45; faults (-want +got):\n%s", c.Options.Run.Window, diff)
	}
}

// A pass ends with its budget, at the same candidate with any number of workers. The search goes on.
func TestBudgetOfAPass(t *testing.T) {
	for _, workers := range []int{1, 4} {
		passes := caseOf(t, "calm", 1)
		passes.Options.Run.Window = 100 * time.Millisecond
		s, err := newSearch(context.Background(), &Config{Catalogue: begun(t, passes, "").config.Catalogue, Case: passes, Workers: workers})
		if err != nil {
			t.Fatal(err)
		}
		s.steps = 100
		candidate := func(int) *scenarios.Case { return passes }
		s.first(1, candidate)
		s.within(2*s.spent+1, func() { s.first(100, candidate) })
		if s.runs != 1+3 || s.over() {
			t.Errorf("%d workers: %d runs, want 4; over: %v", workers, s.runs, s.over())
		}
	}
}
