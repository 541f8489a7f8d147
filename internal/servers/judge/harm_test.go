package judge

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/checker"
	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/past/oldnames"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

func marksOf(violations []checker.Violation) string {
	var marks []string
	for _, v := range violations {
		marks = append(marks, v.Mark)
	}
	slices.Sort(marks)
	return strings.Join(slices.Compact(marks), "; ")
}

func TestEachHarmOfAKeyHasItsMark(t *testing.T) {
	const (
		oldRead  = "c1 put k0 ok; c1 put k0 ok; c2 get k0 c1-1; c2 get k0 c1-2; "
		oldLog   = "c1 append k0 ok; c2 read k0 nothing; c2 read k0 c1-1; "
		last     = "c2 GET k0 nothing; c3 GET k0 nothing; c2 GET k0 nothing"
		old      = "get saw an old value"
		invented = " saw a value that no client wrote to its key"
	)
	const failedPut = "c1 put k1 failed; c2 get k1 c1-1; "
	const unanswered = "c1 put k0 ok; c1 get k0 c1-1; c2 put k0 unknown; c1 get k0 c2-1; "
	sixTimes := func(line string) string { return strings.Repeat(line+"; ", ReadsOfALoss) }
	for _, c := range []struct{ model, reads, script, marks string }{
		{"kv", "", oldRead + "c2 GET k0 c1-2", old},
		{"kv", "", "c1 put k0 ok; kill; c2 get k0 nothing; c2 get k0 c1-1", old},
		{"kv", "", "c1 put k0 ok; c2 get k0 nothing; c1 put k0 ok", old},
		{"kv", "", "c1 put k0 ok; kill; c2 GET@n2 k0 nothing; c3 GET k0 c1-1", old},
		{"kv", "", oldRead + last, old},
		{"kv", "", "c1 put k0 ok; c1 GET k0 c1-1; " + last, old},
		{"kv", "", "c1 put k0 ok; c1 GET k0 nothing", old},
		{"kv", "", "c1 put k0 ok; " + last, "a write was lost without a restart"},
		{"kv", "", oldRead + sixTimes("c2 get k0 nothing") + last, "a write was lost without a restart; " + old},
		{"kv", "", oldRead + "kill; " + last, "a write was lost after a restart; " + old},
		{"kv", "", unanswered + "power; " + sixTimes("c1 get k0 c1-1") + "c1 GET k0 c1-1", "a write was lost after a power loss"},
		{"kv", "", unanswered + "kill; c1 get k0 c1-1; c1 put k0 ok", "get missed a write after a restart"},
		{"kv", "", unanswered + sixTimes("c1 get k0 c1-1") + "c1 GET k0 c1-1", "a write was lost without a restart"},
		{"kv", "", oldRead + "kill; power; " + last, "a write was lost after a power loss; " + old},
		{"kv", "", oldRead + "kill; c2 get k0 nothing; power; " + last, "a write was lost after a restart; " + old},
		{"kv", "", oldRead + "kill; c2 get k0 nothing; c1 put k0 ok", "get missed a write after a restart; " + old},
		{"kv", "", "c1 put k0 ok; c1 put k1 ok; kill; c2 get k1 nothing; c1 cas k1 refused; c1 put k1 ok; " + last, "a write was lost after a restart"},
		{"kv", "", "c1 put k0 ok; c1 put k1 ok; c2 get@n2 k1 c1-2; " + sixTimes("c2 GET@n2 k0 nothing") + "c3 GET k0 c1-1", "one server lacks a write"},
		{"kv", "", "c1 put k0 ok; c1 put k1 ok; " + sixTimes("c2 GET@n2 k0 nothing") + "c3 GET k0 c1-1", old},
		{"kv", "", oldRead + "c1 delete k0 failed; c2 get k0 nothing; c1 put k0 ok", "get saw a delete that had no effect; " + old},
		{"kv", "", "c1 put k0 ok; c1 delete k0 failed; " + sixTimes("c2 get k0 nothing") + last, "get saw a delete that had no effect"},
		{"kv", "", "c1 put k0 ok; c1 delete k0 failed; c2 get k0 c1-1; " + sixTimes("c2 get k0 nothing") + last, "a write was lost without a restart"},
		{"kv", "", "c1 put k0 ok; c2 get k0 nothing; c1 delete k0 failed; " + sixTimes("c2 get k0 nothing") + last, "a write was lost without a restart"},
		{"kv", "", "c1 put k0 ok; c1 delete k0 failed; power; " + last, "a write was lost after a power loss"},
		{"kv", "", "c1 put k0 ok; c2 get k0; c1 put k0 ok; c1 delete k0 failed; c2 nothing; " + sixTimes("c3 GET k0 c1-2") + "c1 GET k0 c1-2", old},
		{"kv", "", "c2 cas k0; c1 put k0 ok; c3 delete k0 failed; c2 ok; c3 get k0 c2-1; c2 cas k0 ok", "cas succeeded without a restart; " + deleteMark},
		{"kv", "", "c1 put k0 ok; c1 delete k0 failed; c2 get k0 nothing; power; " + last, "get saw a delete that had no effect"},
		{"kv", "", "c1 put k0 unknown; c2 get k0 c1-1; c1 delete k0 failed; c2 get k0 nothing; " + sixTimes("c2 GET k0 c1-1") + "c3 GET k0 c1-1", old},
		{"kv", "", failedPut + "c1 put k0; c2 delete k0 failed; c2 put k0 ok; c1 ok; power; " + last, "a write was lost after a power loss; get"},
		{"kv", "", failedPut + "c1 put k0 ok; c1 delete k0 failed; c3 cas k0 refused; power; " + last, "a write was lost after a power loss; get"},
		{"kv", "", failedPut + "c1 put k0 ok; c1 delete k0 failed; power; " + last, "a write was lost after a power loss; get"}, // only a further run could tell
		{"kv", "", failedPut + "c1 put k0 ok; power; " + last, "a write was lost after a power loss; get"},
		{"kv", "", failedPut + "c1 put k0 ok; c1 delete k0 failed; c2 get k0 c1-2; power; " + last, "a write was lost after a power loss; get"},
		{"kv", "", failedPut + "c1 put k0; c3 put k0 ok; c1 ok; c1 delete k0 failed; c2 get k0 c3-1; power; " + last, "a write was lost after a power loss; get"},
		{"kv", "", failedPut + "c1 put k0 ok; c1 delete k0 failed; c3 put k0 unknown; c2 get k0 c3-1; power; " + last, "a write was lost after a power loss; get"},
		{"kv", "", "c1 put k0 ok; c1 delete k0 failed; c3 put k0 failed; c2 get k0 c3-1; power; " + last, "a write was lost after a power loss; get"},
		{"kv", "", failedPut + "c1 put k0 ok; c2 get k0 nothing; c1 put k0 ok; c1 delete k0 failed; c2 get k0 c1-3; power; " + last, "a write was lost after a power loss; get; " + old},
		{"kv", "", failedPut + "c1 put k0 ok; power; c2 get k0 nothing; c1 delete k0 failed; " + last, "a write was lost after a power loss; get"},
		{"kv", "", "c1 put k1 failed; c2 get k2 c1-1; c1 put k0 ok; c1 delete k0 failed; power; " + last, "a write was lost after a power loss; get" + invented},
		// The old read makes the next answers contradict it, although they are right.
		{"kv", "", "c1 put k0; c2 put k0 ok; c1 ok; c3 get k0 c2-1; c1 GET k0 c1-1; c1 cas k0 ok", old},

		{"kv", "", oldRead + "c3 cas k0 ok; c3 cas k0 refused", "cas succeeded without a restart; cas was refused without a restart; " + old},
		{"kv", "", oldRead + "c3 get k0 x; c3 get k0 y", "get" + invented + "; " + old},
		{"kv", "", "c3 get k0 x; c1 put k0 ok; c2 cas k0 ok; kill; " + last, "a write was lost after a restart; cas succeeded without a restart; get" + invented},
		{"kv", "", "c1 put k0 ok; c2 cas k0 refused; c3 get k0 c2-1; c3 get k0 c2-1", "get saw the value of a refused cas"},
		{"kv", "", "c1 put k0 failed; c2 get k0 c1-1; c2 get k0 c1-1; c2 get k0 x", "get; get" + invented},
		{"kv", workplan.Stale, "c3 get k0 x; c1 put k0 ok; c2 cas k0 ok; c3 get k0 c1-1", "cas succeeded without a restart; get" + invented},
		{"kv", workplan.Monotonic, "c3 get k0 x; c1 put k0 ok; c2 get k0 c1-1; c2 get k0 nothing; c2 get k0 c1-1; power; c2 get k0 nothing",
			"after a power loss; get" + invented + "; without a restart"},

		{"log", "", oldLog + "c1 append k0 ok; c2 read k0 c1-1 c1-2 c1-2", "read saw an append twice; read saw an old value"},
		{"log", "", oldLog + "kill; c1 append k0 ok; c2 read k0 c1-2 c1-2", "a write was lost after a restart; read saw an append twice; read saw an old value"},
		{"log", "", "c1 append k0 ok; power; c2 read k0 nothing; c1 append k0 ok; c2 read k0 c1-2", "a write was lost after a power loss"},
		{"log", "", "c1 append k0 ok; kill; c2 READ k0 nothing", "a write was lost after a restart"},
		{"log", "", "c1 append k0 ok; kill; c1 append k0 ok; c2 read k0 c1-2; c2 read k0 nothing; c2 read k0 c1-2 x",
			"a write was lost after a restart; read" + invented + "; read saw an old value"},
		{"log", "", "c1 append k0 ok; c1 append k0 ok; c2 read k0 c1-2; c2 read k0 c1-1 c1-2", "read skipped an append"},
		{"log", "", "c1 append k0 ok; c1 append k0 ok; c2 read k0 c1-2 c1-1; c1 append k0 ok; c2 read k0 c1-2 c1-1 c1-3 c1-3",
			"read saw an append twice; read saw writes in a wrong order"},
		{"log", workplan.Stale, "c1 append k0 ok; c2 read k0 c1-1 c1-1; power; c1 append k0 ok; c2 read k0 c1-2", "after a power loss; read saw an append twice"},

		{"lock", "", "c1 acquire k0 ok; c2 acquire k0 ok; kill; c3 acquire k0 ok", "acquire succeeded after a restart; acquire succeeded without a restart"},
		{"lock", "", "c1 acquire k0 refused; c1 release k0 ok", "acquire was refused without a restart; release succeeded without a restart"},
	} {
		w := scripted(t, workplan.Settings{Model: c.model, Reads: c.reads}, 3)
		play(w, c.script)
		if j := w.judgeAll(); marksOf(j.Violations) != c.marks || j.Inconclusive > 0 {
			t.Errorf("%s: %s\ngot  %s (%s)\nwant %s", c.reads, c.script, marksOf(j.Violations), j.Undecided, c.marks)
		}
	}
}

// With old reads, only the rounds show the loss of a value.
func TestWrongAnswerHidesNoLossInTheRounds(t *testing.T) {
	for _, wrong := range []string{"c2 get k0 x", "c2 cas k0 ok"} {
		w := scripted(t, workplan.Settings{Model: "kv", Reads: workplan.Stale}, 2)
		play(w, "c1 put k0 ok; "+wrong+"; power; c2 get k0 nothing")
		if v := w.Compare(w.History[2:]); v.Identity() != "DUR/write-lost: after a power loss" {
			t.Errorf("%s: %+v", wrong, v)
		}
	}
}

// Stored cases name the first wrong answer of a key.
func TestJudgingOnKeepsTheFirstWrongAnswer(t *testing.T) {
	for _, s := range []workplan.Settings{{Model: "kv"}, {Model: "log"}, {Model: "kv", Reads: workplan.Stale}, {Model: "log", Reads: workplan.Stale}} {
		empty, several := scripted(t, s, 3), 0
		fixedseed.Check(t, 200, func(r *rapid.T) {
			w := newScripted(empty.Plan, len(empty.clients))
			drawHistory(r, w)
			k := w.keyHistory("k0", w.budget())
			first, j := k.refusal(historyOf(k.ops, w.Plan.Weak())), w.judgeAll()
			if j.Inconclusive > 0 || (first == nil) != (len(j.Violations) == 0) {
				r.Fatalf("the checker refuses %+v; the judge says %+v", first, j)
			}
			if first != nil && !isAbout(j.Violations[0], k.violation(first, false)) {
				r.Fatalf("the first wrong answer is %v; the judge says %+v", k.violation(first, false), j)
			}
			if len(j.Violations) > 1 {
				several++
			}
		})
		if several < 5 {
			t.Errorf("%+v: only %d histories have several harms", s, several)
		}
	}
}

// isAbout reports whether two violations have the same rule and the same wrong answer.
func isAbout(a, b checker.Violation) bool {
	return a.Signature() == b.Signature() && a.Against.Operations[0] == b.Against.Operations[0]
}

// A server that often answers with the value before the last has one finding, also in a long history.
func TestFrequentOldReadsHaveOneMark(t *testing.T) {
	w, words := scripted(t, workplan.Settings{Model: "kv"}, 3), sim.KnobWords(1, "history")
	var before, value string
	for len(w.History) < 1500 {
		c := &w.clients[words.Below(3)]
		switch o := c.start(workplan.OneOf(&words, "get", "get", "put", "cas"), 0); {
		case o.Name == "get":
			c.end(ok(workplan.OneOf(&words, value, value, before)))
		case o.Name == "cas" && o.Old != value:
			c.end(ok(false))
		default:
			before, value = value, o.Value
			c.end(ok(true))
		}
	}
	if j := w.judgeAll(); marksOf(j.Violations) != "get saw an old value" || j.Inconclusive > 0 {
		t.Errorf("%+v", j)
	}
}

// A wipe changes the mark. The violation still has both names that it had without the wipe.
func TestLossAfterAWipeKeepsItsOlderNames(t *testing.T) {
	const put, last = "c1 put k0 ok; ", "c2 GET k0 nothing; c3 GET k0 nothing; c2 GET k0 nothing"
	const wiped = "after a disk replacement"
	for _, c := range []struct{ model, reads, script, marks string }{
		{"kv", "", put + "kill; wipe; " + last, lostMark + wiped},
		{"kv", "", "kill; " + put + "wipe; " + last, lostMark + wiped},
		{"kv", "", put + "power; wipe; " + last, lostMark + "after a power loss and a disk replacement"},
		{"kv", "", "wipe; " + put + "kill; " + last, lostMark + "after a restart"},
		{"kv", "", put + "kill; c2 get k0 nothing; wipe; " + last, lostMark + "after a restart"},
		{"kv", "", put + "kill; wipe; c2 get k0 nothing; c1 put k0 ok", "get missed a write " + wiped},
		{"kv", workplan.Monotonic, put + "c2 get k0 c1-1; kill; wipe; c2 get k0 nothing", wiped},
		{"log", "", "c1 append k0 ok; kill; wipe; c2 READ k0 nothing", lostMark + wiped},
		{"lock", "", "c1 acquire k0 ok; kill; wipe; c3 acquire k0 ok", "acquire succeeded " + wiped},
	} {
		check := func(script string) []checker.Violation {
			w := scripted(t, workplan.Settings{Model: c.model, Reads: c.reads}, 3)
			play(w, script)
			return w.judgeAll().Violations
		}
		now, old := check(c.script), check(strings.ReplaceAll(c.script, "wipe; ", ""))[0]
		isOldName := now[0].Identity() == old.Identity() || oldnames.Covers(old.Identity(), false, now[0])
		if marksOf(now) != c.marks || !isOldName {
			t.Errorf("%s: got %q, and %q without the wipe; want %q", c.script, marksOf(now), old.Identity(), c.marks)
		}
	}
}

const lostMark = "a write was lost "
