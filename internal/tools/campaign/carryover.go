package campaign

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// HasOldRuntime reports whether a case of real servers or Go tests has runtime 1, so that [CarryOver] can take it.
func HasOldRuntime(cat *scenarios.Catalogue, c *scenarios.Case) bool {
	system, _ := cat.Describe(c.Scenario) // an unknown scenario has no runtimes
	return system.CarryOver != nil && c.Options.Run.Runtime < 2
}

// CarryOver looks for a case of runtime 2 with the finding of a case of runtime 1. c comes from [SearchOf]. The new runtime
// has other random numbers, so CarryOver tries the same lines, and then at most c.Runs similar runs. It returns the first case
// with the finding in its lasting form, with the share of its similar runs. The error is shrink.ErrPasses if no run has the finding.
func CarryOver(ctx context.Context, c shrink.Config, hang time.Duration) (Written, error) {
	cat, from := c.Catalogue, c.Case
	if !HasOldRuntime(cat, from) {
		return Written{}, errors.New("only a case of real servers or Go tests with runtime 1 can be carried over")
	}
	system, _ := cat.Describe(from.Scenario)
	// A noisy base draws other faults in the new runtime, and only the places that a run reaches get new keys. So such cases
	// first need a run of the old runtime with the finding.
	if from.Base.Noisy || system.Delays != nil {
		if old, err := withFinding(ctx, c, hang); err == nil {
			c.Case = old.Lasting(ctx, cat, hang).Case
		}
	}
	var err error
	if c.Case, err = protect(func() (*scenarios.Case, error) { return system.CarryOver(scenarios.NewRunner(cat), c.Case) }); err != nil {
		return Written{}, err
	}
	w, err := withFinding(ctx, c, hang)
	if err == nil && system.Delays != nil && !from.Base.Noisy && len(w.Case.Overrides) > len(from.Overrides) { // similar runs add delays
		c.Case = w.Case
		if small, err := protect(func() (*shrink.Result, error) { return shrink.Do(ctx, c) }); err == nil {
			c.Case = small.Case
		}
		w, err = withFinding(ctx, c, hang)
	}
	if err != nil {
		return Written{}, err
	}
	return w.Lasting(ctx, cat, hang).Counted(ctx, cat, shrink.CountedRuns, hang), ctx.Err()
}

// withFinding returns the recorded run of the case of a search if that has the finding, or else the first such similar run.
func withFinding(ctx context.Context, c shrink.Config, hang time.Duration) (Written, error) {
	res, err := Record(c.Catalogue, c.Case, hang)
	switch {
	case err != nil:
		return Written{}, err
	case broke(res, c.Signature) && has(res, sim.Printable(c.Identity)) && (c.Accepts == nil || c.Accepts(c.Case)):
		return Written{Case: c.Case, Result: namedAfter(res, cmp.Or(c.Identity, c.Signature))}, nil
	case c.Runs == 0:
		return Written{}, shrink.ErrPasses
	}
	found, err := protect(func() (*shrink.Result, error) { return shrink.Nearby(ctx, c) })
	if err != nil {
		return Written{}, err
	}
	c.Case, c.Identity, c.Runs = found.Case, found.Identity, 0
	w, err := withFinding(ctx, c, hang)
	if errors.Is(err, shrink.ErrPasses) {
		err = ErrNotReplayed
	}
	return w, err
}

// goneFunctions returns Replayed.Gone.
func goneFunctions(cat *scenarios.Catalogue, c *scenarios.Case, hits []uint32, took effects) (names []string) {
	system, _ := cat.Describe(c.Scenario) // it has made a run
	asked := map[string]bool{"": true}    // by the name of a place; each question reads the programs
	for i, d := range c.Overrides {
		hasEffect, isKnown := took[d.Key]
		isIdle := hits[i] == 0 || isKnown && !hasEffect
		if isIdle && system.Lacks != nil && !asked[d.Value.Text] {
			asked[d.Value.Text] = true
			if name := system.Lacks(d); name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
