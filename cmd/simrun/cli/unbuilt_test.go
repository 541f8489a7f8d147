package cli

import (
	"errors"
	"testing"

	"raftsim/scenarios"
)

// unbuildable is like logging, but it cannot compile the programs of a case that would fail.
type unbuildable struct{ logging }

func (p unbuildable) Describe() scenarios.Description {
	d := p.logging.Describe()
	d.Prepare = func(c *scenarios.Case) (string, error) {
		if len(c.Overrides) > 0 {
			return "", errors.New("the second build has failed")
		}
		return "", nil
	}
	return d
}

func TestNoNightPassesWithoutTheBuildOfAStoredCase(t *testing.T) {
	cat := withLogs(t, 1, nil)
	says(t, cat, ExitViolation, "", "campaign logging --seeds 1 --store store --night n1")
	scenario := cat.Scenarios()[0]
	scenario.Protocol = unbuildable{scenario.Protocol.(logging)}
	cat, err := scenarios.NewCatalogue(scenario)
	if err != nil {
		t.Fatal(err)
	}
	for _, night := range []string{"n2", "n2", "n3"} {
		says(t, cat, ExitInconclusive, "has no build", "campaign logging --seeds 2-3 --store store --night "+night)
		says(t, cat, ExitInconclusive, "", "report store")
	}
}
