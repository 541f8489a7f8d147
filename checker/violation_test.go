package checker

import (
	"fmt"
	"testing"
)

func TestPropertyCodesParseBack(t *testing.T) {
	seen := map[string]bool{}
	for p := ElectionSafety; p < propertyCount; p++ {
		if back, ok := ParseProperty(p.String()); !ok || back != p {
			t.Errorf("%v parses back to %v, %v", p, back, ok)
		}
		if p.Name() == p.String() || seen[p.Name()] || seen[p.String()] {
			t.Errorf("%v has no name of its own: %q", p, p.Name())
		}
		seen[p.Name()], seen[p.String()] = true, true
	}
	if _, ok := ParseProperty("NONE"); ok {
		t.Error("no property is a property")
	}
}

func TestViolationText(t *testing.T) {
	v := Violation{Property: LeaderCompleteness, Rule: "missing-commitment", Step: 7, At: 12, Node: 3, Detail: "lost"}
	if got, want := v.Signature(), "LC/missing-commitment"; got != want {
		t.Errorf("signature %q, want %q", got, want)
	}
	if got, want := v.String(), "LC/missing-commitment step 7 at 12ns n3: lost"; got != want {
		t.Errorf("line %q, want %q", got, want)
	}
}

// Many violations of one rule leave room for others, and all of them are counted.
func TestFindingsAreBounded(t *testing.T) {
	var f Findings
	for range 1000 {
		f.Add(Violation{Property: Liveness, Rule: "stuck"})
	}
	if len(f.All()) != MaxViolationsOfARule || f.Total() != 1000 {
		t.Fatalf("kept %d of %d", len(f.All()), f.Total())
	}
	for i := range MaxViolations {
		f.Add(Violation{Property: Liveness, Rule: fmt.Sprint("twice-", i)})
		f.Add(Violation{Property: Liveness, Rule: fmt.Sprint("twice-", i)})
	}
	f.Add(Violation{Property: Liveness, Rule: "stuck", Mark: "in another way"})
	if repeats := MaxViolations - MaxViolationsOfARule; len(f.All()) != MaxViolationsOfARule+MaxViolations+repeats/2+1 {
		t.Fatalf("kept %d: past the limits, only the first of each finding must be kept", len(f.All()))
	}
	before := len(f.All())
	for i := range 1000 - 2*MaxViolations - 1 {
		f.Add(Violation{Property: Liveness, Rule: fmt.Sprint("rule-", i)})
	}
	if len(f.All()) != before+1000-2*MaxViolations-1 || f.Total() != 2000 {
		t.Fatalf("kept %d of %d", len(f.All()), f.Total())
	}
	if !f.Has("LIVE/stuck") || !f.Has("LIVE/rule-0") || !f.Has("LIVE/rule-800") {
		t.Fatal("a finding is dropped")
	}
	repeat := func() { f.Add(Violation{Property: Liveness, Rule: "rule-0"}) }
	if n := len(f.All()); testing.AllocsPerRun(100, repeat) > 0 || len(f.All()) != n {
		t.Fatal("a repetition allocates, or is kept")
	}
	f.Reset()
	if len(f.All()) != 0 || f.Total() != 0 {
		t.Fatal("reset keeps something")
	}
}

// An entry with the key detail must not hide what comes after many repetitions of the violation that it covers.
func TestFindingsKeepOtherNodesAndWords(t *testing.T) {
	var f Findings
	add := func(node uint64, detail string) {
		f.Add(Violation{Property: Liveness, Rule: "stuck", Node: node, Detail: detail})
	}
	for i := range 100 {
		add(1, fmt.Sprintf("waits for %dms at index %x", i, 0x100+i))
	}
	add(2, "waits for 1ms at index 5")
	add(1, "waits for 1ms at snapshot 5")
	add(1, "waits for 1ms at index 5 again")
	if got, want := len(f.All()), MaxViolationsOfARule+3; got != want {
		t.Errorf("kept %d, want %d", got, want)
	}
	if n := testing.AllocsPerRun(100, func() { add(1, "waits for 7s at index 9") }); n > 0 {
		t.Errorf("a repetition makes %v allocations", n)
	}
}

// Seed files of former releases have the former names of violations.
func TestCurrentSignature(t *testing.T) {
	for old, want := range map[string]string{
		"LIN/answers-differ-from-model": "LIN/not-linearizable",
		"LIN/not-linearizable":          "LIN/not-linearizable",
		"LM/entry-of-no-leader":         "LM/entry-not-of-leader",
		"ES/two-votes-in-term":          "ES/two-votes-in-term",
		"":                              "",
	} {
		if got := CurrentSignature(old); got != want {
			t.Errorf("%q is %q today, want %q", old, got, want)
		}
	}
}

// A seed file also reproduces if its violation now has a more specific name.
func TestSameSignature(t *testing.T) {
	for _, tc := range []struct {
		recorded, found string
		want            bool
	}{
		{"ES/two-votes-in-term", "ES/two-votes-in-term", true},
		{"ES/two-votes-in-term", "ES/two-leaders-in-term", false},
		{"LIN/answers-differ-from-model", "LIN/not-linearizable", true},
		{"SMS/state-differs", "LM/entry-differs", true},
		{"LM/entry-not-of-leader", "LM/entry-differs", true},
		{"LM/entry-differs", "SMS/state-differs", false},
		{"LIVE/no-final-reads", "LIVE/server-answers-no-reads", true},
		{"LIVE/server-answers-no-reads", "LIVE/no-final-reads", false},
		{"", "LM/entry-differs", false},
	} {
		if got := SameSignature(tc.recorded, tc.found); got != tc.want {
			t.Errorf("recorded as %q and found as %q: %v", tc.recorded, tc.found, got)
		}
	}
}
