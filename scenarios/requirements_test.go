package scenarios_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/requirements"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Runs of a scenario continue, a block of seeds at a time, until every event in the table has
// occurred.
const requirementSeeds = 100 // most

func readRequirements(t *testing.T) []requirements.Requirement {
	t.Helper()
	all, err := requirements.Read("..")
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// place is a scenario with options.
type place struct{ scenario, set string }

// The statements about scenarios in REQUIREMENTS.md are true: the runs pass, and the event of each
// row occurs in them. In the calm world it does not, unless the row says so.
func TestRequirementsHappen(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := catalogue(t)
	all := readRequirements(t)
	said := make(map[place][]string) // to happen
	calm := place{"calm", ""}
	for _, r := range all {
		at := place{r.Scenario, strings.Join(r.Set, " ")}
		for _, c := range r.Counts {
			if said[at] = append(said[at], c.Name); c.Calm {
				said[calm] = append(said[calm], c.Name)
			}
		}
	}
	counted := make(map[place]map[string]uint64)
	for at, names := range said {
		counted[at] = countsOf(t, cat, at, names)
	}
	for _, r := range all {
		for _, c := range r.Counts {
			there := counted[place{r.Scenario, strings.Join(r.Set, " ")}]
			switch n, known := there[c.Name]; {
			case !known:
				t.Errorf("line %d, %s: scenario %s has no counter %s", r.Line, r.ID, r.Scenario, c.Name)
			case n == 0:
				t.Errorf("line %d, %s: %s is 0 in %s", r.Line, r.ID, c.Name, r.Scenario)
			}
			if n := counted[calm][c.Name]; (n > 0) != c.Calm {
				t.Errorf("line %d, %s: %s is %d in the scenario calm, and marked as calm: %v", r.Line, r.ID, c.Name, n, c.Calm)
			}
		}
	}
}

// countsOf runs the first seeds of a scenario, or a story once, and returns the counters. All runs
// must pass.
func countsOf(t *testing.T, cat *scenarios.Catalogue, at place, names []string) map[string]uint64 {
	t.Helper()
	s, err := cat.Lookup(at.scenario)
	if err != nil {
		t.Fatal(err)
	}
	counts := make(map[string]uint64)
	block := uint64(testlevel.Size(1, 5))
	for first := uint64(1); first < requirementSeeds; first += block {
		seeds := campaign.Range{First: first, Last: first + block - 1}
		if s.Story {
			seeds.Last = first
		}
		sum, err := campaign.Do(context.Background(), campaign.Config{Catalogue: cat, Scenarios: []string{at.scenario}, Seeds: seeds, Set: strings.Fields(at.set)})
		if err != nil {
			t.Fatal(err)
		}
		if sum.Verdicts[scenarios.Pass] != sum.Runs {
			t.Errorf("%v, seeds %d-%d: %d of %d runs pass: %+v", at, seeds.First, seeds.Last, sum.Verdicts[scenarios.Pass], sum.Runs, sum.Findings)
		}
		for _, c := range sum.Counters() {
			counts[c.Name] += c.Count
		}
		if s.Story || !slices.ContainsFunc(names, func(name string) bool { return counts[name] == 0 }) {
			break
		}
	}
	return counts
}

// Every demand has its row. The tests of internal/dev/mutants check that the names in the rows exist.
func TestRequirementsAreComplete(t *testing.T) {
	all := readRequirements(t)
	has := make(map[string]bool)
	for _, r := range all {
		line, _, _ := strings.Cut(r.ID, ".")
		has[line], has[r.ID] = true, true
	}
	for _, part := range []struct {
		letter string
		lines  int
	}{{"A", 8}, {"B", 6}, {"C", 13}, {"D", 6}, {"E", 2}} {
		for i := 1; i <= part.lines; i++ {
			if id := fmt.Sprintf("%s%d", part.letter, i); !has[id] {
				t.Errorf("%s has no row", id)
			}
		}
	}
	for i := 1; i <= 7; i++ { // the seven cases of a leader's death
		if id := fmt.Sprintf("C9.%d", i); !has[id] {
			t.Errorf("%s has no row", id)
		}
	}
}
