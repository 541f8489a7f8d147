package shrink

import (
	"context"
	"encoding/binary"
	"errors"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// counter is a state machine with two bugs: it loses every lost-th addition, and panics at a value.
type counter struct {
	value, additions uint64
	lost, panics     uint64
}

func (c *counter) Apply(_ uint64, _, dst []byte) []byte {
	if c.additions++; c.lost == 0 || c.additions%c.lost != 0 {
		c.value++
	}
	if c.value == c.panics {
		panic("counter: the value is too large")
	}
	return binary.BigEndian.AppendUint64(dst, c.value)
}

func (c *counter) Hash() uint64 { return c.value<<32 ^ c.additions }

func catalogue(t *testing.T, lost, panics uint64) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "counter", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "counter",
		Machine: func() statemachine.StateMachine { return &counter{lost: lost, panics: panics} },
		Choices: []workload.Choice{{
			Text: "add", Weight: 1, Write: true,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, '+'), "+" },
			Output:  func(b []byte) (any, error) { return binary.BigEndian.Uint64(b), nil },
		}},
		Model: checker.PorcupineModel("counter", porcupine.Model{
			Init: func() any { return uint64(0) },
			Step: func(state, _, output any) (bool, any) {
				value := state.(uint64) + 1
				return output == nil || output == value, value
			},
		}),
	}})
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

func shrunk(t *testing.T, cat *scenarios.Catalogue, seed uint64, signature string, workers int, runs uint64) *Result {
	t.Helper()
	c, err := cat.Case("counter", seed)
	if err != nil {
		t.Fatal(err)
	}
	c.Options.Run.Window = 2e9
	res, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Signature: signature, Workers: workers, Runs: runs})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// A bug that needs no fault, and only so many commands, shrinks to that: with one worker and with
// three, to the same case.
func TestShrinksToWhatTheBugNeeds(t *testing.T) {
	cat := catalogue(t, 4, 0)
	one := shrunk(t, cat, 3, "", 1, 0)
	if a := one.After; !one.Whole || a.Faults != 0 || a.Elections != 0 || a.Operations > 3 || a.Servers != 1 || one.Before.Faults < 20 {
		t.Errorf("before %+v, after %+v", one.Before, a)
	}
	three := shrunk(t, cat, 3, "", 3, 0)
	if diff := cmp.Diff(one, three); diff != "" {
		t.Errorf("with three workers (-one +three):\n%s", diff)
	}
	again, err := Do(context.Background(), Config{Catalogue: cat, Case: one.Case})
	if err != nil || again.After != one.After {
		t.Errorf("shrunk once more: %+v, %v; want %+v", again.After, err, one.After)
	}
}

// Of two bugs, the one that was asked for is kept, and the small case is free of the other one if
// it can be.
func TestStaysWithItsBug(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := catalogue(t, 4, 9)
	for _, signature := range []string{"LIN/not-linearizable", "CRASH/panic-counter-the-value-is-too-large"} {
		res := shrunk(t, cat, 3, signature, 2, uint64(testlevel.Size(100, 0)))
		run, err := scenarios.NewRunner(cat).Run(res.Case, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		found := false
		for _, v := range run.Violations {
			found = found || v.Signature() == signature
		}
		if !found {
			t.Errorf("%s was shrunk to a case that shows %v", signature, run.Violations)
		}
	}
}

// A search that is ended early returns a case that still shows the bug, and a run that passes has
// nothing to shrink.
func TestEnds(t *testing.T) {
	cat := catalogue(t, 4, 0)
	c, err := cat.Case("counter", 3)
	if err != nil {
		t.Fatal(err)
	}
	res, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Runs: 9})
	if err != nil || res.Whole || res.Runs > 9 {
		t.Fatalf("%+v, %v", res, err)
	}
	if run, err := scenarios.NewRunner(cat).Run(res.Case, scenarios.RunOptions{}); err != nil || run.Signature != res.Signature {
		t.Errorf("the best case so far shows %s, want %s (%v)", run.Signature, res.Signature, err)
	}
	if _, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Signature: "ES/two-leaders-in-term"}); !errors.Is(err, ErrPasses) {
		t.Errorf("a rule that the run does not break: %v", err)
	}
}

// Shrinking a small case again gives the same case.
func TestShrinkingTwiceChangesNothing(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("canary", 3)
	if err != nil {
		t.Fatal(err)
	}
	rules := []string{"ES/term-went-back", "LM/entry-differs"}
	for _, rule := range rules[:testlevel.Size(1, 2)] {
		once, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Signature: rule})
		if err != nil {
			t.Fatal(err)
		}
		twice, err := Do(context.Background(), Config{Catalogue: cat, Case: once.Case, Signature: rule})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(once.Case, twice.Case); diff != "" {
			t.Errorf("%s (-once +twice):\n%s", rule, diff)
		}
	}
}

// With deliveries as the measure, a short run takes the place of a long one, and messages that the
// bug does not need are lost. The result is the same with one worker and with two, and when it is
// shrunk again.
func TestFewestDeliveries(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("canary", 3)
	if err != nil {
		t.Fatal(err)
	}
	whole, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Until: "ES/two-votes-in-term"})
	if err != nil {
		t.Fatal(err)
	}
	runs := uint64(testlevel.Size(300, 0)) // the long form makes whole searches
	fewest := func(c *scenarios.Case, workers int) *Result {
		t.Helper()
		res, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Signature: "ES/two-votes-in-term", Fewest: Deliveries, Workers: workers, Runs: runs})
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	one := fewest(c, 1)
	if n := one.After.Deliveries; n == 0 || n > testlevel.Size(50, 4) || whole.Counts.Network.Delivered < 1000 {
		t.Errorf("%d deliveries of %d", n, whole.Counts.Network.Delivered)
	}
	if diff := cmp.Diff(one, fewest(c, 2)); diff != "" {
		t.Errorf("with two workers (-one +two):\n%s", diff)
	}
	if !testlevel.Long() {
		return
	}
	if diff := cmp.Diff(one.Case, fewest(one.Case, 2).Case); diff != "" {
		t.Errorf("shrunk again (-once +twice):\n%s", diff)
	}
}

// A search for the fewest deliveries that is ended early returns a case that still shows the bug.
func TestFewestDeliveriesEnds(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("canary", 3)
	if err != nil {
		t.Fatal(err)
	}
	for _, runs := range []uint64{1, 20, 100, 2000}[:testlevel.Size(2, 4)] {
		res, err := Do(context.Background(), Config{Catalogue: cat, Case: c, Signature: "ES/two-votes-in-term", Fewest: Deliveries, Runs: runs})
		if err != nil {
			t.Fatal(err)
		}
		run, err := scenarios.NewRunner(cat).Run(res.Case, scenarios.RunOptions{Until: res.Signature})
		if err != nil || len(run.Violations) == 0 || run.Violations[len(run.Violations)-1].Signature() != res.Signature {
			t.Errorf("after %d runs the case shows %v (%v)", runs, run.Violations, err)
		} else if n := res.After.Deliveries; n != 0 && n != int(run.Counts.Network.Delivered) {
			t.Errorf("after %d runs: %d deliveries, not %d", runs, run.Counts.Network.Delivered, n)
		}
	}
}

// A short run takes the place of one that needs many disturbances.
func TestDrawSmaller(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("canary", 3)
	if err != nil {
		t.Fatal(err)
	}
	s, err := newSearch(context.Background(), &Config{Catalogue: cat, Case: c, Signature: "ES/two-votes-in-term", Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.begin(); err != nil {
		t.Fatal(err)
	}
	before := s.size(s.best)
	s.drawSmaller()
	after := s.size(s.best)
	if before.Faults+before.Elections <= fewDisturbances || after.Faults+after.Elections > fewDisturbances/2 || !s.shows(0, s.best) {
		t.Errorf("before %+v, after %+v", before, after)
	}
}
