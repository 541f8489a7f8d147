package oldnames

import (
	"strings"
	"testing"

	"raftsim/checker"
)

// violation returns one with a name of today, and with the facts that such a violation has.
func violation(name string) checker.Violation {
	rule, mark := checker.SplitIdentity(name)
	code, rule, _ := strings.Cut(rule, "/")
	property, _ := checker.ParseProperty(code)
	v := checker.Violation{Property: property, Rule: rule, Mark: mark, Test: topTest.FindString(mark)}
	v.Harm.MissesWrite, v.Harm.LostWrite = rule == "not-linearizable", strings.HasPrefix(mark, "a write was lost")
	return v
}

func TestOldNames(t *testing.T) {
	const (
		other = iota
		guessed
		translated
		evenIfExact
	)
	const wrong, ended, failed = "LIN/not-linearizable: ", "CRASH/program-ended: ", "TEST/failed: "
	const lost = wrong + "a write was lost after a "
	for _, c := range []struct {
		old, today string
		want       int
	}{
		{wrong + "get missed a write", lost + "power loss", translated},
		{wrong + "get missed a write", wrong + "get saw an old value, with a stopped or wrong clock", translated},
		{wrong + "get missed a write", wrong + "cas succeeded without a restart", guessed},
		{wrong + "cas succeeded", wrong + "cas succeeded after a restart", translated},
		{wrong + "cas succeeded without a restart", "LIN/wrong-position: one version was given twice", guessed},
		{lost + "power loss", lost + "failed sync and a power loss", evenIfExact},
		{lost + "power loss", lost + "power loss, in spite of a sync", evenIfExact},
		{lost + "restart", lost + "disk replacement", translated},
		{lost + "restart", lost + "power loss", other},
		{lost + "restart", wrong + "get saw an old value", other},
		{lost + "restart", wrong + "get saw a delete that had no effect", guessed},
		{"LIN/wrong-position: one revision was given twice after a restart", lost + "power loss", guessed},
		{"DUR/write-lost", "DUR/write-lost: after a restart", translated},
		{"CRASH/assertion-without-name", "CRASH/assertion-without-name: журнал цел", translated},
		{"LIVE/no-progress", "LIVE/no-progress: without faults", other},
		{"LIN/own-judge: term-index", "LIN/own-judge: the promise term <= index", guessed},
		{ended + "exit code 1", ended + "exit code 1: no log", guessed},
		{ended + "exit code 1", ended + "exit code 12: no log", guessed},
		{ended + "exit code 2 cannot open segment", ended + "exit code 2: cannot open segment", translated},
		{ended + "panic lost entry, in main.open", ended + "panic: lost entry, in main.open", translated},
		{ended + "exit code 2 it wrote nothing", ended + "exit code 2 for an unknown reason", guessed},
		{ended + "exit code 1: caught a signal", ended + "SIGSEGV, in C.append", guessed},
		{ended + "exit code 1: no log", ended + "exit code 1: no snapshot", other},
		{ended + "panic: lost entry, in main.open", ended + "SIGSEGV, in C.append", other},
		{ended + "panic lost entry", ended + "panic no log", other}, // both are of WebAssembly
		{failed + "TestA: t.Error(err)", failed + "TestA: t.Error(err): no leader, in mine", translated},
		{failed + "TestA", failed + "TestA: t.FailNow(): slow, in mine", translated},
		{failed + "TestA", failed + "TestA: t.Error(err): no leader, in mine", guessed},
		{failed + "TestA", failed + "TestAB: t.Fail(), in mine", other},
		{failed + "TestSuite: suite.go, in mine", "TEST/panicked: TestSuite/a: panic: no log, in mine.f", guessed},
		{"TEST/stuck: TestA", "TEST/stuck: TestA/b: does not end, in mine", translated},
		{"TEST/stuck: TestA", "TEST/stuck: TestA: does not end, in mine", translated},
	} {
		v, got := violation(c.today), other
		for _, holds := range []bool{MayBe(c.old, v), Covers(c.old, false, v), Covers(c.old, true, v)} {
			if holds {
				got++
			}
		}
		if got != c.want || Became(c.old, c.today) != (c.want >= translated) {
			t.Errorf("%q and %q: got %d, want %d", c.old, c.today, got, c.want)
		}
	}
}

func TestFindNeverGuesses(t *testing.T) {
	const old = "TEST/failed: TestA: t.Error(err)"
	guessed, sure := violation("TEST/failed: TestA: t.Fail(), in mine"), violation(old+", in mine")
	if v, _ := (Stored{Name: old}).Find([]checker.Violation{guessed, sure}); v != sure {
		t.Errorf("got %q", v.Identity())
	}
	if v, isRenamed := (Stored{Name: old}).Find([]checker.Violation{guessed}); isRenamed {
		t.Errorf("got %q", v.Identity())
	}
	if v, isRenamed := (Stored{Name: sure.Identity()}).Find([]checker.Violation{guessed, sure}); isRenamed {
		t.Errorf("got %q", v.Identity())
	}
}

func TestAGenericFunctionKeepsItsMissingSync(t *testing.T) {
	v := checker.Violation{MissingSync: checker.MissingSync{Identity: "DUR/missing-sync: the write in main.save", Call: "write"}}
	if !MayBe("DUR/missing-sync: the write in shape.int]", v) || MayBe("DUR/missing-sync: the write in main.put", v) {
		t.Error("only the name with type arguments is an old one")
	}
}

func TestAGuessNeedsTheQuotationOfItsViolation(t *testing.T) {
	stored := Stored{Name: "CRASH/program-ended: exit code 1", Text: "Broke: the program ended with exit code 1:\n  time=1.25 err=\"no snapshot\".\n"}
	for reason, want := range map[string]bool{"no snapshot": true, "no log": false} {
		v := violation(stored.Name + ": " + reason)
		v.Detail = `the program ended with exit code 1: time=1.31 err="` + reason + `"`
		if stored.Is(v) != want {
			t.Errorf("%s: want %t", reason, want)
		}
	}
}
