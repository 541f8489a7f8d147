package store

// A finding also stays away if its test or its client demands less. A store cannot tell that from a fix, so it calls the finding gone.

import (
	"maps"
	"slices"
	"strings"
)

// Checks has a hash of each piece of the user's code that drives and judges the runs of a scenario. Its name is that of a
// top-level Go test, or several words for a piece that all runs depend on, or the start of a rule that the servers check
// themselves. The hash of an absent piece is "".
//
//	{"TestVote": "5c1f0e2a", "the folder testdata": "", "CRASH/assertion-": "77b0c1d2"}
type Checks map[string]string

// unreadChecks is the stored name of the code that could not be read. It must not change.
const unreadChecks = "perhaps a helper in another module, which go list has not read"

// MarkIncomplete notes that some code of the checks could not be read. Each change of the programs, whose hash it gets,
// then counts as a change of the checks.
func (c Checks) MarkIncomplete(programs string) { c[unreadChecks] = programs }

// unknownChecks stands for the names of changed checks if only older plans have shown a finding.
const unknownChecks = "perhaps its test or client, which older nights do not record"

// serversCheck stands for the name of a check that is the start of a rule.
const serversCheck = "the servers' own check"

// noteChecks takes the sightings of a night.
func (t *track) noteChecks(c *contents, sights []sight) {
	for _, s := range sights {
		for _, p := range c.plans {
			checks, have := p.Checks[s.Scenario], t.checks[s.Scenario]
			if p.Build == s.build && checks != nil && !slices.ContainsFunc(have, func(old Checks) bool { return maps.Equal(old, checks) }) {
				t.checks[s.Scenario] = append(slices.Clip(have), checks)
			}
		}
	}
}

// changedIn returns the checks of the finding that differ from the nearest ones that have shown it.
func (t *track) changedIn(scenario string, now Checks) (fewest []string) {
	if t.Rule == ruleOfClients {
		return nil
	}
	if len(t.checks[scenario]) == 0 && slices.ContainsFunc(slices.Collect(maps.Values(now)), func(hash string) bool { return hash != "" }) {
		return []string{unknownChecks}
	}
	for i, shown := range t.checks[scenario] {
		var names []string
		for name, hash := range shown {
			switch {
			case now[name] == hash:
			case strings.HasPrefix(t.Rule, name) && strings.Contains(name, "/"):
				names = append(names, serversCheck)
			case !strings.Contains(name, "/") && t.needs(scenario, name):
				names = append(names, name)
			}
		}
		if i == 0 || len(names) < len(fewest) {
			fewest = names
		}
	}
	return fewest
}

// needs reports whether the finding may depend on a check.
func (t *track) needs(scenario, check string) bool {
	tests := t.tests[scenario]
	return len(tests) == 0 || strings.Contains(check, " ") || slices.ContainsFunc(tests, func(test string) bool {
		top, _, _ := strings.Cut(strings.TrimPrefix(test, scenario+" "), "/")
		return top == check
	})
}
