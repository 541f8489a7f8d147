package campaign

import (
	"context"
	"errors"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/tools/application"
	"raftsim/scenarios"
	"raftsim/sim"
)

// judgedByUser is a protocol of real servers.
type judgedByUser interface {
	TryJudge(run func(*scenarios.Case, scenarios.RunOptions) (*scenarios.Result, error)) evidence.Counts
}

// tryJudges adds the trials to the totals of a campaign. All scenarios of real servers have the same judge.
func (c *Config) tryJudges(ctx context.Context, totals []Totals) {
	cat := c.catalogueFor(ForChecks)
	for i, scenario := range c.Scenarios {
		if counts := &totals[i].Evidence; i == 0 && len(counts.Falsified) == 0 || application.Of(cat, scenario) != nil {
			counts.Add(new(TryJudge(ctx, cat, scenario, c.Hang)))
		}
	}
}

// TryJudge finds out whether the user's own judge of real servers, or the model of a workload.Custom, objects to false answers.
// Add the result to Totals.Evidence, as Do does. For any other scenario, it makes no run and returns no counts.
func TryJudge(ctx context.Context, cat *scenarios.Catalogue, scenario string, hang time.Duration) evidence.Counts {
	if problem := TryModel(cat, scenario, hang); problem != "" {
		return evidence.OfFaultyModel(problem)
	}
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

// TryModel returns the reason why a pass with the model of a workload.Custom would prove too little. Otherwise it returns "".
func TryModel(cat *scenarios.Catalogue, scenario string, hang time.Duration) string {
	app := application.Of(cat, scenario)
	if app == nil {
		return ""
	}
	var problem string
	if err := GuardedCall(hang, func() { problem = app.TryModel() }); err != nil {
		return sim.Printable("the trial of the model has no result: " + err.Error())
	}
	return sim.Printable(problem)
}

// GuardedCall calls user code outside a run. It returns an error if that code panics or takes longer than hang (0: no limit).
func GuardedCall(hang time.Duration, call func()) error {
	_, err := guarded(new(scenarios.Case), scenarios.Traits{}, hang, nil, func(sim.Stopper) (*scenarios.Result, error) {
		call()
		return nil, nil
	})
	if failed, ok := errors.AsType[*RunError](err); ok {
		return failed.Err
	}
	return err
}

// untilDone is the sim.Stopper of a context.
type untilDone struct{ context.Context }

func (c untilDone) Stopped() bool { return c.Err() != nil }
