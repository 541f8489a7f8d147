package night

// This file has the searches for the findings that stored cases have lost. store/searches.go says for which builds their runs count.

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/abandon"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// urgency orders the work that follows the replays.
type urgency uint8

const (
	needsNoSearch urgency = iota
	decidesNight          // the finding is open and not listed
	decidesFix
	decidesNothing // the finding has shown, is fixed, or has had a whole search
)

// sortByUrgency lets equally urgent searches take turns.
func (s *Shard) sortByUrgency(waiting []*Replayed) {
	shown := make(map[string]bool)
	for _, r := range s.tried {
		shown[r.Finding()] = true
	}
	urgencyOf := func(r *Replayed) urgency {
		last, _ := s.lastSearch(r)
		switch {
		case r.own == nil:
			return needsNoSearch
		case shown[r.Identity], !s.isOpen(r.Identity), last.Search.Turns > 0 && !last.Search.IsPending:
			return decidesNothing
		case s.isListed(r.Identity):
			return decidesFix
		}
		return decidesNight
	}
	turnsOf := func(r *Replayed) int {
		last, _ := s.lastSearch(r)
		return last.Search.Turns
	}
	slices.SortStableFunc(waiting, func(a, b *Replayed) int {
		return cmp.Or(cmp.Compare(urgencyOf(a), urgencyOf(b)), cmp.Compare(turnsOf(a), turnsOf(b)))
	})
}

func (s *Shard) lastSearch(r *Replayed) (last store.Replay, isSameBuild bool) {
	f := s.earlier()[r.Identity]
	return f.LastSearch(r.Case, s.plan.Build)
}

func (s *Shard) isOpen(identity string) bool {
	state := s.earlier()[identity].State
	return state != store.Fixed && state != store.Gone
}

func (s *Shard) isListed(identity string) bool {
	f := s.earlier()[identity]
	f.Identity = identity // it may be from this night
	f.Rule, _ = checker.SplitIdentity(identity)
	return f.IsListedIn(&s.plan, s.today())
}

// Undecided returns the open findings that the shard has not shown, that no entry lists, and whose search is unfinished. They
// make the night inconclusive.
func (s *Shard) Undecided() (identities []string) {
	shown := make(map[string]bool)
	for _, f := range s.sightings() {
		shown[f.Identity] = true
	}
	for _, r := range s.last.Replays {
		shown[(&Replayed{Replay: r}).Finding()] = true
	}
	for _, r := range s.last.Replays {
		if r.Search.IsPending && !shown[r.Identity] && s.isOpen(r.Identity) && !s.isListed(r.Identity) {
			identities = append(identities, r.Identity)
		}
	}
	slices.Sort(identities)
	return slices.Compact(identities)
}

// findMoved looks for the finding in similar runs. If one shows it or a new violation, that run becomes the run of r. For real servers and Go
// tests, it also lets the similar runs decide the outcome of the replay.
func (s *Shard) findMoved(r *Replayed) bool {
	found := s.search(r)
	if found == nil {
		return false
	}
	res, err := abandon.After(s.ctx, func() (*scenarios.Result, error) {
		return campaign.Guarded(s.catalogueFor(r.Identity), found.Case, scenarios.RunOptions{}, s.config.Hang)
	})
	if err != nil {
		s.omit(PartSimilar, r.Identity, err)
		return false
	}
	s.rename(r, r.own.file, res)
	_, shows := violationOf(res, r.Identity)
	if _, fails := violationOf(res, found.Identity); shows || fails {
		r.made, r.result = found.Case, res
	}
	if shows {
		r.Search = store.Search{}
	}
	return shows
}

// search goes on where the last night has stopped. It sets r.Search, and returns the similar run that decides the outcome, or nil.
func (s *Shard) search(r *Replayed) *shrink.Result {
	config, reseeds := s.searchFor(r), shrink.Reseeds(s.config.Catalogue, r.Scenario)
	switch {
	case reseeds && config.Runs == 0:
		return s.recheck(r, config)
	case !reseeds && (len(r.made.Overrides) == 0 || r.Stored.IsFurther()):
		return nil
	}
	last, isSameBuild := s.lastSearch(r)
	hasEnded := last.Search.Turns > 0 && !last.Search.IsPending
	if isSameBuild && hasEnded && !last.Search.IsPaused && last.Outcome != store.Another { // it would make the same runs
		r.Search, r.Similar, r.own.outcome = last.Search, last.Similar, last.Outcome
		return nil
	}
	r.Search = last.Search
	r.Search.IsPending, r.Search.IsPaused = !hasEnded, true
	if !s.maySearch() {
		r.Similar, r.own.outcome = last.Similar, store.CannotTell
		return nil
	}
	progress := new(shrink.Progress)
	if json.Unmarshal([]byte(last.Search.Progress), progress) != nil { // there is none
		progress = new(shrink.Progress)
	}
	isFirst := true // the runs that prepare it must not have been in vain
	progress.MustPause = func() bool {
		mustPause := !isFirst && s.clock.used() >= s.searchEnd
		isFirst = false
		return mustPause
	}
	config.Progress, s.hasSearched = progress, true
	r.Search = store.Search{Turns: last.Search.Turns + 1, IsOfFix: !r.SamePrograms}
	search := s.nearby
	if reseeds {
		search = s.recheck
	}
	found := search(r, config)
	if s.ctx.Err() == nil && progress.IsPaused {
		text, _ := json.Marshal(progress) // numbers cannot fail
		r.Search.IsPending, r.Search.IsPaused, r.Search.Runs, r.Search.Progress = !hasEnded, true, progress.Runs(), string(text)
		r.own.outcome = store.CannotTell
	}
	return found
}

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
	c := shrink.Config{Catalogue: s.catalogueOfSearches(), Case: &whole, Signature: signature, Identity: identity, Runs: s.Similar, Workers: s.config.Workers}
	if shrink.Reseeds(c.Catalogue, r.Scenario) {
		c.Runs = shrink.RunsFor(r.before)
		if r.Stored.IsFurther() || s.Similar == 0 {
			c.Runs = 0
		}
	}
	return c
}

// nearby is the search for a Raft core.
func (s *Shard) nearby(r *Replayed, search shrink.Config) *shrink.Result {
	found, err := abandon.After(s.ctx, func() (*shrink.Result, error) { return campaign.SearchNearby(s.ctx, search, s.config.Hang) })
	s.omit(PartSimilar, r.Identity, err)
	return found
}

// recheck applies the rule of shrink.Recheck.
func (s *Shard) recheck(r *Replayed, search shrink.Config) *shrink.Result {
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	hang := cmp.Or(s.config.Hang, never)
	watch := time.AfterFunc(hang, cancel)
	defer watch.Stop()
	search.Known = func(res *scenarios.Result) {
		watch.Reset(hang)
		s.config.Known.Accept(r.Scenario, res, s.today())
	}
	replayed := r.own.replayed
	err := replayed.Recheck(ctx, r.own.file, search)
	s.omit(PartSimilar, r.Identity, err)
	if err != nil || replayed.Similar == nil { // after an error, the case cannot tell
		r.Search = store.Search{}
		return nil
	}
	before, now := replayed.Similar.Before, replayed.Similar.Now
	r.Similar.Before = store.Share{Failed: before.Failed, Runs: before.Runs}
	r.Similar.Now = store.Share{Failed: now.Failed, Runs: now.Runs}
	r.Search.IsOfFix = r.Search.IsOfFix && replayed.Similar.MayShowFix()
	return replayed.SimilarRun()
}
