package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
)

// The record of a user's application shows the first answer that its model refuses, and what decides it.
func TestOwnModelNamesTheWrongAnswer(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat, err := scenarios.NewCatalogue(counterScenario(true))
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("counter", 1)
	if err != nil {
		t.Fatal(err)
	}
	rec, res, err := scenarios.NewRunner(cat).Record(c, nil, nil)
	if err != nil || res.Signature != "LIN/not-linearizable" {
		t.Fatalf("%v, %v", res, err)
	}
	f := &rec.Findings[0]
	shows, named := rec.Event(f.Shows), f.Against.Operations
	wrong := fmt.Sprintf("in the order of the log: %s#%d ", shows.Proc, shows.Int("number"))
	if shows.Kind != kind.Completed || !strings.Contains(f.Detail, wrong) || named[1].Client == 0 || named[3].Client != 0 {
		t.Errorf("%v shows in %+v, and names %v", f.Violation, shows, named)
	}
}
