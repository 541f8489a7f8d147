package night

// A stored case usually repeats a bug that has been explained. So its runs get few experiments.

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
)

// catalogueFor returns the catalogue for a case of a finding. A failing run first gets one trial without the causes of the stored
// cases. If that does not name the failure, the other experiments follow. They end with the time for stored cases, unless
// the finding is a cause itself: only they can tell whether its case still shows it.
func (s *Shard) catalogueFor(identity string) *scenarios.Catalogue {
	end, isOfThird := s.end, s.isReplaying && s.searchEnd == 0
	if s.isReplaying {
		end = s.searchEnd
	}
	hasLimit := s.plan.Time > 0 && !names.CanSteerPast(identity)
	causes := withCause(s.causes, identity)
	return s.config.Catalogue.Supervised(func(made *scenarios.Case, res *scenarios.Result) contract.Trials {
		limit := further.All
		switch {
		case hasLimit && isOfThird:
			limit = further.Within(min(s.plan.Time/searchParts-s.experimented(), s.plan.Time-s.clock.used()))
		case hasLimit:
			limit = further.Within(end - s.clock.used())
		}
		work := new(further.Owner).Begin(context.Background(), "", s.config.Known.LimitFor(made.Scenario, limit))
		work.Given = s.config.Known.Leads(made.Scenario, res)
		work.Given.Shown = causes
		if hasLimit && isOfThird {
			return &timedTrials{Trials: work, spent: &s.experiments}
		}
		return work
	})
}

// timedTrials adds up the time of the trials that decide no verdict.
type timedTrials struct {
	contract.Trials
	spent *atomic.Int64
	began time.Time // of the present such trial, or zero
}

// Next implements contract.Trials.
func (t *timedTrials) Next(doing string, most int) bool {
	t.stop()
	t.began = time.Now()
	return t.Trials.Next(doing, most)
}

// Decide implements contract.Trials.
func (t *timedTrials) Decide(doing string, most int) bool {
	t.stop()
	return t.Trials.Decide(doing, most)
}

// End implements contract.Trials.
func (t *timedTrials) End() {
	t.stop()
	t.Trials.End()
}

func (t *timedTrials) stop() {
	if !t.began.IsZero() {
		t.spent.Add(int64(time.Since(t.began)))
	}
	t.began = time.Time{}
}

// experimented returns the part of the third that the replays have spent.
func (s *Shard) experimented() time.Duration { return time.Duration(s.experiments.Load()) }

// withCause adds a finding to a list, if it is a cause that the list lacks.
func withCause(causes []names.Entry, identity string) []names.Entry {
	if !names.CanSteerPast(identity) || slices.ContainsFunc(causes, func(e names.Entry) bool { return e.Finding == identity }) {
		return causes
	}
	return append(slices.Clip(causes), names.Entry{Finding: identity, Version: names.Version})
}

// catalogueOfSearches has only the trials that decide whether a failure is known. Searches follow the symptom.
func (s *Shard) catalogueOfSearches() *scenarios.Catalogue {
	return s.config.Known.Supervising(context.Background(), s.config.Catalogue, further.Off)
}
