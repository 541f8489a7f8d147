package cli

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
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
	(&app{name: "simrun", cat: cat}).writeFinding(&b, k, &campaignFlags{})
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
	a := &app{name: "banksim", cat: cat}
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
	k.Shrunk.Whole, k.Shrunk.After.Faults = false, explainedFaults+1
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
		(&app{name: "banksim"}).writeUnshrunk(&b, k, f)
		want := "LIVE/a: no smaller case found " + limit + " not finished; go on with: banksim shrink out/x.seed"
		if strings.Join(strings.Fields(b.String()), " ") != want {
			t.Errorf("got\n%swant\n%s", &b, want)
		}
	}
}

func TestProgressLine(t *testing.T) {
	p := campaign.Progress{Runs: 71, Total: 100, Virtual: time.Minute, Wall: 10 * time.Second, Violations: 2}
	if got, want := progressLine(p, 0, 80), "10s: 71/100 runs, 7.1 runs/s, 1m0s virtual, 2 violations"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	p.Shrinking, p.ShrinkMost = 2, 12*time.Second+time.Millisecond
	if got, want := progressLine(p, 0, 80), "10s: 71 runs made; looking for smaller cases of 2 kinds, for at most 13s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	p.ShrinkMost, p.ShrinkRuns = 0, 200
	if got, want := progressLine(p, 0, 80), "10s: 71 runs made; looking for smaller cases of 2 kinds, for at most 200 runs"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProgressLineOfFurtherRuns(t *testing.T) {
	const doing = "mixed seed 6: looking for a smaller case, run 13 of at most 100"
	for want, p := range map[string]campaign.Progress{
		"12/20 runs, 12 violations; looking for a smaller case, run 13 of at most 100": {Runs: 2, Total: 20, Violations: 12, Doing: doing},
		"looking for a smaller case, run 13 of at most 100; Ctrl-C prints the report":  {Runs: 20, Total: 20, Violations: 13, Doing: doing},
	} {
		if got := progressLine(p, 0, 79); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The log of a nightly job is not filled with progress.
func TestProgressInLogs(t *testing.T) {
	var log strings.Builder
	p := (&app{err: &log}).newProgress(0)
	for wall := p.every; wall <= 30*time.Minute; wall += p.every {
		p.update(campaign.Progress{Wall: wall})
	}
	lines := strings.Split(log.String(), "\n")
	if len(lines) > 40 || !strings.HasPrefix(lines[0], "2s: ") || !strings.HasPrefix(lines[2], "8s: ") {
		t.Errorf("%d lines:\n%s", len(lines), &log)
	}
}

// However large the numbers are, progress fits a narrow terminal.
func TestProgressFits(t *testing.T) {
	for _, test := range []struct {
		p     campaign.Progress
		limit time.Duration
		width int
		want  string
	}{
		{campaign.Progress{Runs: 71, Total: 100, Wall: 10 * time.Second}, 0, 40, "10s: 71/100 runs, 0 violations"},
		{campaign.Progress{Runs: 71, Wall: 10 * time.Second}, time.Hour, 40, "10s/1h0m0s: 71 runs, 0 violations"},
		{campaign.Progress{Runs: 12345678, Total: 20000000, Violations: 1234, Wall: 100 * time.Hour}, 0, 40, "12345678/20000000 runs, 1234 violations"},
		{campaign.Progress{Runs: 1 << 60, Total: 1 << 61, Wall: time.Hour}, 0, 40, "1152921504606846976/2305843009213693952 "},
		{campaign.Progress{Runs: 71, Shrinking: 12, ShrinkMost: time.Hour, Wall: time.Hour}, 0, 40, "shrinking 12 kinds, at most 1h0m0s"},
		{campaign.Progress{Runs: 71, Wall: time.Hour}, 0, 0, ""},
	} {
		if got := progressLine(test.p, test.limit, test.width); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
