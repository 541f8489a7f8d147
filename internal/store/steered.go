package store

import (
	"slices"
	"strings"

	"raftsim/internal/check/names"
)

// RunsFor returns the runs of a scenario that could show a finding. A run that was steered past its cause counts neither for
// its rate nor for its fix. True clocks take away each finding that needs a wrong one.
func (t *Tally) RunsFor(f *Finding, scenario string) Runs {
	all := t.Scenarios[scenario]
	for pair, steered := range t.Steered { // all findings of a scenario are left out in the same runs
		its, past, _ := strings.Cut(pair, "\n")
		isSame := past == f.Identity || f.Entry != nil && past == f.Entry.Finding || names.NeedsClock(past) && names.NeedsClock(f.Identity)
		if its == scenario && isSame && !t.hasUnlisted(f.Identity) {
			return all.minus(steered)
		}
	}
	return all
}

// hasUnlisted reports whether a finding counts. Under the name of an entry it is another bug, which steered runs show too.
func (t *Tally) hasUnlisted(identity string) bool {
	return slices.ContainsFunc(t.Sightings, func(s Sighting) bool { return s.Identity == identity && s.Known == "" })
}

func (r Runs) minus(o Runs) Runs {
	minus := func(a, b uint64) uint64 { return a - min(a, b) }
	return Runs{
		Passed: minus(r.Passed, o.Passed), Violated: minus(r.Violated, o.Violated), Inconclusive: minus(r.Inconclusive, o.Inconclusive),
		Failed: minus(r.Failed, o.Failed), Refused: minus(r.Refused, o.Refused), CutShort: minus(r.CutShort, o.CutShort),
	}
}
