package store

// A known entry that names only a symptom also hides a new bug with that symptom. One for a missing sync covers each path that
// follows its call without a sync. If the new bug is frequent, the rate shows it.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/check/fisher"
)

// Growth is a clear rise in the rate of a known finding.
type Growth struct {
	Before Fraction `json:"before"` // failing runs of all runs, with earlier builds
	Now    Fraction `json:"now"`    // in the last night
	Place  string   `json:"place"`  // of its entry
}

func (g *Growth) String() string {
	return fmt.Sprintf(`known, but now in %d of %d runs, after %d of %d with earlier builds. Look for a new bug, or accept that for later nights with rate = "%[1]d/%[2]d" in the entry at %[5]s`,
		g.Now.Num, g.Now.Den, g.Before.Num, g.Before.Den, g.Place)
}

// A rise is clear if the rate has at least doubled, and if chance gives so many of all failing runs to the new build less often
// than falseAlarms. The comparisons of one night share that bound.
const (
	leastGrowth = 2
	falseAlarms = 1e-4
	comparisons = 2
)

// setting has all that changes the rate of a finding, except the programs under test and the known list.
type setting struct {
	place
	search, runtime, naming int
	raftsim, scope          string
}

func (p *planFiles) settingOf(scenario string) setting {
	return setting{
		place: placeOf(scenario, p.Set, p.Build), search: p.Build.Search, runtime: p.Build.Runtime, naming: p.Tally.Naming,
		raftsim: p.Tally.Simulator, scope: fmt.Sprint(p.Scopes[scenario]),
	}
}

// noteSettings keeps the plans of a night for later comparisons.
func (m *memory) noteSettings(c *contents) {
	for _, p := range c.plans {
		if p.Tally.Simulator == "" {
			continue
		}
		for scenario := range p.Tally.Scenarios {
			at := p.settingOf(scenario)
			m.plans[at] = append(m.plans[at], p)
		}
	}
}

// rate is that of one finding in one scenario of a plan.
type rate struct {
	Fraction      // zero if the plan says nothing about the finding, or if the finding has grown in it
	isListed bool // otherwise each failing run counts, because another finding may have hidden this one
}

// ratedRuns are those of one scenario of a plan.
type ratedRuns struct {
	plan     *planFiles
	scenario string
}

// compareRates takes a night. A rate that has grown does not join the earlier ones, so each later night reports it again.
func (t *track) compareRates(c *contents, earlier map[setting][]*planFiles) {
	t.Growth = nil
	if t.Entry == nil {
		return
	}
	for _, p := range c.plans {
		for _, s := range p.Tally.Sightings {
			if s.Identity == t.Identity && s.Known != "" {
				t.compareRate(ratedRuns{plan: p, scenario: s.Scenario}, p.entry(s.Known), earlier[p.settingOf(s.Scenario)])
			}
		}
	}
}

func (t *track) compareRate(runs ratedRuns, entry *Entry, earlier []*planFiles) {
	now := t.rateIn(runs).Fraction
	isAccepted := entry.Rate.Den > 0 && !hasGrown(entry.Rate, now)
	for _, before := range t.ratesBefore(runs, earlier) {
		if hasGrown(before, now) && !isAccepted {
			t.Growth, t.Counts = &Growth{Before: before, Now: now, Place: entry.Place}, true
			t.rates[runs] = rate{}
			return
		}
	}
}

// ratesBefore returns the rate with all other programs, which shows a slow rise, and that with the last of them, which shows
// a rise after a partial fix. Runs with the same first seed mostly repeat each other, so they count once.
func (t *track) ratesBefore(now ratedRuns, earlier []*planFiles) [comparisons]Fraction {
	var all, last Fraction
	hasListed, byFirstSeed := false, map[string]Fraction{}
	for _, p := range earlier {
		r := t.rateIn(ratedRuns{plan: p, scenario: now.scenario})
		if r.Den == 0 || p.Build.programs() == now.plan.Build.programs() {
			continue
		}
		if r.isListed || !hasListed {
			last, hasListed = r.Fraction, r.isListed
		}
		if first, _, _ := strings.Cut(p.Seeds, "-"); r.isListed && r.Den > byFirstSeed[first].Den {
			byFirstSeed[first] = r.Fraction
		}
	}
	for _, r := range byFirstSeed {
		all = Fraction{Num: plus(all.Num, r.Num), Den: plus(all.Den, r.Den)}
	}
	return [...]Fraction{all, last}
}

func (t *track) rateIn(runs ratedRuns) rate {
	if t.rates == nil {
		t.rates = map[ratedRuns]rate{}
	}
	if _, isKnown := t.rates[runs]; !isKnown {
		t.rates[runs] = runs.rateOf(&t.Finding)
	}
	return t.rates[runs]
}

// rateOf leaves out the runs that another finding has ended, so the fix of that one does not look like growth. A plan that has
// neither the finding nor its entry may be older than the known bug, and gets no rate.
func (r ratedRuns) rateOf(f *Finding) rate {
	identity, entry := f.Identity, f.Entry
	var listed, unlisted uint64
	for _, s := range r.plan.Tally.Sightings {
		switch {
		case s.Identity != identity || s.Scenario != r.scenario:
		case s.Known == "":
			unlisted = plus(unlisted, s.Runs)
		default:
			listed = plus(listed, s.Runs)
		}
	}
	runs := r.plan.Tally.RunsFor(f, r.scenario)
	whole := runs.Passed - min(runs.CutShort, runs.Passed)
	if CutsShort(identity) {
		whole = plus(whole, listed)
	}
	switch hasEntry := slices.ContainsFunc(r.plan.Known, func(e Entry) bool { return e.key() == entry.key() }); {
	case listed == 0 && unlisted > 0:
		return rate{Fraction: Fraction{Num: runs.Violated, Den: plus(whole, runs.Violated)}}
	case listed == 0 && !hasEntry:
		return rate{}
	}
	return rate{Fraction: Fraction{Num: listed, Den: max(whole, listed)}, isListed: true}
}

func hasGrown(before, now Fraction) bool {
	if before.Den == 0 || now.Num == 0 {
		return false
	}
	hasDoubled := float64(now.Num)*float64(before.Den) >= leastGrowth*float64(before.Num)*float64(now.Den)
	return hasDoubled && fisher.Chance(now.Num, now.Den, before.Num, before.Den) < falseAlarms/comparisons
}
