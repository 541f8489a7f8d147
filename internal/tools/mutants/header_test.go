package mutants

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
)

const goodHeader = `row: E25
violates: ES, LC
title: a title
source: a source
scenario: damage
clients: yes

note: one
note: two
`

func TestHeaderIsRead(t *testing.T) {
	got, line, err := parseHeader("x.patch", strings.Split(goodHeader, "\n"))
	if err != nil {
		t.Fatal(err)
	}
	want := Header{
		Row: "E25", Violates: []checker.Property{checker.ElectionSafety, checker.LeaderCompleteness}, Title: "a title", Source: "a source", Scenario: "damage", Clients: "yes",
		Notes: []string{"one", "two"},
	}
	if d := cmp.Diff(want, got); d != "" || line != 2 {
		t.Errorf("judged by line %d, %s", line, d)
	}
	if !got.Counts(checker.ElectionSafety) || got.Counts(checker.StateMachineSafety) {
		t.Error("ES is in the column and SMS is not")
	}
}

// Rules count beside properties, and one that had another name in an earlier release is the same.
func TestHeaderWithRules(t *testing.T) {
	text := strings.Replace(goodHeader, "ES, LC", "DUR/vote-not-on-disk,ES, LIN/answers-differ-from-model", 1)
	got, _, err := parseHeader("x.patch", strings.Split(text, "\n"))
	if want := []string{"ES", "DUR/vote-not-on-disk", "LIN/not-linearizable"}; err != nil || !slices.Equal(got.judges(), want) {
		t.Errorf("%v, %v", got.judges(), err)
	}
}

// A test may be the judge.
func TestHeaderWithTest(t *testing.T) {
	text := strings.Replace(goodHeader, "violates: ES, LC", "test: go test ./raft -run TestProfiles", 1)
	got, line, err := parseHeader("x.patch", strings.Split(text, "\n"))
	if err != nil || line != 2 || got.Test != (Test{"./raft", "TestProfiles"}) || got.Violates != nil {
		t.Errorf("%+v, %v", got, err)
	}
}

// An invalid header is refused with its line.
func TestHeaderIsStrict(t *testing.T) {
	for _, tc := range []struct{ name, old, new, want string }{
		{"strange row", "row: E25", "row: E2", `x.patch:1: row "E2": must be a capital letter and two digits`},
		{"strange property", "ES, LC", "ES LC", `x.patch:2: violates: unknown property "ES LC": one of ES, LAO, LM, LC, SMS, LIN, EO, DUR, LIVE, CRASH, BOUND, CFG, SESS, LOCK, ROUTE`},
		{"property twice", "ES, LC", "ES, ES", `x.patch:2: violates: ES is named twice`},
		{"property in small letters", "ES, LC", "es", `x.patch:2: violates: unknown property "es": one of ES, LAO, LM, LC, SMS, LIN, EO, DUR, LIVE, CRASH, BOUND, CFG, SESS, LOCK, ROUTE`},
		{"strange rule", "ES, LC", "ES/Two Votes", `x.patch:2: violates: unknown rule "ES/Two Votes": a rule looks like DUR/vote-not-on-disk`},
		{"unknown key", "title:", "Title:", `x.patch:3: unknown key "Title": one of row, violates, test, title, source, scenario, clients, note`},
		{"twice", "note: one", "row: E26", `x.patch:8: row occurs twice`},
		{"violates twice", "note: one", "violates: LM", `x.patch:8: violates occurs twice`},
		{"strange scenario", "scenario: damage", "scenario: damaged", `x.patch:5: unknown scenario "damaged": did you mean "damage"?`},
		{"strange clients", "clients: yes", "clients: often", `x.patch:6: clients "often": must be yes or no: can clients notice the bug?`},
		{"scenario twice", "note: one", "scenario: mixed", `x.patch:8: scenario occurs twice`},
		{"empty", "title: a title", "title: ", `x.patch:3: title has no value`},
		{"strange test", "note: one", "test: TestProfiles", `x.patch:8: test "TestProfiles": must be go test ./PACKAGE -run TestNAME`},
		{"rule and test", "note: one", "test: go test ./raft -run TestProfiles", `x.patch:8: the header has both violates: and test:`},
		{"free text", "note: one", "just text", `x.patch:8: a line before the diff is KEY: VALUE, not "just text" (see simrun mutants --help)`},
	} {
		if !strings.Contains(goodHeader, tc.old) {
			t.Fatalf("%s: nothing to replace", tc.name)
		}
		_, _, err := parseHeader("x.patch", strings.Split(strings.Replace(goodHeader, tc.old, tc.new, 1), "\n"))
		if err == nil || err.Error() != tc.want {
			t.Errorf("%s: got %v\nwant %s", tc.name, err, tc.want)
		}
	}
}
