package store

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
)

// confidence is -ln(0.01). A finding with the rate p stays away from confidence/p runs with a
// probability of 1 %.
const confidence = 4.6

// ruleOfClients is the only rule that a change of a client mends.
const ruleOfClients = "CRASH/client-ended"

// memory follows all findings through the nights.
type memory struct {
	nights   int
	tracks   map[string]*track
	shelf    shelf
	silent   map[string]bool           // by Case.ID: its last replay did not show its finding
	hidden   map[Entry]map[string]bool // by Entry.key: identities
	accepted map[Entry]uint64          // by Entry.key: runs in the latest night
	plans    map[setting][]*planFiles  // of the earlier nights; see growth.go
}

func newMemory(nights int) *memory {
	return &memory{
		nights: nights, tracks: map[string]*track{}, shelf: shelf{}, silent: map[string]bool{},
		hidden: map[Entry]map[string]bool{}, accepted: map[Entry]uint64{}, plans: map[setting][]*planFiles{},
	}
}

// place is a scenario with the options of --set, Build.Draws and Build.Architecture. Only runs of the same place have the same rate.
type place struct{ scenario, set, architecture string }

func placeOf(scenario string, set []string, b Build) place {
	return place{scenario: scenario, set: strings.Join(set, "\n") + b.Draws, architecture: b.Architecture}
}

// batch names runs that may repeat each other, because they have the same seeds. Most edits give a new
// build with the same runs.
type batch struct {
	place
	firstSeed string
}

// track is a finding with what decides its next state.
type track struct {
	Finding
	builds      map[string]bool     // that have shown it, by Build.programs and Build.Servers
	hits, runs  map[place]uint64    // of its rate; hits has 0 where only a case has shown it
	since       map[place]uint64    // runs on other builds since it was last seen
	clean       map[batch]uint64    // those of its places that passed
	proving     map[batch]uint64    // the clean ones whose checks have shown it
	checks      map[string][]Checks // by scenario: those that have shown it
	scopes      map[string][]Scope  // by scenario: those in which it has shown
	tests       map[string][]string // by scenario: those that must pass in a clean run
	work        []string            // of evidence.Counts.Attempts, in the nights that have shown it
	inRuntime   [olderRuntimes]bool // the last builds with that one have the bug, and none with a newer one has tested it yet
	olderSearch bool                // its rate is from runs of an older runtime, and the store has gone on to a newer one
	search      int                 // Build.Search of the first runs of its rate
	otherSearch bool                // clean runs have had another one
	replayed    bool                // a stored case has shown it, and no replay says otherwise yet
	pending     map[string]bool     // by Case.ID: Search.IsPending, since it was last seen
	lacksTests  string              // the Detail of a case with Replay.LacksTests, in the last night that has replayed one
	renamed     bool                // its identity is a former one, and other tracks have its findings
	upgraded    map[string]bool     // with renamed: the builds of the first night with new names
	wasOpen     bool                // a night has shown one of those names, and it was not fixed
	rates       map[ratedRuns]rate  // see growth.go
	hadFormer   bool                // an earlier version gave it another identity
}

// blame notes that a build has the bug.
func (t *track) blame(b Build) {
	t.builds[b.programs()] = true
	if b.Servers != "" {
		t.builds[b.Servers] = true
	}
}

// isIn reports whether a build is known to have the bug. Another client may only fail to notice it, so that mends
// nothing but the crash of a client.
func (t *track) isIn(b Build) bool {
	return t.builds[b.programs()] || b.Servers != "" && t.builds[b.Servers] && t.Rule != ruleOfClients
}

// sight is a sighting in runs, in a replay or in a case.
type sight struct {
	Sighting
	build    Build
	set      []string
	scope    Scope
	passed   evidence.ByName // the tests of its plan
	attempts evidence.ByName // of its plan
	entry    *Entry          // that accepted it
	replay   bool            // it has no seed
}

// add takes night i, and returns the findings that count in it.
func (m *memory) add(i int, c *contents) (counting []Finding) {
	m.shelf.add(c.cases)
	clear(m.accepted)
	sights := c.sights()
	seen, former := make(map[string][]sight), m.formerNames(c, sights)
	for _, s := range sights {
		seen[s.Identity] = append(seen[s.Identity], s)
		if m.tracks[s.Identity] == nil {
			m.tracks[s.Identity] = m.newTrack(s.Identity, s.build, c.naming(), m.pastOf(former[s.Identity]))
			m.tracks[s.Identity].hadFormer = former[s.Identity].identity != ""
		}
		if s.entry != nil {
			key := s.entry.key()
			if m.hidden[key] == nil {
				m.hidden[key] = map[string]bool{}
			}
			m.hidden[key][s.Identity], m.accepted[key] = true, plus(m.accepted[key], s.Runs)
		}
	}
	m.rename(c, seen, former)
	for _, p := range c.plans {
		for identity := range p.Tally.Also {
			if t := m.tracks[identity]; t != nil {
				t.blame(p.Build) // another violation came first, but the bug is there
			}
		}
	}
	m.noteEarlier(c)
	m.noteReplays(c)
	m.noteSearches(c)
	for identity, t := range m.tracks {
		t.followRuntime(c, seen[identity])
		if sights := seen[identity]; sights != nil {
			t.see(c, sights, &t.Nights[i])
			t.settleSearches(true)
		} else {
			t.settleSearches(false)
			t.miss(c)
		}
		t.compareRates(c, m.plans)
		if t.Nights[i].State = t.State; t.Counts && !t.renamed {
			counting = append(counting, t.Finding)
		}
	}
	m.noteSettings(c)
	slices.SortFunc(counting, gravestFirst)
	return counting
}

func (m *memory) noteReplays(c *contents) {
	var replays []Replay
	for _, p := range c.plans {
		replays = append(replays, p.Replays...)
		for _, r := range p.Replays {
			m.silent[r.Case] = true
			t := m.tracks[r.Identity]
			if t != nil && r.SamePrograms {
				t.blame(p.Build)
			}
			if t != nil && r.Outcome != Unreadable && t.otherArchitecture(p.Build) == "" {
				t.replayed, t.lacksTests = false, ""
			}
		}
	}
	for _, r := range replays {
		if t := m.tracks[r.Identity]; t != nil && r.shown() == r.Identity {
			m.silent[r.Case], t.replayed = false, true
		} else if t != nil && r.LacksTests() {
			t.lacksTests = r.Detail
		}
	}
}

// sights returns all sightings of a night.
func (c *contents) sights() (all []sight) {
	for _, p := range c.plans {
		for _, s := range p.Tally.Sightings {
			if _, ofSetup := p.Tally.Setup[s.Identity]; ofSetup && !slices.Contains(p.Scenarios, s.Scenario) {
				all = append(all, p.setupSights(s)...)
				continue
			}
			all = append(all, sight{
				Sighting: s, build: p.Build, set: p.Set, scope: p.Scopes[s.Scenario], entry: p.entry(s.Known),
				passed: p.Tally.Evidence.Passed, attempts: p.Tally.Evidence.Attempts(),
			})
		}
		for _, r := range p.Replays {
			if identity := r.shown(); identity != "" {
				s := Sighting{Identity: identity, Scenario: r.Scenario, Detail: r.Detail, Test: r.Test}
				all = append(all, sight{Sighting: s, build: p.Build, set: p.Set, scope: p.Scopes[r.Scenario], passed: p.Tally.Evidence.Passed, entry: p.entry(r.Known), replay: true})
			}
		}
	}
	for _, k := range c.cases {
		if c.tallied(&k.Case) {
			continue
		}
		plan := new(Plan)
		if at := slices.IndexFunc(c.plans, func(p *planFiles) bool { return p.Build == k.Build }); at >= 0 {
			plan = &c.plans[at].Plan
		}
		s := Sighting{Identity: k.Identity, Scenario: k.Scenario, Seed: k.Seed, Detail: k.Detail, Test: k.Test}
		all = append(all, sight{Sighting: s, build: k.Build, set: k.Set, scope: plan.Scopes[k.Scenario], entry: plan.entry(k.Known)})
	}
	return all
}

// setupSights returns the finding of the run without faults as that of a case, in each scenario of the plan. Each build
// gets that run again, so the runs of any scenario can call it fixed.
func (p *planFiles) setupSights(s Sighting) []sight {
	s.Runs = 0
	all := []sight{{Sighting: s, build: p.Build}}
	for _, scenario := range p.Scenarios {
		s.Scenario = scenario
		all = append(all, sight{Sighting: s, build: p.Build, set: p.Set, scope: p.Scopes[scenario], replay: true})
	}
	return all
}

// entry returns the entry at a place, or nil for "". An entry that the plan does not have is broad.
func (p *Plan) entry(place string) *Entry {
	if place == "" {
		return nil
	}
	if at := slices.IndexFunc(p.Known, func(e Entry) bool { return e.Place == place }); at >= 0 {
		return &p.Known[at]
	}
	return &Entry{Place: place}
}

// see takes a night that has shown the finding.
func (t *track) see(c *contents, sights []sight, tonight *FindingNight) {
	best := slices.MinFunc(sights, func(a, b sight) int {
		return cmp.Or(trueFirst(!a.replay, !b.replay), trueFirst(a.entry == nil, b.entry == nil), cmp.Compare(a.Seed, b.Seed))
	})
	t.Last, t.UpgradedIn = Seen{c.night, best.build}, ""
	switch t.State {
	case "":
		t.State, t.First = New, t.Last
	case Fixed, Gone:
		t.State = BackAgain
	default:
		t.State = Known
	}
	if t.State != Known {
		t.hits, t.runs, t.since = map[place]uint64{}, map[place]uint64{}, map[place]uint64{}
		t.search, t.otherSearch = best.build.Search, false
	}
	if !best.replay || t.State == New {
		t.Scenario, t.Seed, t.Set, t.Detail = best.Scenario, best.Seed, best.set, best.Detail
	}

	combine(&t.runs, t.since, plus) // they were not clean: the bug was still there
	clear(t.since)
	t.clean, t.proving, t.Lacking, t.Changed = map[batch]uint64{}, map[batch]uint64{}, nil, nil
	for _, p := range c.plans {
		t.Callers = names.JoinChecksums(t.Callers, p.Tally.Callers[t.Identity])
		t.Cause = cmp.Or(p.Tally.Causes[t.Identity], t.Cause)
	}
	t.noteLimits(c)
	t.noteEngine(c, sights)
	t.noteChecks(c, sights)
	t.noteScopes(sights)
	t.noteWork(sights)
	t.noteTests(sights)
	for _, s := range sights {
		at := placeOf(s.Scenario, s.set, s.build)
		t.blame(s.build)
		t.hits[at], tonight.Runs = plus(t.hits[at], s.Runs), plus(tonight.Runs, s.Runs)
	}
	for _, p := range c.plans {
		if t.isIn(p.Build) {
			p.addRuns(&t.Finding, t.runs)
		} else {
			p.addRuns(&t.Finding, t.since) // this build may have the fix
		}
	}
	t.measure(t.clean)

	// A sighting that counts wins, then an entry that names the finding.
	t.Entry = slices.MinFunc(sights, func(a, b sight) int {
		return cmp.Or(trueFirst(a.entry == nil, b.entry == nil), trueFirst(a.entry != nil && a.entry.Finding != "", b.entry != nil && b.entry.Finding != ""))
	}).entry
	broad := t.Entry != nil && t.isBroad(t.Entry)
	isNews := t.State == New && !t.wasOpen
	t.Counts = t.Entry == nil || t.State == BackAgain || isNews && broad
}

// noteLimits compares what a night has shown of the finding with the entries that name it.
func (t *track) noteLimits(c *contents) {
	var seen, listed names.Limits
	place := ""
	for _, p := range c.plans {
		seen = seen.With(p.Tally.Limits[t.Identity])
		for _, e := range p.Known {
			if e.Finding == t.Identity {
				listed, place = listed.With(e.Named().Limits), e.Place
			}
		}
	}
	t.Limits, t.News = listed.With(seen), ""
	if news := listed.News(seen); news != "" {
		t.News = place + " does not cover " + news
	}
}

func (p *PlanResult) addRuns(f *Finding, to map[place]uint64) {
	for scenario := range p.Tally.Scenarios {
		at := placeOf(scenario, p.Set, p.Build)
		to[at] = plus(to[at], p.Tally.RunsFor(f, scenario).Judged())
	}
}

// clean returns the number of passed runs that could have shown a finding: no known finding has
// cut them short, and none has its rule. Where the tally cannot tell, each sighting counts as a run of its own.
func (p *PlanResult) clean(f *Finding, scenario string) uint64 {
	var cutShort, sameRule uint64
	for _, s := range p.Tally.Sightings {
		switch its, _, _ := strings.Cut(s.Identity, ": "); {
		case s.Known == "" || s.Scenario != scenario:
		case CutsShort(s.Identity):
			cutShort = plus(cutShort, s.Runs)
		case its == f.Rule:
			sameRule = plus(sameRule, s.Runs)
		}
	}
	r := p.Tally.RunsFor(f, scenario)
	whole := r.Passed - min(cmp.Or(r.CutShort, cutShort), r.Passed)
	return whole - min(sameRule, whole)
}

// miss takes a night that has not shown the finding.
func (t *track) miss(c *contents) {
	if t.Counts = false; t.State == Fixed {
		return
	}
	t.Lacking = nil
	var other Build
	for _, p := range c.plans {
		if p.Build.programs() == "" { // it may be any build
			continue
		}
		if t.IsOfWebAssembly && !p.RanWebAssembly() {
			t.Lacking = append(t.Lacking, lacksWebAssembly)
			continue
		}
		if lacking := t.otherArchitecture(p.Build); lacking != "" {
			t.Lacking = append(t.Lacking, lacking)
			continue
		}
		if t.isIn(p.Build) {
			t.blame(p.Build) // an older night names no servers
			p.addRuns(&t.Finding, t.runs)
			continue
		}
		other, t.UpgradedIn = p.Build, ""
		t.otherSearch = t.otherSearch || p.Build.Search != t.search
		p.addRuns(&t.Finding, t.since)
		first, _, _ := strings.Cut(p.Seeds, "-")
		for scenario := range p.Tally.Scenarios {
			b := batch{placeOf(scenario, p.Set, p.Build), first}
			if _, its := t.hits[b.place]; !its {
				continue
			}
			clean, idle := t.withWork(p.clean(&t.Finding, scenario), &p.Tally.Evidence)
			lacking := append(t.lackingIn(scenario, p.Scopes[scenario]), idle...)
			without, tests := t.withoutTests(scenario, p.Tally.Scenarios[scenario].Judged(), p.Tally.Evidence.Passed)
			if len(lacking) == 0 && clean > without {
				changed := t.changedIn(scenario, p.Checks[scenario])
				if t.lacksTests != "" { // an earlier test may have left the cause
					changed = append(changed, "the tests that a stored case runs ("+t.lacksTests+")")
				}
				t.addClean(b, clean-without, changed)
			}
			t.Lacking = slices.Concat(t.Lacking, lacking, tests)
		}
	}
	t.Lacking = slices.Compact(slices.Sorted(slices.Values(t.Lacking)))
	t.settle(Seen{c.night, other})
}

// addClean takes the clean runs of a batch, and the checks that have changed for them.
func (t *track) addClean(b batch, runs uint64, changed []string) {
	t.clean[b] = max(t.clean[b], runs)
	if len(changed) == 0 {
		t.proving[b] = max(t.proving[b], runs)
	}
	t.Changed = slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.Changed, changed))))
}

// settle sets the state after a night without the finding. now has no build if all builds of that night have the bug.
func (t *track) settle(now Seen) {
	suffice := func(clean map[batch]uint64) bool {
		t.measure(clean)
		return t.Clean >= t.Needed && !t.replayed && !t.IsSearched && now.Build != (Build{})
	}
	switch {
	case suffice(t.proving):
		t.State, t.FixedIn, t.GoneIn = Fixed, now, Seen{}
		t.clean, t.proving, t.Lacking, t.Changed = nil, nil, nil, nil
	case suffice(t.clean) && t.State != Gone:
		t.State, t.FixedIn, t.GoneIn = Gone, Seen{}, now
	case t.State != Gone:
		t.State = NotSeen
	}
}

// measure sets the rate, the clean runs, and the number of them that a fix needs. Each place has its
// own rate, so runs of a scenario that seldom showed the finding prove little.
func (t *track) measure(batches map[batch]uint64) {
	places := slices.SortedFunc(maps.Keys(t.hits), func(a, b place) int {
		return cmp.Or(strings.Compare(a.scenario, b.scenario), strings.Compare(a.set, b.set), strings.Compare(a.architecture, b.architecture))
	})
	// If only cases have shown it, its rate is at most one in all runs.
	var anyRuns uint64
	for _, runs := range t.runs {
		anyRuns = plus(anyRuns, runs)
	}
	inRuns := slices.ContainsFunc(places, func(at place) bool { return t.hits[at] > 0 })
	clean := make(map[place]uint64)
	for b, runs := range batches {
		clean[b.place] = plus(clean[b.place], runs)
	}
	t.Hits, t.Runs, t.Clean, t.Scenarios = 0, 0, 0, nil
	var expected float64 // runs among the clean ones that would have shown it
	for _, at := range places {
		hits, runs := t.hits[at], t.runs[at]
		if inRuns && hits == 0 {
			continue
		}
		t.Hits, t.Runs, t.Clean = plus(t.Hits, hits), plus(t.Runs, runs), plus(t.Clean, clean[at])
		t.Scenarios = append(t.Scenarios, at.scenario)
		if !inRuns {
			hits, runs = 1, anyRuns
		}
		expected += float64(float64(clean[at]) * float64(hits) / float64(max(runs, hits)))
	}
	t.Scenarios = slices.Compact(t.Scenarios)
	perHit := float64(max(anyRuns, 1))
	if expected > 0 {
		perHit = float64(t.Clean) / expected
	} else if inRuns {
		perHit = float64(max(t.Runs, t.Hits)) / float64(t.Hits)
	}
	if t.olderSearch { // the seeds of runtime 2 can show a bug half as often, above all with many servers
		perHit *= 2
	}
	if t.otherSearch { // version 2 gives some faults to a third of the runs that version 1 gave to all
		perHit *= 3
	}
	t.Needed = uint64(min(math.Ceil(confidence*perHit*(1-1e-12)), 1<<63)) // a rounding error must not ask for one more run
}
