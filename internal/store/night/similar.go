package night

// This file has the similar runs that give a new case its share.

import (
	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// measure gives a case of real servers or Go tests the form that survives edits and the share of its similar runs, unless it has
// that share. v is its finding in the run res. measure returns the run of the new form.
func (s *Shard) measure(c *liveCase, res *scenarios.Result, v checker.Violation) *scenarios.Result {
	cat := s.catalogueFor(c.Identity)
	if c.isUnconfirmed || c.isMeasured {
		return res
	}
	if c.similar.Runs > 0 || hangs(c.Identity) || !shrink.Reseeds(cat, c.made.Scenario) {
		return res
	}
	ctx, cancel := s.within(never)
	defer cancel()
	only := *res // Lasting and Counted look at the primary violation
	only.Violations = []checker.Violation{v}
	w, runs := campaign.Written{Case: c.made, Result: &only}, uint64(shrink.CountedRuns)
	if c.made.Base.Noisy && len(c.Search) == 0 {
		w, runs = w.Lasting(ctx, cat, s.config.Hang), campaign.FewSimilar
	}
	if !c.IsFurther() && ctx.Err() == nil {
		c.similar = w.Counted(ctx, cat, runs, s.config.Hang).Similar
	}
	if c.similar.Runs == 0 && ctx.Err() != nil { // a later campaign goes on with its search, and then counts them
		c.Shrunk = false
	}
	if c.made = w.Case; w.Result.Digest != res.Digest {
		return w.Result
	}
	same := *res
	same.Recorded = w.Result.Recorded
	return &same
}
