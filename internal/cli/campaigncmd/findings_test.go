package campaigncmd

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/cli/target"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

func TestAFindingHasItsNotes(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	v := checker.Violation{Property: checker.ElectionSafety, Rule: "two-leaders-in-term", Limitations: "a known defect\n"}
	k := campaign.Kept{File: "x.seed", Result: &scenarios.Result{Signature: v.Signature(), Violations: []checker.Violation{v}}}
	var b strings.Builder
	appOf("simrun", cat).writeFinding(&b, k, &campaignFlags{})
	if !strings.Contains(b.String(), "\n  note: a known defect\n") {
		t.Error(b.String())
	}
}

// A search that ran out of time is not told as a result: it ends with the command that goes on.
func TestWriteSmaller(t *testing.T) {
	k := campaign.Kept{Small: "out/x-small.seed", Shrunk: &shrink.Result{After: shrink.Size{Faults: 2, Servers: 3}}}
	k.Finding = campaign.Finding{Run: campaign.Run{Identity: "ES/term-went-back", Verdict: scenarios.Violation}}
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	a := appOf("banksim", cat)
	for whole, want := range map[bool]string{
		true: "ES/term-went-back, shrunk to 2 faults, 3 servers\n  explain:   banksim explain out/x-small.seed\n  view:      banksim view out/x-small.seed\n\n",
		false: "ES/term-went-back, shrunk so far to 2 faults, 3 servers\n" +
			"  not finished; go on with: banksim shrink out/x-small.seed\n  explain:   banksim explain out/x-small.seed\n  view:      banksim view out/x-small.seed\n\n",
	} {
		k.Shrunk.Whole = whole
		var b strings.Builder
		a.writeSmaller(&b, k)
		if b.String() != want {
			t.Errorf("whole %v: got\n%swant\n%s", whole, &b, want)
		}
	}
	k.Shrunk.Whole, k.Shrunk.After.Faults = false, runtext.ExplainedFaults+1
	var b strings.Builder
	if a.writeSmaller(&b, k); strings.Contains(b.String(), "explain") {
		t.Errorf("a large case:\n%s", &b)
	}
}

// chaotic is a protocol that is described like real servers.
type chaotic struct{ scenarios.Protocol }

func (c chaotic) Describe() scenarios.Description {
	d := c.Protocol.(scenarios.Describer).Describe()
	d.Chaotic = true
	return d
}

// A search without a result says what has ended it, and how to go on.
func TestWriteUnshrunk(t *testing.T) {
	all := scenarios.Builtin()
	register := all[slices.IndexFunc(all, func(s scenarios.Scenario) bool { return s.Name == "register" })]
	register.Protocol = chaotic{register.Protocol}
	cat, err := scenarios.NewCatalogue(register)
	if err != nil {
		t.Fatal(err)
	}
	k := campaign.Kept{File: "out/x.seed", Finding: campaign.Finding{Run: campaign.Run{Scenario: "register", Identity: "LIVE/a"}}}
	counting := campaign.Config{Catalogue: cat, ShrinkRuns: 100}
	for limit, f := range map[string]*campaignFlags{
		"in 10s":                    {config: campaign.Config{Catalogue: cat}, shrink: 10 * time.Second},
		"in the time that was left": {config: counting, hang: time.Second, time: time.Hour},
		"before a run of the search took longer than 1s (--hang)": {config: counting, hang: time.Second},
	} {
		var b strings.Builder
		appOf("banksim", nil).writeUnshrunk(&b, k, f)
		want := "LIVE/a: no smaller case found " + limit + " not finished; go on with: banksim shrink out/x.seed"
		if strings.Join(strings.Fields(b.String()), " ") != want {
			t.Errorf("got\n%swant\n%s", &b, want)
		}
	}
}

func appOf(name string, cat *scenarios.Catalogue) *app {
	con := console.New(name, io.Discard, io.Discard)
	return &app{Console: con, Target: target.New(con, cat, target.Program{})}
}
