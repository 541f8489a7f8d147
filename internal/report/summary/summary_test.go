package summary

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
)

func TestTheWorstFindingComesFirst(t *testing.T) {
	s := Summary{Subject: "the servers", Next: "simrun explain a.seed", Verdict: "9 runs: 9 violations\n", Failed: true}
	for runs, identity := range []string{"LIN/not-linearizable: lost", "ES/two-leaders-in-term", "LIVE/no-progress", "CRASH/program-ended: a"} {
		s.Findings = slices.Insert(s.Findings, 0, Finding{Harm: HarmOf(identity), Runs: uint64(runs), Text: identity})
	}
	const want = `== Lost or wrong data, and other safety violations
ES/two-leaders-in-term
LIN/not-linearizable: lost
== Loss of liveness
LIVE/no-progress
== Exits and panics
CRASH/program-ended: a

tested: the servers
next: simrun explain a.seed
9 runs: 9 violations
`
	if got := s.String(); got != want {
		t.Errorf("got:\n%s", got)
	}
}

func TestAPassFitsInTenLinesAndNamesEachGap(t *testing.T) {
	counts := evidence.Counts{Runs: 20, ManyServers: 20, WithFaults: 20, Formed: 20, Struck: 20}
	counts.Faults.Add("full-disk", 0)
	counts.Answered.Add("get", 1)
	s := Summary{
		Subject: "the servers", Evidence: evidence.Judge(&counts), SelfCheck: &evidence.Control{Result: evidence.Noticed},
		Notes: []string{"known, not counted: a", "warning: b"}, Next: "simrun", Verdict: "20 runs: all pass\n", Passed: true,
	}
	want := []string{"(--race)", "(set progress", "(set leads)", "(set inspect)", "full-disk", "warning: b"}
	s.Exemptions.Add(checker.ExemptOnlyAfterFaults)
	for e, text := range excuses {
		s.Exemptions.Add(e)
		want = append(want, text)
	}
	text := s.String()
	for _, part := range want {
		if strings.Count(text, "\n") > passLines || !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Fatalf("want %q in ten lines:\n%s", part, text)
		}
	}
	s.Evidence.Counts.WithRace = 20
	if strings.Contains(s.String(), "--race") {
		t.Errorf("the race detector was on:\n%s", &s)
	}
}

func TestEachExemptionShows(t *testing.T) {
	for e := range checker.AllExemptions.All() {
		for _, v := range []*evidence.Verdict{nil, {}} {
			s := Summary{Evidence: v}
			without := s.String()
			s.Exemptions.Add(e)
			if s.String() == without {
				t.Errorf("%v is not in:\n%s", e, without)
			}
		}
	}
}

func TestAPassOfABinaryClaimsLess(t *testing.T) {
	counts := evidence.Counts{Runs: 1, WithC: 1, WithBinary: 1, Unreached: []evidence.Unreached{{Function: "save"}}}
	counts.DiskCalls.Add("sync", 1)
	s := Summary{Evidence: evidence.Judge(&counts)}
	got := strings.Join(slices.Concat(s.tested(), s.unchecked()), "; ")
	for part, want := range map[string]bool{
		"data races": true, "atomics": true, "gives_up": true, "--race": false, "--cover": false, "covered: 1 of": false,
	} {
		if strings.Contains(got, part) != want {
			t.Errorf("%q in %s", part, got)
		}
	}
}

func TestRunsWithoutAnOrderOfTransactionsShow(t *testing.T) {
	counts := evidence.Counts{Runs: 1, WithoutOrder: 1}
	counts.Add(&evidence.Counts{Runs: 1, WithoutOrder: 1})
	s := Summary{Evidence: evidence.Judge(&counts)}
	if got := strings.Join(s.unchecked(), "; "); !strings.Contains(got, "in 2 runs, anomalies") {
		t.Error(got)
	}
}
