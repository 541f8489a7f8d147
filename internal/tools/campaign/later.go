package campaign

import (
	"context"

	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// CaseJournal is a Journal that can ask for further searches of real servers. They wait for the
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

// searchStage says how far the searches for a small case of a finding have come.
type searchStage uint8

const (
	notBegun searchStage = iota
	begun
	finished
)

// searchJournal is a Journal that knows this without a run.
type searchJournal interface {
	Searched(identity string) (hasBegun, hasFinished bool)
}

func (c *Config) stageOf(run Run) searchStage {
	journal, ok := c.Journal.(searchJournal)
	if !ok || !c.isShared(run.Scenario) {
		return notBegun
	}
	hasBegun, hasFinished := journal.Searched(run.Identity)
	switch {
	case hasFinished:
		return finished
	case hasBegun:
		return begun
	}
	return notBegun
}

// caseJournal returns the journal if the campaign makes further searches for it, or else nil.
func (c *collector) caseJournal() CaseJournal {
	config := &c.team.config
	searches := config.ShrinkRuns > 0 || config.Shrink > 0
	if journal, ok := config.Journal.(CaseJournal); ok && c.shrinker != nil && searches {
		return journal
	}
	return nil
}

// queueStored adds the searches that earlier campaigns have left.
func (c *collector) queueStored() {
	if journal := c.caseJournal(); journal != nil {
		for _, r := range journal.Unfinished() {
			run := Run{Scenario: r.Case.Scenario, Seed: r.Case.Seed, Verdict: scenarios.Violation, Signature: r.Signature, Identity: r.Identity}
			k := Kept{Finding: Finding{Run: run}, Result: new(scenarios.Result), stored: r, stage: c.team.config.stageOf(run)}
			c.queueLater(k)
		}
	}
}

// queueLater adds a stored case, or a run of a finding whose small case is from another run.
func (c *collector) queueLater(k Kept) {
	if c.caseJournal() == nil || k.Count > hitsSeen || k.Signature == signatureOfHang {
		return
	}
	if k.stored != nil || c.team.config.CountsRuns(k.Scenario) {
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

// withLogs adds the runs whose log lines keepOriginals compares after a further search.
func (s *shrinker) withLogs(k Kept) Kept {
	if s.ctx.Err() != nil {
		return k
	}
	cat, hang := s.config.catalogueFor(ForShrinking), s.config.Hang
	if k.stored != nil {
		original, err := Record(cat, k.stored.Case, hang)
		if err != nil {
			return k
		}
		k.Result = namedAfter(original, k.Identity)
		k.Written = Written{Case: k.stored.Case, Result: k.Result}
	}
	k.Shrunk.Recorded, _ = Record(cat, k.Shrunk.Case, hang) // the journal tries again, and reports the error
	return k
}

func (s *shrinker) lacks(k Kept) bool {
	c := s.config
	made, err := CaseOfRun(c.Catalogue, k.Run, c.Set, k.Result)
	if err != nil {
		return false
	}
	recorded, err := Guarded(c.repeating(s.ctx, k.Result).catalogueFor(ForShrinking), made, scenarios.RunOptions{Record: true, RecordCalm: true}, c.Hang)
	return err == nil && c.Journal.(CaseJournal).Lacks(k.Run, recorded)
}
