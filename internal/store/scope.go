package store

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
)

// Scope is the stored form of the demands of an [evidence.Tested]:
//
//	{"fault kill": 1, "window": 10e9, "may_exit": -1, "recovery": -30e9}
type Scope map[string]int64

// ScopeOf returns the demands of a record.
func ScopeOf(t *evidence.Tested) Scope {
	s := Scope{}
	for _, d := range t.Demands {
		s[d.Name] = d.Level
	}
	return s
}

func (s Scope) tested() *evidence.Tested {
	t := new(evidence.Tested)
	for name, level := range s {
		t.AddSearch(name, level)
	}
	return t
}

// abilities returns the part with the abilities of a core. The plans of 2ea5a254 and earlier have only its promises.
func (s Scope) abilities() Scope {
	part := maps.Clone(s)
	maps.DeleteFunc(part, func(name string, level int64) bool { return level < 0 || !strings.HasPrefix(name, evidence.OfCore) })
	return part
}

// noteAbilities lets the first abilities that a plan records stand for those of the older plans with the finding.
func (t *track) noteAbilities(s sight) {
	abilities := s.scope.abilities()
	for i, older := range t.scopes[s.Scenario] {
		if len(abilities) > 0 && len(older.abilities()) == 0 {
			whole := maps.Clone(abilities)
			maps.Copy(whole, older)
			t.scopes[s.Scenario] = slices.Replace(slices.Clone(t.scopes[s.Scenario]), i, i+1, whole)
		}
	}
}

// withWork returns the most runs of a plan in which the check of the finding had work, and names the work that all lack.
func (t *track) withWork(runs uint64, now *evidence.Counts) (most uint64, lacking []string) {
	for _, attempt := range now.Attempts() {
		if attempt.Count == 0 && slices.Contains(t.work, attempt.Name) {
			lacking = append(lacking, attempt.Name)
		}
	}
	checked, needsWork := now.RunsThatChecked(t.Rule)
	if !needsWork {
		return runs, lacking
	}
	if checked == 0 {
		lacking = append(lacking, "work for the check of "+t.Rule)
	}
	return min(runs, checked), lacking
}

// noteWork takes the sightings of a night.
func (t *track) noteWork(sights []sight) {
	for _, s := range sights {
		for _, attempt := range s.attempts {
			if attempt.Count > 0 {
				t.work = sortedUnion(t.work, []string{attempt.Name})
			}
		}
	}
}

// noteScopes takes the sightings of a night. A stored case brings its own faults and operations, so it does not prove that
// runs of that night could show the finding. Its scope counts only for a scenario that has no other.
func (t *track) noteScopes(sights []sight) {
	add := func(s sight) {
		have := t.scopes[s.Scenario]
		if s.scope != nil && !slices.ContainsFunc(have, func(scope Scope) bool { return maps.Equal(scope, s.scope) }) {
			t.scopes[s.Scenario] = append(slices.Clip(have), s.scope)
		}
	}
	for _, s := range sights {
		t.noteAbilities(s)
		if s.Runs > 0 {
			add(s)
		}
	}
	for _, s := range sights {
		if len(t.scopes[s.Scenario]) == 0 {
			add(s)
		}
	}
}

// lackingIn returns what a scope lacks to show the finding, compared with the nearest one that has shown it. If only
// older plans have shown it, the first scope of a later plan stands for theirs.
func (t *track) lackingIn(scenario string, scope Scope) (fewest []string) {
	t.noteScopes([]sight{{Sighting: Sighting{Scenario: scenario}, scope: scope}})
	for i, shown := range t.scopes[scenario] {
		if names := scope.tested().WeakerThan(shown.tested()); i == 0 || len(names) < len(fewest) {
			fewest = names
		}
	}
	return fewest
}
