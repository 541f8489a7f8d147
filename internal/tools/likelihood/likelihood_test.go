package likelihood

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/scenarios"
)

// The canary loses acknowledged data because of one power loss. Without it, no rule is broken.
func TestPowerLossDecides(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("canary", 1)
	if err != nil {
		t.Fatal(err)
	}
	config := Config{Catalogue: cat, Case: c, Points: 4, Runs: 3, Workers: 1}
	r, err := Measure(context.Background(), config)
	if err != nil {
		t.Fatal(err)
	}
	last := r.Points[len(r.Points)-1]
	if r.Points[0].Violated != 0 || last.Violated != last.Runs || r.Decided == nil || !strings.Contains(strings.Join(r.Events, "\n"), "blackout") {
		t.Errorf("%+v", r)
	}
	config.Workers = 3
	again, err := Measure(context.Background(), config)
	if diff := cmp.Diff(r, again); err != nil || diff != "" {
		t.Errorf("with three workers: %v (-one +three):\n%s", err, diff)
	}
	if c, err = cat.Case("calm", 1); err != nil {
		t.Fatal(err)
	}
	if _, err := Measure(context.Background(), Config{Catalogue: cat, Case: c}); !errors.Is(err, ErrPasses) {
		t.Errorf("a run that passes: %v", err)
	}
}
