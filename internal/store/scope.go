package store

import (
	"maps"
	"slices"
)

// Scope says how much the runs of a scenario can show. It has a number for each thing that they do or demand, and a larger
// number can show more. A missing name has 0. So a fault is positive, and an excuse or a time limit is negative:
//
//	{"fault kill": 1, "window": 10e9, "may_exit": -1, "recovery": -30e9}
type Scope map[string]int64

// lacks returns the names in which s is weaker than another scope.
func (s Scope) lacks(other Scope) (names []string) {
	for _, scope := range []Scope{s, other} {
		for name := range scope {
			if s[name] < other[name] && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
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
		if names := scope.lacks(shown); i == 0 || len(names) < len(fewest) {
			fewest = names
		}
	}
	return fewest
}
