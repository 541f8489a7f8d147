package campaign

import (
	"cmp"
	"context"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/past/oldnames"
	"raftsim/internal/run/origin"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// SearchOf returns the configuration of a search for the finding of a seed file, with at most so many runs.
func SearchOf(cat *scenarios.Catalogue, f *scenarios.SeedFile, runs uint64) shrink.Config {
	return shrink.Config{Catalogue: cat, Case: f.Case, Signature: checker.CurrentSignature(f.Expect.Signature), Identity: f.Expect.Identity, Runs: runs}
}

// Recheck completes the replay of a file of real servers or Go tests whose run has lost its finding. It does nothing for
// other replays. c comes from [SearchOf]. Recheck sets Similar, and changes Outcome:
//
//   - to Moved if a similar run shows the finding. Similar.Found has its case.
//   - to Another or Different if its own run has no violation, and a similar run has another one. Similar.Other has its case.
//   - from PassesNow or NotReached, to PassesNow or CannotTell, as [shrink.Comparison.Answer] decides. But if only the
//     file was edited, its run is the answer.
func (r *Replayed) Recheck(ctx context.Context, f *scenarios.SeedFile, c shrink.Config) error {
	if f.Expect.Verdict != scenarios.Violation || r.Outcome == Reproduced || !shrink.Reseeds(c.Catalogue, f.Case.Scenario) {
		return nil
	}
	own := *r.Result
	if c.Known != nil && !MayShow(f, own.Violations) {
		c.Known(&own)
	}
	r.ownRunFails = own.Verdict == scenarios.Violation
	similar, err := RecheckFile(ctx, c, f)
	if (r.Outcome == PassesNow || r.Outcome == NotReached) && !IsOnlyEdited(c.Catalogue, f) {
		r.Outcome = CannotTell
		if err == nil && similar.Answer() == shrink.Fixed {
			r.Outcome = PassesNow
		}
	}
	if err != nil {
		return err
	}
	r.Similar = similar
	switch shown := r.SimilarRun(); {
	case shown == nil:
	case shown == similar.Found:
		r.Outcome = Moved
		if HasOldNames(f) {
			f.Expect.Signature, f.Expect.Identity = sim.Printable(shown.Signature), sim.Printable(shown.Identity)
		}
	case shown.Signature == c.Signature:
		r.Outcome = Another
	default:
		r.Outcome = Different
	}
	return nil
}

// RecheckFile is [shrink.Recheck] for a seed file. An older file has only a hash of its cluster.toml in place of its promises.
// If that hash has changed, each key counts as weaker that could demand more. With the same programs, any key does.
func RecheckFile(ctx context.Context, c shrink.Config, f *scenarios.SeedFile) (*shrink.Comparison, error) {
	if accept := c.Known; accept != nil {
		c.Known = func(res *scenarios.Result) {
			hasCause := f.Expect.Cause != "" && has(res, f.Expect.Cause)
			if !hasCause && !MayShow(f, res.Violations) { // another symptom or name of the finding shows no fix, even if it is known
				accept(res)
			}
		}
	}
	if HasOldNames(f) {
		c.IsRenamed = oldnames.Stored{Name: c.Identity, Text: f.Human}.Is
	}
	now, err := shrink.Recheck(ctx, c, f.Expect.Similar)
	if lines := f.Explicit(); err == nil && lines != nil && now.Answer() == shrink.Fixed {
		err = searchLines(ctx, c, lines, now)
	}
	if now == nil {
		return now, err
	}
	build, _ := c.Catalogue.BuildOf(f.Case) // the runs have reported an error
	programs, keys, _ := strings.Cut(build, "+")
	oldPrograms, oldKeys, _ := strings.Cut(f.Expect.Program, "+")
	scenario, _ := c.Catalogue.Lookup(f.Case.Scenario)
	system, _ := c.Catalogue.Describe(f.Case.Scenario)
	now.Unchanged = !f.IsEdited && isUnchanged(c.Catalogue, f, keys == oldKeys || oldKeys == "")
	now.OtherValues = system.Traits.ReadsEnvironment && programs == oldPrograms && keys != oldKeys
	switch {
	case keys == oldKeys, !now.HasUnknownPromises():
	case programs == oldPrograms:
		now.Weaker = []string{"any key, because the programs are the same"}
	default:
		now.Weaker = scenario.Tested(c.Identity).LooseFor(c.Signature)
	}
	return now, err
}

// searchLines looks for the finding near the recorded lines of a file, because its seed may choose other faults today.
func searchLines(ctx context.Context, c shrink.Config, lines *scenarios.Case, now *shrink.Comparison) error {
	c.Case = lines
	near, err := shrink.Recheck(ctx, c, now.Before)
	if near != nil && near.Found != nil {
		now.Found, now.Fresh = near.Found, scenarios.Share{Failed: 1, Runs: now.Fresh.Runs + near.Now.Runs + near.Fresh.Runs}
	}
	return err
}

// IsOnlyEdited reports whether a user has changed the case of a file, and not its programs.
func IsOnlyEdited(cat *scenarios.Catalogue, f *scenarios.SeedFile) bool {
	return f.IsEdited && f.Expect.Program != "" && !cat.OtherBuild(f)
}

// isUnchanged reports whether the programs of a file are known to have the same source. Another Go or raftsim gives them
// another hash, so then their commit must tell.
func isUnchanged(cat *scenarios.Catalogue, f *scenarios.SeedFile, hasSameKeys bool) bool {
	if f.Expect.Program != "" && !cat.OtherBuild(f) {
		return true
	}
	then, now := origin.OfSeedFile(f), origin.OfScenarios(cat, f.Case.Scenario)
	hasOtherTools := then.Go != now.Go || then.Raftsim != now.Raftsim || f.Case.IsOlder()
	return hasSameKeys && hasOtherTools && then.HasSourceOf(now)
}

// SimilarRun returns the case of the similar run whose violation has decided Outcome in Recheck, or nil.
func (r *Replayed) SimilarRun() *shrink.Result {
	switch {
	case r.Similar == nil:
		return nil
	case r.ownRunFails:
		return r.Similar.Found
	}
	return cmp.Or(r.Similar.Found, r.Similar.Other)
}

// CountSimilar sets the share of similar runs of the result of a search, if its scenario has such runs. c gives the catalogue,
// the workers and the most runs. If the count fails, or ctx is done, the runs until then count.
func CountSimilar(ctx context.Context, c shrink.Config, r *shrink.Result) {
	c.Case, c.Signature, c.Identity = r.Case, r.Signature, r.Identity
	if names.IsOfTrials(r.Identity) { // similar runs follow the symptom
		res, err := Guarded(c.Catalogue, r.Case, scenarios.RunOptions{Stop: untilDone{ctx}, NoRemarks: true}, 0)
		if err != nil || !has(res, r.Identity) {
			return
		}
		v, _ := namedAfter(res, r.Identity).Primary()
		c.Signature, c.Identity = v.Signature(), v.Identity()
	}
	if shrink.Reseeds(c.Catalogue, c.Case.Scenario) {
		r.Similar, _ = protect(func() (scenarios.Share, error) { return shrink.CountSimilar(ctx, c) })
	}
}

// SearchOf is the function SearchOf, with as many runs as the file needs, and without the known violations.
func (k *Known) SearchOf(cat *scenarios.Catalogue, f *scenarios.SeedFile) shrink.Config {
	c := SearchOf(cat, f, shrink.RunsFor(f.Expect.Similar))
	c.Known = func(res *scenarios.Result) { k.Accept(f.Case.Scenario, res, time.Now()) }
	return c
}
