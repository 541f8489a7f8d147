package night

// This file has the runs that are similar to a stored case: those that look for its finding, and those that give it its share.

import (
	"cmp"
	"context"
	"math"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// searchFor returns the configuration of a search for the finding of a replay.
func (s *Shard) searchFor(r *Replayed) shrink.Config {
	identity := r.Identity
	if names.IsOfTrials(identity) { // similar runs follow the symptom
		identity = r.symptom
	}
	signature, _ := checker.SplitIdentity(identity)
	whole := *r.made
	if system, _ := s.config.Catalogue.Describe(r.Scenario); system.EndsEarly {
		whole.Options.Run.EarlyEnd = false // another violation could end a similar run
	}
	return shrink.Config{Catalogue: s.config.Catalogue, Case: &whole, Signature: signature, Identity: identity, Runs: s.Similar, Workers: s.config.Workers}
}

// findMoved looks for the finding in similar runs. If one shows it or a new violation, that run becomes the run of r. For real servers and Go
// tests, it also lets the similar runs decide the outcome of replayed.
func (s *Shard) findMoved(r *Replayed, file *scenarios.SeedFile, replayed *campaign.Replayed) bool {
	var found *shrink.Result
	if shrink.Reseeds(s.config.Catalogue, r.Scenario) {
		found = s.recheck(r, file, replayed)
	} else if len(file.Case.Overrides) > 0 && !r.Stored.IsFurther() {
		var err error
		found, err = campaign.SearchNearby(s.ctx, s.searchFor(r), s.config.Hang)
		s.omit(PartSimilar, r.Identity, err)
	}
	if found == nil {
		return false
	}
	res, err := campaign.Guarded(s.config.Catalogue, found.Case, scenarios.RunOptions{}, s.config.Hang)
	if err != nil {
		s.omit(PartSimilar, r.Identity, err)
		return false
	}
	s.rename(r, file, res)
	_, shows := violationOf(res, r.Identity)
	if _, fails := violationOf(res, found.Identity); shows || fails {
		r.made, r.result = found.Case, res
	}
	return shows
}

// manySimilar is the number of similar runs above which a case gets at most a quarter of the night's time.
const manySimilar = 2000

// recheck applies the rule of shrink.Recheck, and returns the similar run that decides the outcome, or nil.
func (s *Shard) recheck(r *Replayed, file *scenarios.SeedFile, replayed *campaign.Replayed) *shrink.Result {
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	hang := cmp.Or(s.config.Hang, math.MaxInt64)
	watch := time.AfterFunc(hang, cancel)
	defer watch.Stop()
	search := s.searchFor(r)
	search.Known = func(res *scenarios.Result) {
		watch.Reset(hang)
		s.config.Known.Accept(r.Scenario, res, s.today())
	}
	search.Runs = shrink.RunsFor(file.Expect.Similar)
	if r.Stored.IsFurther() || s.Similar == 0 {
		search.Runs = 0
	}
	if search.Runs > manySimilar && s.plan.Time > 0 {
		defer time.AfterFunc(s.plan.Time/4, cancel).Stop()
	}
	err := replayed.Recheck(ctx, file, search)
	s.omit(PartSimilar, r.Identity, err)
	if err != nil || replayed.Similar == nil { // after an error, the case cannot tell
		return nil
	}
	before, now := replayed.Similar.Before, replayed.Similar.Now
	r.Similar.Before = store.Share{Failed: before.Failed, Runs: before.Runs}
	r.Similar.Now = store.Share{Failed: now.Failed, Runs: now.Runs}
	return replayed.SimilarRun()
}

// measure gives a case of real servers or Go tests the form that survives edits and the share of its similar runs, unless it has
// that share. v is its finding in the run res. measure returns the run of the new form.
func (s *Shard) measure(c *liveCase, res *scenarios.Result, v checker.Violation) *scenarios.Result {
	cat := s.config.Catalogue
	if c.isUnconfirmed || c.isMeasured {
		return res
	}
	if c.similar.Runs > 0 || hangs(c.Identity) || !shrink.Reseeds(cat, c.made.Scenario) {
		return res
	}
	only := *res // Lasting and Counted look at the primary violation
	only.Violations = []checker.Violation{v}
	w, runs := campaign.Written{Case: c.made, Result: &only}, uint64(shrink.CountedRuns)
	if c.made.Base.Noisy && len(c.Search) == 0 {
		w, runs = w.Lasting(s.ctx, cat, s.config.Hang), campaign.FewSimilar
	}
	if !c.IsFurther() {
		c.similar = w.Counted(s.ctx, cat, runs, s.config.Hang).Similar
	}
	if c.made = w.Case; w.Result.Digest != res.Digest {
		return w.Result
	}
	same := *res
	same.Recorded = w.Result.Recorded
	return &same
}
