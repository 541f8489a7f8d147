package campaign

import (
	"context"

	"raftsim/scenarios"
	"raftsim/scenarios/shrink"
)

// CaseJournal is a Journal that can ask for further searches, if they count runs (Config.ShrinkRuns). They wait for the
// searches of new findings that are as harmful. Only Journal.Keep gets their results.
type CaseJournal interface {
	Journal
	// Unfinished returns the cases of earlier campaigns whose search has not begun or not finished. The result of a search
	// that has not begun has no sizes.
	Unfinished() []*shrink.Result
	// Lacks reports whether a finding has small cases, and a recorded run lacks a need of each. Then the run may
	// show another bug.
	Lacks(run Run, recorded *scenarios.Result) bool
}

// A look at a later hit of a finding costs a run. So a campaign looks only at the first hits, and shrinks fewer.
const (
	hitsSeen     = 10
	hitsSearched = 2
)

// caseJournal returns the journal if the campaign makes further searches for it, or else nil.
func (c *collector) caseJournal() CaseJournal {
	if journal, ok := c.team.config.Journal.(CaseJournal); ok && c.shrinker != nil && c.team.config.ShrinkRuns > 0 {
		return journal
	}
	return nil
}

// queueStored adds the searches that earlier campaigns have left.
func (c *collector) queueStored() {
	if journal := c.caseJournal(); journal != nil {
		for _, r := range journal.Unfinished() {
			run := Run{Scenario: r.Case.Scenario, Seed: r.Case.Seed, Verdict: scenarios.Violation, Signature: r.Signature, Identity: r.Identity}
			c.queueLater(Kept{Finding: Finding{Run: run}, Result: new(scenarios.Result), stored: r})
		}
	}
}

// queueLater adds a stored case, or a run of a finding whose small case is from another run.
func (c *collector) queueLater(k Kept) {
	if c.caseJournal() != nil && k.Count <= hitsSeen && k.Signature != signatureOfHang && c.team.config.CountsRuns(k.Scenario) {
		k.later = true
		c.large = append(c.large, k)
	}
}

// shrinkLater makes a further search, if it is still needed.
func (s *shrinker) shrinkLater(ctx context.Context, config shrink.Config, k Kept) Kept {
	var found []*shrink.Result
	switch {
	case ctx.Err() != nil:
	case k.stored != nil && !k.searched:
		found = s.goOn(ctx, config, k.stored)
	case k.stored == nil && s.hits[k.Identity] < hitsSearched && s.lacks(k):
		s.hits[k.Identity]++
		found, _ = s.fromSeed(ctx, config, k) // the finding has a case without it
	}
	if len(found) > 0 {
		k.Shrunk = found[len(found)-1]
	}
	return k
}

func (s *shrinker) lacks(k Kept) bool {
	c := s.config
	made, err := CaseOfRun(c.Catalogue, k.Run, c.Set, k.Result)
	if err != nil {
		return false
	}
	recorded, err := Guarded(c.catalogueFor(ForShrinking), made, scenarios.RunOptions{Record: true, RecordCalm: true}, c.Hang)
	return err == nil && c.Journal.(CaseJournal).Lacks(k.Run, recorded)
}
