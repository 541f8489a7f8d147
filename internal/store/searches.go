package store

// A stored case can lose its finding after any edit, with or without the bug. So a night searches for that finding in similar runs.
// Such a search can take several nights, and the code may change each day. Its passing runs add up over builds as clean runs do:
// if the bug is in all of these builds, each run has the same chance to show it, whichever build makes it. They begin again when
// the finding shows, or if their build turns out to have it.

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"raftsim/internal/check/names"
)

// Search says how far the search for the lost finding of a case has come. The zero value says that the case has needed none.
type Search struct {
	// IsPending says that no search has come to its end since the finding last showed. The finding is then not fixed.
	IsPending bool `json:"pending,omitzero"`
	// IsPaused says that the next night goes on. A finished search begins again with each build, but is not pending then.
	IsPaused bool `json:"paused,omitzero"`
	// Turns counts the campaigns in which the searches of the case have got time.
	Turns int `json:"turns,omitzero"`
	Runs  int `json:"runs,omitzero"` // of a paused search
	// IsOfFix says that the build may have a fix, so that its runs also count for later builds.
	IsOfFix bool `json:"of_fix,omitzero"`
	// Progress is what package night needs to go on. The store does not look into it.
	Progress string `json:"progress,omitzero"`
}

// SearchedCase is the latest replay of a case that has needed a search.
type SearchedCase struct {
	Replay
	Build Build
}

// LastSearch returns the replay from which the search for a case goes on with a build, and whether that is the same build.
// It returns the zero value if the search must begin anew.
func (f *Finding) LastSearch(caseID string, b Build) (r Replay, isSameBuild bool) {
	last := f.Searches[caseID]
	switch {
	case last.Build == b:
		return last.Replay, true
	case last.Search.IsOfFix && last.Build.Architecture == b.Architecture:
		return last.Replay, false
	}
	return Replay{}, false
}

// noteSearches takes the replays of a night, before its sightings.
func (m *memory) noteSearches(c *contents) {
	var all []SearchedCase
	for _, p := range c.plans {
		for _, r := range p.Replays {
			all = append(all, SearchedCase{Replay: r, Build: p.Build})
		}
	}
	slices.SortStableFunc(all, func(a, b SearchedCase) int { return cmp.Compare(a.Search.Turns, b.Search.Turns) })
	for _, s := range all {
		t := m.tracks[s.Identity]
		if t == nil || s.Search == (Search{}) && t.Searches == nil {
			continue
		}
		if t.Searches == nil {
			t.Searches, t.pending = map[string]SearchedCase{}, map[string]bool{}
		}
		t.Searches[s.Case] = s
		if t.otherArchitecture(s.Build) == "" {
			t.pending[s.Case] = s.Search.IsPending
		}
	}
}

// settleSearches takes a night after its sightings, and before the state of a finding that it has not shown.
func (t *track) settleSearches(isSeen bool) {
	for id, s := range t.Searches {
		if isSeen || t.isIn(s.Build) {
			s.Search.IsOfFix = false
			t.Searches[id] = s
		}
	}
	if isSeen {
		clear(t.pending)
	}
	t.IsSearched = t.State != Fixed && slices.Contains(slices.Collect(maps.Values(t.pending)), true)
}

// IsListedIn reports whether a known entry of a plan is meant for the finding at some time. It needs no run of the finding.
func (f *Finding) IsListedIn(p *Plan, now time.Time) bool {
	return slices.ContainsFunc(p.Known, func(e Entry) bool {
		hasExpired := e.Expires != "" && e.Expires < now.UTC().Format(time.DateOnly)
		hasAccepted := f.Entry != nil && f.Entry.key() == e.key()
		isOfRule := e.Finding == "" && e.Detail == "" && e.With == "" && names.IsAbout(e.Rule, f.Rule)
		isNamed := e.Finding == names.Listed(f.Identity) || slices.Contains(f.Earlier, e.Finding)
		isInScenario := e.Scenario == "" || slices.Contains(f.Scenarios, e.Scenario)
		return !hasExpired && (hasAccepted || (isOfRule || isNamed) && isInScenario)
	})
}

// UnfinishedSearch is the reason for a night that is inconclusive because of a pending search.
func UnfinishedSearch(identity string) string {
	return "the search that confirms the fix of " + identity + " is unfinished: the next night with this store goes on with it; " +
		"for a verdict sooner, give a longer --time, or list the finding as known"
}

// judgeSearches adds a reason for each open finding that may still be there, and that no entry of the night lists.
func (m *memory) judgeSearches(c *contents, v *Verdict) {
	var undecided []string
	for identity, t := range m.tracks {
		isOpen := t.State == NotSeen && !t.renamed
		lacksEntry := func(p *planFiles) bool { return p.Unstarted == 0 && !t.IsListedIn(&p.Plan, timeOf(p.start)) }
		if t.IsSearched && isOpen && slices.ContainsFunc(c.plans, lacksEntry) {
			undecided = append(undecided, identity)
		}
	}
	slices.Sort(undecided)
	for _, identity := range undecided {
		v.addf(codeIncomplete, "%s", UnfinishedSearch(identity))
	}
}
