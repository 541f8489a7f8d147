package nightreport

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/check/names"
	"raftsim/internal/run/origin"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Finding is a finding and its state in the night.
type Finding struct {
	Identity string        `json:"identity"`
	Rule     string        `json:"signature"`
	State    store.State   `json:"state"`
	Counts   bool          `json:"counts"`            // it keeps the night from being green
	Entry    *store.Entry  `json:"entry,omitempty"`   // that accepted it when it was last seen
	Growth   *store.Growth `json:"growth,omitempty"`  // of its rate in the last night, although it is known
	Callers  string        `json:"callers,omitempty"` // the checksums of a missing sync
	Limits   names.Limits  `json:"limits,omitzero"`   // the keys of an entry that covers it
	News     string        `json:"news,omitempty"`    // see store.Finding
	Cause    string        `json:"cause,omitempty"`   // its call and lines, for people
	Detail   string        `json:"detail"`
	Runs     uint64        `json:"runs"`  // of the night that showed it
	Tried    uint64        `json:"tried"` // runs of the night in its scenarios
	// Its rate since it was new or back again is RateHits of RateRuns.
	RateHits   uint64   `json:"rate_hits"`
	RateRuns   uint64   `json:"rate_runs"`
	Nights     uint64   `json:"nights"` // in which it was seen
	First      Seen     `json:"first"`
	Last       Seen     `json:"last"`
	FixedIn    Seen     `json:"fixed_in,omitzero"`
	GoneIn     Seen     `json:"gone_in,omitzero"`
	Changed    []string `json:"changed,omitempty"` // see store.Finding.Changed
	Clean      uint64   `json:"clean_runs"`        // on other builds, since it was last seen
	Needed     uint64   `json:"clean_runs_needed"`
	Lacking    []string `json:"not_clean_because,omitempty"` // see store.Finding.Lacking
	UpgradedIn string   `json:"upgraded_in,omitempty"`       // see store.Finding.UpgradedIn
	IsSearched bool     `json:"search_unfinished,omitempty"` // see store.Finding
	Scenarios  []string `json:"scenarios"`
	// Scenario and Seed name a run that showed it. Seed is "" if only a stored case did.
	Scenario string             `json:"scenario,omitempty"`
	Seed     string             `json:"seed,omitempty"`
	Case     *Case              `json:"case,omitempty"`
	Others   []Case             `json:"other_cases,omitempty"`   // small cases that need other things
	Further  []Case             `json:"further_cases,omitempty"` // whole runs with other fingerprints
	Replays  []store.Replay     `json:"replays,omitempty"`       // of stored cases, in the night
	Commands []campaign.Command `json:"commands"`

	earlier         []string // see store.Finding
	expired         string   // the place of an entry that no longer accepts it
	backIn          string   // the night in which it was last back again
	rateNights      uint64   // in which it was seen since it was new or back again
	knownBefore     string   // see store.Case.KnownBefore
	isOfWebAssembly bool     // see store.Finding
}

// Seen is a night and its build.
type Seen struct {
	Night string      `json:"night"`
	Build store.Build `json:"build"`
}

// Case is a stored case of a finding.
type Case struct {
	File        string        `json:"file"`                // as commands name it
	Page        string        `json:"page,omitempty"`      // of the viewer; it may show another case of the finding
	Size        string        `json:"size,omitempty"`      // "2 disturbances, 3 operations"; "" if the case was not shrunk
	Shrunk      bool          `json:"shrunk"`              // the search for a smaller case has finished
	IsCutShort  bool          `json:"cut_short,omitempty"` // the search for the cause is unfinished
	Explanation string        `json:"explanation,omitempty"`
	Needs       *store.Needs  `json:"needs,omitempty"`   // nil if the case is not small
	Differs     string        `json:"differs,omitempty"` // what tells a further case from another run
	Origin      origin.Origin `json:"origin,omitzero"`

	fileLink, pageLink string
	scenario, seed     string   // of the run from which the case comes
	stuck              bool     // see store.Case.Stuck
	brief              []string // see store.Case.Brief
	isOfWebAssembly    bool     // see store.Case
}

// states are in the order of a report.
var states = []store.State{store.New, store.BackAgain, store.Known, store.NotSeen, store.Gone, store.Fixed}

func findings(h *store.History, p Place) []Finding {
	all := make([]Finding, len(h.Findings))
	for i := range h.Findings {
		all[i] = finding(&h.Findings[i], h.Last(), p)
		for n, night := range h.Findings[i].Nights {
			if night.State == store.BackAgain {
				all[i].backIn = h.Nights[n].Name
			}
		}
	}
	night := make(map[string]int)
	for i := range h.Nights {
		night[h.Nights[i].Name] = i
	}
	// The history has those that count first, and they stay first within their state.
	slices.SortStableFunc(all, func(a, b Finding) int {
		if a.State == b.State && a.closedIn() != "" {
			return night[b.closedIn()] - night[a.closedIn()]
		}
		return cmp.Or(slices.Index(states, a.State)-slices.Index(states, b.State), night[b.Last.Night]-night[a.Last.Night])
	})
	return all
}

func finding(from *store.Finding, last *store.Night, p Place) Finding {
	f := Finding{
		Identity: from.Identity, Rule: from.Rule, State: from.State, Counts: from.Counts, Entry: from.Entry, Growth: from.Growth, Callers: from.Callers, Cause: from.Cause, Limits: from.Limits, News: from.News,
		earlier: from.Earlier, Detail: from.Detail,
		RateHits: from.Hits, RateRuns: from.Runs, First: Seen(from.First), Last: Seen(from.Last), FixedIn: Seen(from.FixedIn),
		Clean: from.Clean, Needed: from.Needed, Lacking: from.Lacking, Scenarios: from.Scenarios, Replays: from.Replays, Commands: []campaign.Command{},
		GoneIn: Seen(from.GoneIn), Changed: from.Changed, UpgradedIn: from.UpgradedIn, IsSearched: from.IsSearched, isOfWebAssembly: from.IsOfWebAssembly,
	}
	for _, night := range from.Nights {
		f.Runs = night.Runs // the last one stays
		if night.State == store.BackAgain {
			f.rateNights = 0
		}
		if isSeen(night.State) {
			f.Nights++
			f.rateNights++
		}
	}
	for _, name := range from.Scenarios {
		f.Tried += last.Tally.RunsFor(from, name).Judged()
	}
	if from.Hits > 0 {
		f.Scenario, f.Seed = from.Scenario, scenarios.FormatSeed(from.Seed)
	}
	if from.Hits > 0 && !from.IsOfWebAssembly {
		f.Commands = p.seedCommands(from.Scenario, from.Seed, from.Set)
	}
	if f.Case = p.caseOf(from.Case); f.Case != nil {
		f.Detail = cmp.Or(from.Case.Detail, f.Detail) // it fits the explanation and the commands
		if !f.Case.isOfWebAssembly {
			f.Commands = p.caseCommands(f.Case)
		}
		if from.Case.Night == last.Name { // a later night can have another known list
			f.knownBefore = from.Case.KnownBefore
		}
	}
	for i := range from.Others {
		if c := p.caseOf(&from.Others[i]); c != nil {
			f.Others = append(f.Others, *c)
			f.explainLast(p, c)
		}
	}
	for _, further := range from.Further {
		if c := p.caseOf(&further.Case); c != nil {
			c.Differs = further.Differs
			f.Further = append(f.Further, *c)
			f.explainLast(p, c)
		}
	}
	return f
}

// explainLast adds the command for the last of Others and Further.
func (f *Finding) explainLast(p Place, c *Case) {
	if !c.isOfWebAssembly {
		f.Commands = append(f.Commands, p.command(fmt.Sprint("case ", len(f.Others)+len(f.Further)+1), "explain", c))
	}
}

// caseOf returns nil for nil, and if the store lacks the seed file.
func (p Place) caseOf(from *store.Case) *Case {
	if from == nil {
		return nil
	}
	c := &Case{Size: from.SizeWords, Shrunk: from.Shrunk, IsCutShort: from.IsCutShort, Explanation: from.Explanation, Needs: from.Needs, stuck: from.Stuck, brief: from.Brief}
	c.Origin, c.isOfWebAssembly = origin.Parse(from.Origin), from.IsOfWebAssembly
	c.scenario, c.seed = from.Scenario, scenarios.FormatSeed(from.Seed)
	if c.File, c.fileLink = p.locate(from.File); c.File == "" {
		return nil
	}
	c.Page, c.pageLink = p.locate(from.Page)
	return c
}

// needs returns what each small case needs.
func (f *Finding) needs() (all []string) {
	if f.Case != nil && f.Case.Needs != nil {
		all = append(all, f.Case.Needs.String())
	}
	for _, c := range f.Others {
		all = append(all, c.Needs.String())
	}
	return all
}

// closedIn returns the night since which the finding is fixed or gone, or "" if it is open.
func (f *Finding) closedIn() string {
	if f.State != store.Fixed && f.State != store.Gone {
		return ""
	}
	return cmp.Or(f.FixedIn.Night, f.GoneIn.Night)
}

// isSeen reports whether a night with this state of a finding has shown the finding.
func isSeen(s store.State) bool { return s == store.New || s == store.BackAgain || s == store.Known }

// hidden reports whether only a broad entry accepts the finding: one for a rule, or with the name of an earlier version.
func (f *Finding) hidden() bool { return f.Entry != nil && !f.Entry.Means(f.Identity) }
