package campaign

import (
	"context"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/scenarios"
)

// judgedByUser is a protocol of real servers.
type judgedByUser interface {
	TryJudge(run func(*scenarios.Case, scenarios.RunOptions) (*scenarios.Result, error)) evidence.Counts
}

// TryJudge finds out whether the user's own judge of real servers objects to false answers. Add the result to
// Totals.Evidence, as Do does. For any other scenario, it makes no run and returns no counts.
func TryJudge(ctx context.Context, cat *scenarios.Catalogue, scenario string, hang time.Duration) evidence.Counts {
	s, err := cat.Lookup(scenario)
	if err != nil {
		return evidence.Counts{}
	}
	system, ok := s.Protocol.(judgedByUser)
	if !ok {
		return evidence.Counts{}
	}
	return system.TryJudge(func(c *scenarios.Case, o scenarios.RunOptions) (*scenarios.Result, error) {
		c.Scenario, o.Stop = scenario, untilDone{ctx}
		return Guarded(cat, c, o, hang)
	})
}

// untilDone is the sim.Stopper of a context.
type untilDone struct{ context.Context }

func (c untilDone) Stopped() bool { return c.Err() != nil }
