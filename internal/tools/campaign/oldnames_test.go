package campaign

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/past/oldnames"
	"raftsim/scenarios"
)

func TestAnOlderFileReproducesUnderTodaysName(t *testing.T) {
	for _, c := range []struct {
		behaviour  int
		rule, test string
		detail     string
		want       Outcome
	}{
		{4, "panicked", "TestSuite/a", "no leader in term 4", Reproduced},
		{4, "panicked", "TestSuite/a", "no log", Different},
		{4, "failed", "TestOther", "no leader", Another},
		{4, "panicked", "TestOther", "no leader", Different},
		{oldnames.NextBehaviour, "failed", "TestSuite/a", "no leader", Another},
		{6, "failed", "TestSuite/a", "no leader", Another},
	} {
		f := &scenarios.SeedFile{Case: new(scenarios.Case), Human: "Broke: no leader in term 3."}
		f.Case.Options.Run.Behaviour = c.behaviour
		f.Expect = scenarios.Expect{Verdict: scenarios.Violation, Signature: "TEST/failed", Identity: "TEST/failed: TestSuite: suite.go, in mine"}
		v := checker.Violation{Property: checker.Test, Rule: c.rule, Test: c.test, Detail: c.detail, Mark: c.test + ": no leader, in mine"}
		res := &scenarios.Result{Verdict: scenarios.Violation, Signature: v.Signature(), Violations: []checker.Violation{v}}
		Rename(f, res.Violations)
		if got := outcome(f.Expect, res, 0); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestTheSuggestedEntryCoversOneHarm(t *testing.T) {
	restart := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "a write was lost after a restart"}
	wiped := restart
	wiped.Mark, wiped.Harm.LostWrite = "a write was lost after a disk replacement", true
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
