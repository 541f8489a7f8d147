package summary

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
)

func TestTheWorstFindingComesFirst(t *testing.T) {
	s := Summary{Subject: "the servers", Next: "simrun explain a.seed", Verdict: "9 runs: 9 violations\n", Failed: true}
	for runs, identity := range []string{"LIN/not-linearizable: lost", "ES/two-leaders-in-term", "LIVE/no-progress", "CRASH/program-ended: a", "CRASH/assertion-one-leader"} {
		s.Findings = slices.Insert(s.Findings, 0, Finding{Harm: HarmOf(identity), Runs: uint64(runs), Text: identity})
	}
	const want = `== Lost or wrong data, and other safety violations
CRASH/assertion-one-leader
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

func TestAPassHasOneWidthAndNamesEachGap(t *testing.T) {
	counts := evidence.Counts{Runs: 20, ManyServers: 20, WithFaults: 20, Formed: 20, Struck: 20}
	counts.Faults.Add("full-disk", 0)
	counts.Answered.Add("get", 1)
	long := strings.Repeat("word ", 30)
	s := Summary{
		Subject: "the servers", Evidence: evidence.Judge(&counts), SelfCheck: &evidence.Control{Result: evidence.Noticed},
		Known: []Known{{Name: long}}, Warnings: []string{"warning: b " + long}, Next: "simrun", Verdict: "20 runs: all pass\n", Passed: true, Verbose: true,
	}
	want := []string{"(--race)", "(set progress", "(set leads)", "(set inspect)", "full-disk", "warning: b"}
	s.Exemptions.Add(checker.ExemptOnlyAfterFaults)
	for e, text := range excuses {
		s.Exemptions.Add(e)
		want = append(want, text)
	}
	text := s.String()
	for _, part := range want {
		if regexp.MustCompile(`.{81}`).MatchString(text) || !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Fatalf("want %q in 80 columns:\n%s", part, text)
		}
	}
	s.Evidence.Counts.WithRace = 20
	if strings.Contains(s.String(), "--race") {
		t.Errorf("the race detector was on:\n%s", &s)
	}
}

func TestNoLineEndsInsideAFlagOrASetting(t *testing.T) {
	for _, whole := range []string{`with = "ES/a: b c"`, `except = ["rot", "wipe"]`, "bulk_writes = 0", "--set a=1", "-skip 'A|B c'", "(--hang 5m)"} {
		for n := range Width {
			if text := Wrapped("  ", strings.Repeat("x", n)+" use "+whole+" then"); !strings.Contains(text, whole) {
				t.Fatalf("%s is broken:\n%s", whole, text)
			}
		}
	}
}

func TestOnlyVerboseHasAllFigures(t *testing.T) {
	counts := evidence.Counts{Runs: 2, WithFaults: 2, Snapshots: evidence.Snapshots{BulkWrites: 5, Frequent: 1}}
	counts.DiskCalls.Add("sync", 1)
	for _, verbose := range []bool{false, true} {
		s := Summary{Evidence: evidence.Judge(&counts), Facts: []string{"last new finding"}, Verbose: verbose}
		got := strings.Join(s.tested(), "; ")
		for part, want := range map[string]bool{
			"got a response": true, "library changed": true, "crash points": verbose, "bulk writes": verbose, "last new": verbose,
		} {
			if strings.Contains(got, part) != want {
				t.Errorf("verbose %v: %q in %s", verbose, part, got)
			}
		}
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
	s := Summary{Evidence: evidence.Judge(&counts), Verbose: true}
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

func TestABriefSummaryCutsOnlyGapsOfLiveness(t *testing.T) {
	counts := evidence.Counts{Runs: 20, ManyServers: 20, WithFaults: 20, Formed: 20, Struck: 20, InFaults: 1}
	counts.Faults.Add("full-disk", 0)
	counts.Answered.Add("get", 1)
	counts.AddNeed(evidence.Need{Name: "a-new-kind", Text: "large values", Help: "set size (in bytes)", Optional: true})
	counts.AddNeed(evidence.Need{Name: "fault-tolerance", Text: "service while a minority is out", Optional: true})
	s := Summary{Evidence: evidence.Judge(&counts)}
	s.Exemptions.Add(checker.ExemptOnlyAfterFaults)
	want := []string{
		"failovers, terms and setups (set leads)", "equal replicas (set inspect)", "large values (set size (in bytes))",
		"faults that never took effect: full-disk", "data races", "member replacement", "2 more (-v)",
	}
	if got := s.unchecked(); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
