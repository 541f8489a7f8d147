package cli

import (
	"errors"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/shrink"
)

func TestAFindingSaysItsCauseAndItsSymptom(t *testing.T) {
	const operations = ": c1#2 get k -> nothing [step 4, 5]"
	for want, v := range map[string]checker.Violation{
		"  cause: no sync of the folder after the rename of /k in main.put (a.go:7)\n  seen: a write was lost\n": {
			Detail: "no order" + operations, Parts: checker.Parts{Headline: "a write was lost", Operations: operations},
			MissingSync: checker.MissingSync{Identity: "x", Stack: "main.put (a.go:7)", Needs: "folder", Call: "rename", Path: "/k"},
		},
		"  cause: n1 has a deadlock (a.go:3)\n  seen: c1 waits\n": {Detail: "n1 has a deadlock (a.go:3). c1 waits", Parts: checker.Parts{Locks: "n1 has a deadlock (a.go:3)"}},
		"  seen: an event is lost (c1#2)\n  (it needs posix)\n": {
			Detail: "an event is lost" + operations + " (it needs posix)", Against: checker.Evidence{}.With(1, 2),
			Parts: checker.Parts{Operations: operations, OnCase: " (it needs posix)"},
		},
		"  seen on n2: it exits\n  note: a known defect\n": {Node: 2, Detail: "it exits", Limitations: "a known defect\n"},
	} {
		var got strings.Builder
		writeCauseAndSymptom(&got, v)
		if got.String() != want {
			t.Errorf("got\n%swant\n%s", &got, want)
		}
	}
}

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
		Known: []campaign.KnownUse{{KnownEntry: campaign.KnownEntry{Finding: name, Callers: "5c1f0e", Place: "known.toml:3"}}},
	}
	s.Totals[0].Evidence.AddCallers(name, "77b0c1")
	var got strings.Builder
	writeKnownLines(&got, s, nil, new(testMessages))
	if !strings.Contains(got.String(), "# Replace known.toml:3") || !strings.Contains(got.String(), `"5c1f0e 77b0c1"`) {
		t.Error(&got)
	}
}
