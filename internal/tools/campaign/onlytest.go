package campaign

// Long delays come after all Go tests, so the run with a violation of Raft's rules often has the whole suite twice. Such a
// violation needs only the cluster of its own test. So that test runs alone before anything repeats the whole run.

import (
	"context"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// WithOnlyItsTest looks for a case in which only one Go test runs, and shows an expected violation of Raft's rules. It makes
// about as many runs as the case has tests, but only the first one if ctx is done. known may be nil.
func WithOnlyItsTest(ctx context.Context, cat *scenarios.Catalogue, known *Known, c *scenarios.Case, e scenarios.Expect, hang time.Duration) (w Written, ok bool) {
	const leastRuns = 4                   // a file from the middle of a run lists no tests
	system, _ := cat.Describe(c.Scenario) // an unknown scenario runs no tests
	rule, isListed := checker.RuleOf(e.Signature)
	tests := len(strings.Fields(e.Tests))
	if !system.Traits.RunsTests || !isListed || rule.Property == checker.Bound || tests == 1 {
		return w, false
	}
	for _, alone := range shrink.Narrowed(system.Delays, c, checker.Violation{Test: e.Test}, max(tests, leastRuns)) {
		res, err := Record(cat, alone, hang)
		if err == nil {
			known.Accept(c.Scenario, res, time.Now())
		}
		if err == nil && has(res, e.Identity) {
			return Written{Case: alone, Result: namedAfter(res, e.Identity)}, true
		}
		if err != nil || ctx.Err() != nil {
			break
		}
	}
	return w, false
}

// keepOnlyItsTest gives a finding such a case, and confirms that one.
func (k *keeper) keepOnlyItsTest(kept *Kept, made *scenarios.Case) (ok bool) {
	c := k.config
	if c.Out == "" || k.interrupted() != nil {
		return false
	}
	v, _ := kept.Result.Primary()
	expect := scenarios.Expect{Signature: kept.Signature, Identity: kept.Identity, Test: v.Test, Tests: v.Tests}
	w, ok := WithOnlyItsTest(k.ctx, c.Catalogue, c.Known, made, expect, c.Hang)
	if !ok {
		return false
	}
	repeated := Kept{Result: w.Result}
	if k.ctx.Err() == nil {
		c.repeating(k.ctx, w.Result).repeatRun(k.ctx, &repeated, w.Case)
	}
	kept.Written, kept.isAlone, kept.Problem = c.lasting(k.ctx, w), true, repeated.Problem
	return true
}
