package store

// A known entry that names only a symptom also hides a new bug with that symptom. If that bug is frequent, the rate shows it.

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"raftsim/internal/check/names"
)

// Growth is a clear rise in the rate of a known finding.
type Growth struct {
	Before Fraction `json:"before"` // failing runs of all runs, with earlier builds or as accepted
	Now    Fraction `json:"now"`    // in the last night
	Place  string   `json:"place"`  // of its entry
}

func (g *Growth) String() string {
	return fmt.Sprintf(`known, but now in %d of %d runs, after %d of %d with earlier builds. Look for a new bug, or accept that with rate = "%[1]d/%[2]d" in the entry at %[5]s`,
		g.Now.Num, g.Now.Den, g.Before.Num, g.Before.Den, g.Place)
}

// A rise is clear if the rate has at least doubled, and if chance gives so many of all failing runs to the new build less often than this.
const (
	leastGrowth = 2
	falseAlarms = 1e-4
)

// setting has all that changes the rate of a finding, except the programs under test and the known list.
type setting struct {
	place
	search, runtime, naming int
	raftsim                 string
	demands                 string // the Scope and the Checks
}

func (p *planFiles) settingOf(scenario string) setting {
	return setting{
		place: placeOf(scenario, p.Set, p.Build), search: p.Build.Search, runtime: p.Build.Runtime, naming: p.Tally.Naming, raftsim: p.Tally.Simulator,
		demands: fmt.Sprint(p.Scopes[scenario], p.Checks[scenario]),
	}
}

// rates has the runs since a finding is known, by their first seed. Runs with the same seeds mostly repeat each other, so they count once.
type rates map[string]rateOfBuild

type rateOfBuild struct {
	Fraction
	programs string
}

// without adds up the runs of all other programs.
func (r rates) without(programs string) (sum Fraction) {
	for _, one := range r {
		if one.programs != programs {
			sum = Fraction{Num: plus(sum.Num, one.Num), Den: plus(sum.Den, one.Den)}
		}
	}
	return sum
}

// compareRates takes a night. A rate that has grown does not join the earlier ones, so each later night reports it again.
// Cores are left out: their program includes raftsim, so an upgrade would look like a change of the user's code.
func (t *track) compareRates(c *contents) {
	t.Growth = nil
	if t.Entry == nil || t.State != Known && t.State != NotSeen {
		t.rates = nil
	}
	if t.Entry == nil || names.HasCause(t.Identity) {
		return
	}
	for _, p := range c.plans {
		at := slices.IndexFunc(p.Known, func(e Entry) bool { return e.key() == t.Entry.key() })
		if at < 0 || p.Build.Programs == "" || p.Tally.Simulator == "" {
			continue
		}
		for _, scenario := range slices.Sorted(maps.Keys(p.Tally.Scenarios)) {
			t.compareRate(p, scenario, &p.Known[at])
		}
	}
}

func (t *track) compareRate(p *planFiles, scenario string, entry *Entry) {
	now, at := p.rateOf(t.Identity, scenario), p.settingOf(scenario)
	before := t.rates[at].without(p.Build.Programs)
	if before.Den > 0 && before.exceededBy(entry.Rate.Num, entry.Rate.Den) {
		before = entry.Rate
	}
	if hasGrown(before, now) {
		t.Growth, t.Counts = &Growth{Before: before, Now: now, Place: entry.Place}, true
		return
	}
	if t.rates == nil {
		t.rates = map[setting]rates{}
	}
	if t.rates[at] == nil {
		t.rates[at] = rates{}
	}
	if first, _, _ := strings.Cut(p.Seeds, "-"); now.Den >= t.rates[at][first].Den {
		t.rates[at][first] = rateOfBuild{Fraction: now, programs: p.Build.Programs}
	}
}

// rateOf leaves out the runs that another finding has ended, so the fix of that one does not look like growth.
func (p *PlanResult) rateOf(identity, scenario string) (rate Fraction) {
	for _, s := range p.Tally.Sightings {
		if s.Identity == identity && s.Scenario == scenario && s.Known != "" {
			rate.Num = plus(rate.Num, s.Runs)
		}
	}
	runs := p.Tally.Scenarios[scenario]
	whole := runs.Passed - min(runs.CutShort, runs.Passed)
	if CutsShort(identity) {
		whole = plus(whole, rate.Num)
	}
	rate.Den = max(whole, rate.Num)
	return rate
}

func hasGrown(before, now Fraction) bool {
	if before.Den == 0 || now.Num == 0 {
		return false
	}
	hasDoubled := float64(now.Num)*float64(before.Den) >= leastGrowth*float64(before.Num)*float64(now.Den)
	return hasDoubled && chanceOf(before, now) < falseAlarms
}

// chanceOf is Fisher's exact test with one side: the probability of at least so many failing runs now, if both builds have one rate.
func chanceOf(before, now Fraction) (sum float64) {
	logChoices := func(n, k float64) float64 {
		all, _ := math.Lgamma(n + 1)
		taken, _ := math.Lgamma(k + 1)
		left, _ := math.Lgamma(n - k + 1)
		return all - taken - left
	}
	earlier, later, failing := float64(before.Den), float64(now.Den), float64(before.Num)+float64(now.Num)
	for k := float64(now.Num); k <= min(failing, later); k++ {
		term := math.Exp(logChoices(later, k) + logChoices(earlier, failing-k) - logChoices(earlier+later, failing))
		if sum += term; term <= sum*1e-9 { // the terms fall from here on
			break
		}
	}
	return sum
}
