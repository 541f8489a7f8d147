package campaign

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/scenarios"
)

func TestAFindingReproducesUnderItsPreviousRule(t *testing.T) {
	want := scenarios.Expect{Verdict: scenarios.Violation, Signature: "TEST/failed", Identity: "TEST/failed: TestSuite"}
	for previous, right := range map[string]Outcome{want.Identity: Reproduced, "TEST/failed: TestOther": Another, "": Different} {
		v := checker.Violation{Property: checker.Test, Rule: "panicked", Previous: previous}
		res := &scenarios.Result{Verdict: scenarios.Violation, Signature: v.Signature(), Violations: []checker.Violation{v}}
		if got := outcome(want, res, 0); got != right {
			t.Errorf("%q: got %v, want %v", previous, got, right)
		}
	}
}

func TestTheSuggestedEntryCoversOneHarm(t *testing.T) {
	restart := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "a write was lost after a restart"}
	wiped := restart
	wiped.Mark, wiped.Previous = "a write was lost after a disk replacement", restart.Identity()
	suggested := strings.Join(KnownLines(restart.Identity()), "\n")
	var k Known
	if err := k.Parse(builtin(t), "k.toml", []byte(strings.Replace(suggested, fmt.Sprint("version = ", names.Version), "", 1)+"\n"+suggested)); err != nil {
		t.Fatal(err)
	}
	old, exact := k.entries[0], k.entries[1]
	if !old.Matches("", wiped) || exact.Matches("", wiped) || !exact.Matches("", restart) {
		t.Errorf("entries %+v", k.entries)
	}
}
