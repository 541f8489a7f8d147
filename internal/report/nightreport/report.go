// Package nightreport makes the report about a night of a store.
//
// [New] takes the facts from a history. They are the JSON form of the report. [Report.Outline] puts
// them into words, and all other forms are made from the outline. Text from a store is untrusted, so
// the outline has only printable text of limited length.
package nightreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/report/faultname"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/origin"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Report has the facts about the last night of a history.
type Report struct {
	Night      string          `json:"night"` // "" if the store has no nights
	Green      bool            `json:"green"`
	Reasons    []Reason        `json:"reasons"` // why the night is not green, the gravest first
	Plans      []Plan          `json:"plans"`
	Tested     []string        `json:"tested,omitempty"`        // older stores do not say it
	Origins    []origin.Origin `json:"origins,omitempty"`       // of the builds; older stores have none
	Absent     int             `json:"absent_shards,omitempty"` // expected, but without a plan in the store
	Lost       bool            `json:"store_lost,omitempty"`    // earlier nights were expected, but the store has none
	Gap        uint64          `json:"nights_lost,omitempty"`   // right before this one
	Unreplayed []store.Replay  `json:"unreadable_cases,omitempty"`
	Findings   []Finding       `json:"findings"`         // new, back again, known, not seen, gone, fixed
	Causes     []Cause         `json:"causes,omitempty"` // the worst first
	// Setup has the violation of a failed run without faults before a campaign: by identity, the advice.
	Setup map[string]string `json:"setup,omitempty"`
	// These are of the runs of real servers or of Go tests in the night.
	Evidence *evidence.Verdict `json:"evidence,omitempty"`
	Control  *evidence.Control `json:"control,omitempty"`
	// Availability is nil if the night has no operations of clients.
	Availability *Availability `json:"availability,omitempty"`
	// Also has the violations that runs had only besides the one for which they count, with the numbers of those runs.
	Also    map[string]uint64 `json:"also,omitempty"`
	Entries []Entry           `json:"known"`
	// Unreached has the situations and faults that no run of the night reached.
	Unreached  []Unreached `json:"unreached"`
	Exemptions []Exemption `json:"exemptions"`
	Skipped    []Skipped   `json:"skipped"`
	Nights     []Night     `json:"nights"` // oldest first

	code      int
	causes    []cause
	testFlags *summary.TestFlags
	labels    faultname.Labels // empty for other systems than real servers, and for older stores
}

// Reason is a fact that keeps the night from being green.
type Reason struct {
	Code     int    `json:"exit_code"`
	Identity string `json:"identity,omitempty"` // if the reason is a finding
	Text     string `json:"text"`
}

// Plan is one campaign of the night.
type Plan struct {
	Build      store.Build     `json:"build"`
	Scenarios  []string        `json:"scenarios"`
	Set        []string        `json:"set,omitempty"`
	Seeds      string          `json:"seeds"`
	Shards     int             `json:"shards"`
	Missing    []int           `json:"missing_shards,omitempty"`
	Unfinished []int           `json:"unfinished_shards,omitempty"` // they died, or still run
	Failures   []store.Failure `json:"failed_shards,omitempty"`
	Runs       uint64          `json:"runs"`
	Used       time.Duration   `json:"used_ns"` // by all shards

	// Flags select its real servers, and are quoted for a shell. Older stores have none.
	Flags []string `json:"flags,omitempty"`
	// Availability is nil if the campaign has no operations of clients.
	Availability *Availability `json:"availability,omitempty"`
}

// Night has the sums of one night.
type Night struct {
	Name         string    `json:"name"`
	Started      time.Time `json:"started,omitzero"`
	Code         int       `json:"exit_code"`
	Digest       string    `json:"digest"`
	Passed       uint64    `json:"passed"` // also runs with known violations only
	Violated     uint64    `json:"violated"`
	Inconclusive uint64    `json:"inconclusive"`
	Failed       uint64    `json:"failed"`  // the harness failed
	Refused      uint64    `json:"refused"` // left out, because --set does not fit
	New          uint64    `json:"new"`     // findings, like the next two
	BackAgain    uint64    `json:"back_again"`
	Known        uint64    `json:"known"`
	Reached      uint64    `json:"situations_reached"`
	Situations   uint64    `json:"situations"`
}

// Runs returns the number of runs that were made.
func (n Night) Runs() uint64 { return n.Passed + n.Violated + n.Inconclusive + n.Failed }

// Entry is a known entry, with the findings that it hides.
type Entry struct {
	store.Entry
	Expired bool     `json:"expired"` // before the night began; then it hides nothing
	Runs    uint64   `json:"runs"`    // of the night
	Hides   []string `json:"hides"`   // in any night
	New     []string `json:"new"`     // those of them that are new
	Broad   bool     `json:"broad"`   // it does not name all of them
}

// Unreached is a counter that is 0 in the night.
type Unreached struct {
	store.Word
	Never       bool `json:"never"`                  // it is 0 in all nights
	SwitchedOff bool `json:"switched_off,omitempty"` // a fault that could not strike in the night
}

// Exemption is something that the judges did not judge in some runs of the night.
type Exemption struct {
	Name string `json:"name"`
	Doc  string `json:"doc"`
	Runs uint64 `json:"runs"`
}

// Skipped is a file of the store that could not be used.
type Skipped struct {
	Path  string `json:"path"`
	Night string `json:"night,omitempty"`
	Why   string `json:"why"`
}

// groupMilestones has the counters of the situations that real servers report.
const groupMilestones = "milestones"

func isSituation(group string) bool {
	return group == campaign.GroupCases || group == campaign.GroupMoments || group == groupMilestones
}

// New returns the report about the last night of h.
func New(h *store.History, p Place) *Report {
	verdict := h.Verdict()
	r := &Report{
		Green: verdict.Code == 0, code: verdict.Code, Findings: findings(h, p), Nights: nights(h),
		Reasons: []Reason{}, Plans: []Plan{}, Entries: []Entry{}, Unreached: []Unreached{}, Exemptions: []Exemption{}, Skipped: []Skipped{},
	}
	for _, why := range verdict.Reasons {
		r.Reasons = append(r.Reasons, Reason{Code: why.Code, Identity: why.Identity, Text: why.Text})
	}
	for _, e := range h.Entries {
		r.addEntry(e, h.Last().Started)
	}
	for _, s := range h.Skipped {
		r.Skipped = append(r.Skipped, Skipped{Path: s.Path, Night: s.Night, Why: s.Why})
	}
	last := h.Last()
	if last == nil {
		return r
	}
	r.Night, r.Absent, r.Lost, r.Gap = last.Name, last.Absent, last.Lost, last.Gap
	r.Unreplayed = slices.DeleteFunc(slices.Clone(last.Replays), func(c store.Replay) bool { return c.Outcome != store.Unreadable })
	for i := range last.Plans {
		served := availability(last.Plans[i:i+1], h.Words, p)
		p := &last.Plans[i]
		runs := p.Tally.Total()
		flags, _ := flagsOf(&p.Plan, h.Words)
		r.Plans = append(r.Plans, Plan{
			Build: p.Build, Scenarios: p.Scenarios, Set: p.Set, Seeds: p.Seeds, Shards: p.Shards, Flags: flags, Availability: served,
			Missing: p.Missing, Unfinished: p.Unfinished, Failures: p.Failures, Runs: runs.Judged() + runs.Failed, Used: p.Used,
		})
	}
	for _, w := range h.Words {
		if w.Group == store.GroupTested {
			r.Tested = append(r.Tested, w.Name)
		}
		if w.Group == store.GroupOrigins && w.Doc == last.Name {
			r.Origins = append(r.Origins, origin.Parse(w.Name))
		}
	}
	r.causes, r.Setup = causes(r.Findings, &last.Tally), last.Tally.Setup
	r.Causes = named(r.causes)
	r.Evidence, r.Control = evidence.Judge(&last.Tally.Evidence), last.Tally.Control
	if r.Evidence != nil {
		r.Evidence.Sentence += sinceLastNew(r.Nights)
	}
	r.Availability, r.testFlags = availability(last.Plans, h.Words, p), testFlagsOf(last.Plans)
	r.Also = maps.Clone(last.Tally.Also)
	for _, s := range last.Tally.Sightings {
		delete(r.Also, s.Identity)
	}
	r.addGaps(h, &last.Tally)
	return r
}

// sinceLastNew returns the end of the sentence about the evidence, or "" if no night had a new finding.
func sinceLastNew(nights []Night) string {
	var runs uint64
	for _, n := range slices.Backward(nights) {
		if n.New > 0 && runs == 0 {
			return "; last new finding in night " + n.Name
		} else if n.New > 0 {
			return fmt.Sprintf("; last new finding in night %s, and none in the %d runs since", n.Name, runs)
		}
		runs += n.Runs()
	}
	return ""
}

// addEntry adds an entry of a night that began at a time, which may be zero.
func (r *Report) addEntry(e store.EntryUse, began time.Time) {
	if e.Expires == "" || e.Expires >= began.UTC().Format(time.DateOnly) || e.Runs > 0 {
		broad := slices.ContainsFunc(e.Hides, func(identity string) bool { return !e.Means(identity) }) || e.Named().LacksLimits()
		r.Entries = append(r.Entries, Entry{Entry: e.Entry, Runs: e.Runs, Broad: broad, Hides: append([]string{}, e.Hides...), New: append([]string{}, e.New...)})
		return
	}
	r.Entries = append(r.Entries, Entry{Entry: e.Entry, Expired: true, Hides: []string{}, New: []string{}})
	for i := range r.Findings {
		if f := &r.Findings[i]; f.Entry == nil && (f.Identity == e.Finding || slices.Contains(e.Hides, f.Identity)) {
			f.expired = e.Place
		}
	}
}

// Last returns the sums of the night that the report is about.
func (r *Report) Last() Night {
	if len(r.Nights) == 0 {
		return Night{}
	}
	return r.Nights[len(r.Nights)-1]
}

// addGaps adds what the runs of a tally did not reach or judge.
func (r *Report) addGaps(h *store.History, t *store.Tally) {
	docs := make(map[string]string)
	r.labels = make(faultname.Labels)
	for _, w := range h.Words {
		if w.Group == store.GroupLabels {
			r.labels[w.Name] = w.Doc
		}
		if w.Group == store.GroupExemptions {
			docs[w.Name] = w.Doc
		}
		fault := w.Group == campaign.GroupFaults
		if count, counted := t.Counters[w.Name]; counted && count == 0 && (fault || isSituation(w.Group)) {
			_, never := slices.BinarySearch(h.NeverReached, w.Name)
			permitted := slices.Contains(h.Words, store.Word{Name: w.Name, Group: store.GroupPermitted})
			r.Unreached = append(r.Unreached, Unreached{Word: w, Never: never, SwitchedOff: fault && !permitted && t.Asked[w.Name] == 0})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.Counters)) {
		if strings.HasPrefix(name, kind.AssertionPrefix) && t.Counters[name] == 0 {
			_, never := slices.BinarySearch(h.NeverReached, name)
			r.Unreached = append(r.Unreached, Unreached{Word: store.Word{Name: name, Group: kind.GroupAssertions, Doc: "never reached, or never true for Sometimes"}, Never: never})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.Exempt)) {
		if runs := t.Exempt[name]; runs > 0 {
			r.Exemptions = append(r.Exemptions, Exemption{Name: name, Doc: cmp.Or(docs[name], name), Runs: runs})
		}
	}
	slices.SortStableFunc(r.Exemptions, func(a, b Exemption) int { return cmp.Compare(b.Runs, a.Runs) })
}

func nights(h *store.History) []Night {
	all := make([]Night, len(h.Nights))
	for i := range h.Nights {
		from := &h.Nights[i]
		runs := from.Tally.Total()
		n := Night{
			Name: from.Name, Started: from.Started, Code: from.Verdict.Code, Digest: scenarios.FormatDigest(from.Tally.Digest),
			Passed: runs.Passed, Violated: runs.Violated, Inconclusive: runs.Inconclusive, Failed: runs.Failed, Refused: runs.Refused,
		}
		for _, w := range h.Words {
			if count, counted := from.Tally.Counters[w.Name]; counted && isSituation(w.Group) {
				n.Situations++
				n.Reached += min(count, 1)
			}
		}
		all[i] = n
	}
	for _, f := range h.Findings {
		for i, night := range f.Nights {
			switch night.State {
			case store.New:
				all[i].New++
			case store.BackAgain:
				all[i].BackAgain++
			case store.Known:
				all[i].Known++
			}
		}
	}
	return all
}
