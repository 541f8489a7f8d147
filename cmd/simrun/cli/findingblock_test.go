package cli

import (
	"errors"
	"strings"
	"testing"

	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

func TestAFindingHasOneCommandAndItsProblems(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	for want, k := range map[string]campaign.Kept{
		"explain: simrun explain b.seed": {File: "a.seed", Small: "b.seed", Shrunk: &shrink.Result{Whole: true}},
		"not fully shrunk":               {File: "a.seed", Small: "b.seed", Shrunk: &shrink.Result{}},
		"no smaller case: no room":       {File: "a.seed", Unkept: errors.New("no room")},
		"not confirmed":                  {File: "a.seed", Unconfirmed: true},
		`with = "ES/x"`:                  {File: "a.seed", Before: "ES/x"},
		"the disk is full":               {Problem: errors.New("the disk is full")},
	} {
		k.Result, k.Scenario = new(scenarios.Result), "calm"
		a := &app{name: "simrun", cat: cat, format: formatText}
		got := a.findingDetails(&campaign.Summary{Kept: []campaign.Kept{k}}, entry{Kept: k}, new(campaignFlags))
		if !strings.Contains(got, want) || strings.Count(got, "simrun ") != 1 {
			t.Errorf("want %q and one command:\n%s", want, got)
		}
	}
}

func TestOnlyAFewOtherViolationsAreNamed(t *testing.T) {
	also := make([]CountedFinding, 5)
	if brief, whole := alsoWords(also, true), alsoWords(also, false); !strings.HasSuffix(brief, "3 more (-v)") || strings.Count(whole, "seed") != 5 {
		t.Errorf("%s\n%s", brief, whole)
	}
}

func TestAnEntryWithANewCallerReplacesTheOldOne(t *testing.T) {
	const name = "DUR/missing-sync: the write in main.put"
	s := &campaign.Summary{
		Findings: []campaign.Finding{{Run: campaign.Run{Identity: name}}}, Totals: make([]campaign.Totals, 1),
		Known: []campaign.KnownUse{{KnownEntry: campaign.KnownEntry{Finding: name, Stacks: "main.put", Place: "known.toml:3"}}},
	}
	s.Totals[0].Evidence.Callers.AddAbout(name, []string{"main.put#2"})
	var got strings.Builder
	new(app).writeKnownLines(&got, s, nil)
	if !strings.Contains(got.String(), `# known.toml:3 does not cover a new caller, "main.put#2"`) || !strings.Contains(got.String(), `["main.put", "main.put#2"]`) {
		t.Error(&got)
	}
}
