package nightreport

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/store"
)

// Cause is a group of findings that count, and that probably come from one bug.
type Cause struct {
	Harm     string   `json:"harm"`     // the title of its list
	Findings []string `json:"findings"` // identities, the worst first
	Runs     uint64   `json:"runs"`
}

// cause is a Cause with the whole findings.
type cause struct {
	harm     summary.Harm
	findings []*Finding // the worst first
	runs     uint64
	class    summary.Class // Limit or 0
	refusals []string      // of that class
}

// harmNames are for Cause.Harm and for documents.
var harmNames = [...]string{
	summary.WrongData: "Lost or wrong data", summary.StaysDown: "Servers that stay down", summary.NoProgress: "Standstills",
	summary.Exit: "Exits and panics", summary.FailedTest: "Failed tests",
}

func worseFirst(a, b cause) int {
	return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(a.harm, b.harm), cmp.Compare(b.runs, a.runs))
}

// crashesFirst puts the failed assertions of Go tests after their other failures.
func crashesFirst(a, b *Finding) int {
	const assertion = "TEST/failed"
	return cmp.Compare(evidence.One(a.Rule == assertion), evidence.One(b.Rule == assertion))
}

// causes groups the findings that count in a night with this tally: those that occur together in runs, those that
// lead to the same violation, and those whose small cases have the same needs. It takes O(n²) for n findings.
func causes(findings []Finding, t *store.Tally) (all []cause) {
	limits := cause{harm: summary.FailedTest, class: summary.Limit}
	for i := range findings {
		f := &findings[i]
		switch refusal := t.Refusals[names.Listed(f.Identity)]; {
		case !f.Counts:
		case refusal != "":
			limits.findings, limits.runs = append(limits.findings, f), max(limits.runs, f.Runs)
			limits.refusals = append(limits.refusals, line("%s", refusal))
		default:
			all = append(all, cause{harm: harmOf(f), findings: []*Finding{f}, runs: f.Runs})
		}
	}
	if limits.findings != nil {
		slices.SortStableFunc(limits.findings, crashesFirst)
		all = append(all, limits)
	}
	slices.SortStableFunc(all, worseFirst)
	sharing := make(map[string]*Finding) // by identity or needs
	for _, alone := range slices.Clone(all) {
		f := alone.findings[0]
		if alone.harm == summary.FailedTest { // all have the same needs, and the tests of a run are independent
			continue
		}
		if names.IsOfTrials(f.Identity) { // all need a power loss or a hold, and trials have told them apart
			continue
		}
		for _, shared := range append(f.needs(), f.Identity, companion(f, t)) {
			all = join(all, f, sharing[shared])
			sharing[shared] = f
		}
	}
	slices.SortStableFunc(all, worseFirst)
	return all
}

// named returns the causes with the identities of their findings.
func named(causes []cause) (all []Cause) {
	for _, c := range causes {
		one := Cause{Harm: harmNames[c.harm], Runs: c.runs}
		for _, f := range c.findings {
			one.Findings = append(one.Findings, f.Identity)
		}
		all = append(all, one)
	}
	return all
}

// join moves the later one of the groups of two findings into the earlier one. other may be nil.
func join(all []cause, f, other *Finding) []cause {
	a := slices.IndexFunc(all, func(c cause) bool { return slices.Contains(c.findings, f) })
	b := slices.IndexFunc(all, func(c cause) bool { return slices.Contains(c.findings, other) })
	if a == b || other == nil {
		return all
	}
	to, from := min(a, b), max(a, b)
	all[to].findings = append(all[to].findings, all[from].findings...)
	all[to].runs += all[from].runs
	return slices.Delete(all, from, from+1)
}

// companion returns the violation that the runs of f have most often, and not by chance, or else f itself. It names only
// one, so that a run with two bugs does not join their groups. A standstill is no companion: many bugs end in one.
func companion(f *Finding, t *store.Tally) string {
	best := f.Identity
	var bestBoth, bestRuns uint64
	for _, other := range slices.Sorted(maps.Keys(t.Also)) {
		both, runs := t.Together[store.Pair(f.Identity, other)], t.Also[other]
		for _, s := range t.Sightings {
			if s.Identity == other {
				runs += s.Runs
			}
		}
		better := both > bestBoth || both == bestBoth && runs > bestRuns
		if both > 0 && better && !isStandstill(other) && related(both, f.Runs, runs, t.Total().Judged()) {
			best, bestBoth, bestRuns = other, both, runs
		}
	}
	return best
}

// related reports whether two findings that were in first and second of all runs have too many in common for two bugs.
// These must be half the runs of the first. Frequent bugs meet by chance, so they must also be half the runs of the second,
// or lie far above the number that its rate in the other runs predicts.
func related(both, first, second, all uint64) bool {
	const deviations = 4
	if 2*both < first {
		return false
	}
	if 2*both >= second {
		return true
	}
	rate := float64(second-both) / max(float64(all)-float64(first), 1)
	expected := rate * float64(first)
	excess := float64(both) - expected
	return excess > 0 && excess*excess >= deviations*deviations*expected*(1-rate)
}

func isStandstill(identity string) bool {
	harm := summary.HarmOf(identity)
	return harm == summary.NoProgress || harm == summary.StaysDown
}

func harmOf(f *Finding) summary.Harm {
	harm := summary.HarmOf(f.Identity)
	if f.Case != nil && f.Case.stuck { // older stores also say that of failed assertions
		return min(harm, summary.StaysDown)
	}
	return harm
}

// causeLists returns a list for each harm, with a line for each cause.
func (r *Report) causeLists(groups []Group) (lists []List) {
	cards := make(map[string]string)
	for _, g := range groups {
		for _, c := range g.Cards {
			cards[c.identity] = c.ID
		}
	}
	for i, c := range r.causes {
		if i == mostCauses {
			return append(lists, List{Title: "Further causes", Lines: []Line{{Text: count(len(r.causes)-i, "cause") + " of no worse harm"}}})
		}
		if i == 0 || c.harm != r.causes[i-1].harm {
			lists = append(lists, List{Title: harmNames[c.harm]})
		}
		list := &lists[len(lists)-1]
		list.Lines = append(list.Lines, Line{Text: c.words(), Card: cards[c.findings[0].Identity], Parts: c.parts()})
	}
	return lists
}

func (c cause) words() string {
	where := count(c.runs, "run")
	if c.runs == 0 {
		where = "a stored case"
	}
	return line("%s (%s), in %s", name(c.findings[0].Identity), c.findings[0].heading(), where)
}

// parts names the other findings of a cause, and what its small cases need.
func (c cause) parts() []string {
	return slices.Concat(c.knownCauses(), c.findings[0].afterKnown(), c.also(), c.needs(), c.further())
}

// knownCauses names the refusals of the simulator and the missing syncs.
func (c cause) knownCauses() (parts []string) {
	if parts = slices.Compact(slices.Sorted(slices.Values(c.refusals))); len(parts) > 0 {
		parts = append(parts, "a refusal need not be the cause: check that go test passes")
	}
	for _, f := range c.findings {
		if f.Cause != "" {
			parts = append(parts, line("cause: %s", f.Cause))
		}
	}
	return parts
}

func (c cause) also() []string {
	lead := c.findings[0]
	var others []string
	for _, f := range c.findings[1:] {
		text := strings.TrimPrefix(f.Identity, lead.Rule+": ")
		if f.heading() != lead.heading() {
			text += " (" + f.heading() + ")"
		}
		others = append(others, text)
	}
	if len(others) == 0 {
		return nil
	}
	if c.class == summary.Limit { // one refusal can fail hundreds of tests
		const mostNamed = 5
		if more := len(others) - mostNamed; more > 0 {
			others = append(others[:mostNamed], count(more, "more failure")+" (-v)")
		}
	}
	return []string{line("also: %s", strings.Join(others, "; "))}
}

func (c cause) needs() (parts []string) {
	for _, f := range c.findings {
		for _, needs := range f.needs() {
			if text := name("smallest reproduction: " + needs); !slices.Contains(parts, text) {
				parts = append(parts, text)
			}
		}
	}
	return parts
}

func (c cause) further() []string {
	further := 0
	for _, f := range c.findings {
		further += len(f.Further)
	}
	if further == 0 {
		return nil
	}
	return []string{count(further, "further case")}
}
