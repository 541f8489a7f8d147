package campaigncmd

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
		a := appOf("simrun", cat)
		got := a.findingDetails(&campaign.Summary{Kept: []campaign.Kept{k}}, entry{Kept: k}, new(campaignFlags))
		if !strings.Contains(got, want) || strings.Count(got, "simrun ") != 1 {
			t.Errorf("want %q and one command:\n%s", want, got)
		}
	}
}
