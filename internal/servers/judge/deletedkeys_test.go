package judge

import (
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/servers/workplan"
)

func TestADeletedKeyThatReturnsIsCalledSo(t *testing.T) {
	const (
		deleted = "c1 put k0 ok; c1 delete k0 ok; "
		last    = "c2 GET k0 c1-1; c3 GET k0 c1-1; c2 GET k0 c1-1"
		old     = "get saw an old value"
	)
	for _, c := range []struct{ script, marks, former string }{
		{deleted + last, names.DeletedKey, "a write was lost without a restart"},
		{deleted + "power; " + last, names.DeletedKey, "a write was lost after a power loss"},
		{deleted + "kill; c2 get k0 c1-1; c1 put k0 ok", names.DeletedKey, "get missed a write after a restart"},
		{deleted + "c1 put k1 ok; c2 get@n2 k1 c1-3; c2 get@n2 k0 c1-1; c1 put k0 ok", names.DeletedKey, old},
		{deleted + "c2 get k0 c1-1; c2 get k0 nothing", old, ""}, // the server may only lag
		{deleted + "c1 put k0 ok; power; " + last, "a write was lost after a power loss", ""},
		{"c1 put k0 ok; kill; c2 get k0 nothing; c1 put k0 ok; c1 delete k0 ok; kill; c2 get k0 c1-2; c1 put k0 ok",
			names.DeletedKey + "; get missed a write after a restart", "get missed a write after a restart"},
	} {
		w := scripted(t, workplan.Settings{Model: "kv"}, 3)
		play(w, c.script)
		found := w.judgeAll().Violations
		if marksOf(found) != c.marks {
			t.Errorf("%s: %s", c.script, marksOf(found))
		} else if c.former != "" {
			keepsItsFormerName(t, found[len(found)-1], "LIN/not-linearizable: "+c.former)
		}
	}
}

func keepsItsFormerName(t *testing.T, v checker.Violation, former string) {
	t.Helper()
	withClock, withCause := v, v
	names.RenameByClock(&withClock)
	for _, v := range []checker.Violation{v, withClock} {
		if !names.Has(v, former) || names.PastOf(v).Before != former {
			t.Errorf("a seed file or a store loses %q: %+v", former, v)
		}
		for version, covers := range map[int]bool{0: true, 2: true, 3: true, names.Version: false} {
			if (names.Entry{Rule: "LIN", Finding: former, Version: version}).Covers(v) != covers {
				t.Errorf("an entry of version %d for %q, and %q", version, former, v.Identity())
			}
		}
	}
	withCause.MissingSync.Identity = names.RuleMissingSync + ": the removal in main.remove"
	if !(names.Entry{Finding: withCause.MissingSync.Identity, Version: 3}).Covers(withCause) {
		t.Error("the entry for its missing sync does not cover it")
	}
}
