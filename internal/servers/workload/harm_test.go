package workload

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/checker"
	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/past/oldnames"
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
	sixTimes := func(line string) string { return strings.Repeat(line+"; ", readsOfALoss) }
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
		{"kv", stale, "c3 get k0 x; c1 put k0 ok; c2 cas k0 ok; c3 get k0 c1-1", "cas succeeded without a restart; get" + invented},
		{"kv", monotonic, "c3 get k0 x; c1 put k0 ok; c2 get k0 c1-1; c2 get k0 nothing; c2 get k0 c1-1; power; c2 get k0 nothing",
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
		{"log", stale, "c1 append k0 ok; c2 read k0 c1-1 c1-1; power; c1 append k0 ok; c2 read k0 c1-2", "after a power loss; read saw an append twice"},

		{"lock", "", "c1 acquire k0 ok; c2 acquire k0 ok; kill; c3 acquire k0 ok", "acquire succeeded after a restart; acquire succeeded without a restart"},
		{"lock", "", "c1 acquire k0 refused; c1 release k0 ok", "acquire was refused without a restart; release succeeded without a restart"},
	} {
		w := scripted(t, Settings{Model: c.model, Reads: c.reads}, 3)
		play(w, c.script)
		if j := w.judge(); marksOf(j.Violations) != c.marks || j.Inconclusive > 0 {
			t.Errorf("%s: %s\ngot  %s (%s)\nwant %s", c.reads, c.script, marksOf(j.Violations), j.Undecided, c.marks)
		}
	}
}

// With old reads, only the rounds show the loss of a value.
func TestWrongAnswerHidesNoLossInTheRounds(t *testing.T) {
	for _, wrong := range []string{"c2 get k0 x", "c2 cas k0 ok"} {
		w := scripted(t, Settings{Model: "kv", Reads: stale}, 2)
		play(w, "c1 put k0 ok; "+wrong+"; power; c2 get k0 nothing")
		if v := w.Keys.compare(w.history[2:]); v.Identity() != "DUR/write-lost: after a power loss" {
			t.Errorf("%s: %+v", wrong, v)
		}
	}
}

// Stored cases name the first wrong answer of a key.
func TestJudgingOnKeepsTheFirstWrongAnswer(t *testing.T) {
	for _, s := range []Settings{{Model: "kv"}, {Model: "log"}, {Model: "kv", Reads: stale}, {Model: "log", Reads: stale}} {
		empty, several := scripted(t, s, 3), 0
		fixedseed.Check(t, 200, func(r *rapid.T) {
			w := empty.plan.New(empty.config)
			drawHistory(r, w)
			k := w.keyHistory("k0", w.budget())
			first, j := k.refusal(historyOf(k.ops, w.plan.weak())), w.judge()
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

func TestStandstillWithoutFaultsHasAMark(t *testing.T) {
	for want, struck := range map[string][]string{"LIVE/no-progress: without faults": nil, "LIVE/no-progress": {"kill"}} {
		w := scripted(t, Settings{Model: "kv"}, 1)
		w.config.Faults = func() []string { return struck }
		v := w.inOrder([]checker.Violation{{Property: checker.Liveness, Rule: "no-progress"}}, nil)[0]
		if v.Identity() != want || !v.HasIdentity("LIVE/no-progress") {
			t.Errorf("after %v: %+v", struck, v)
		}
	}
}

// A server that often answers with the value before the last has one finding, also in a long history.
func TestFrequentOldReadsHaveOneMark(t *testing.T) {
	w, words := scripted(t, Settings{Model: "kv"}, 3), sim.KnobWords(1, "history")
	var before, value string
	for len(w.history) < 1500 {
		c := &w.clients[words.Below(3)]
		switch o := c.start(oneOf(&words, "get", "get", "put", "cas"), 0); {
		case o.Name == "get":
			c.end(ok(oneOf(&words, value, value, before)))
		case o.Name == "cas" && o.Old != value:
			c.end(ok(false))
		default:
			before, value = value, o.Value
			c.end(ok(true))
		}
	}
	if j := w.judge(); marksOf(j.Violations) != "get saw an old value" || j.Inconclusive > 0 {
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
		{"kv", monotonic, put + "c2 get k0 c1-1; kill; wipe; c2 get k0 nothing", wiped},
		{"log", "", "c1 append k0 ok; kill; wipe; c2 READ k0 nothing", lostMark + wiped},
		{"lock", "", "c1 acquire k0 ok; kill; wipe; c3 acquire k0 ok", "acquire succeeded " + wiped},
	} {
		check := func(script string) []checker.Violation {
			w := scripted(t, Settings{Model: c.model, Reads: c.reads}, 3)
			play(w, script)
			return w.judge().Violations
		}
		now, old := check(c.script), check(strings.ReplaceAll(c.script, "wipe; ", ""))[0]
		isOldName := now[0].Identity() == old.Identity() || oldnames.Covers(old.Identity(), false, now[0])
		if marksOf(now) != c.marks || !isOldName {
			t.Errorf("%s: got %q, and %q without the wipe; want %q", c.script, marksOf(now), old.Identity(), c.marks)
		}
	}
}

func TestWritesOnlyIn(t *testing.T) {
	w := scripted(t, Settings{Model: "kv"}, 2)
	play(w, "c1 put k0 ok; c1 put k1 ok; c1 get k0 c1-1; c2 put k0 ok")
	keys, values := w.WritesOnlyIn([]byte("c2-17 c1-1c1-2 c1-3 c9-9"), []byte("c1-1c1-"))
	if got := strings.Join(append(keys, values...), " "); got != "k1 k0 c1-2 c2-1" {
		t.Error(got)
	}
}

const lostMark = "a write was lost "

func TestFailedDeleteOfABulkKeyHidesNoLoss(t *testing.T) {
	for _, c := range []struct {
		isSeenLater bool
		staysUp     bool // and no failed put takes effect
		mark        string
	}{
		{isSeenLater: false, mark: "get saw a delete that had no effect"},
		{isSeenLater: true, mark: "a write was lost after a power loss"},
		{isSeenLater: false, staysUp: true, mark: "get saw a delete that had no effect"},
		{isSeenLater: true, staysUp: true, mark: "a write was lost without a restart"},
	} {
		w := scripted(t, Settings{Model: "kv"}, 3)
		ch := w.Bulk
		ch.writers = []bulkClient{{op: bulkOperation{client: FirstBulkClient}}}
		ch.keys.all = make([]bulkKey, 1)
		client := &ch.writers[0]
		complete := func(verb string, result outcome) {
			ch.start(client, noTask, position(ch.plan.verbs, verb), 0, 1)
			ch.events++
			client.op.ret, client.op.outcome = ch.events, result
		}
		write := func(verb string, result outcome) {
			complete(verb, result)
			ch.keys.add(0, client.op)
			ch.keys.end(0, client.op, false)
		}
		var reads []startedOperation
		read := func(response message) {
			complete("get", answered)
			reads = append(reads, ch.whole(0, client.op).started())
			ch.takeRead(client, &response)
		}

		write("put", answered)
		value := ch.valueOf(client.op)
		write("delete", failed)
		w.config.Repeat = func(d *Diversion) { // without the delete, the value stays
			for _, o := range reads {
				d.responses[o] = []byte(`"` + value + `"`)
			}
		}
		if c.isSeenLater {
			read(ok(value))
		}
		if !c.staysUp {
			play(w, "c1 put k1 failed; c2 get k1 c1-1; power")
		}
		ch.final = true
		for range readsOfALoss {
			read(ok(nil))
		}

		var j verdict
		ch.judge(&j)
		if got := marksOf(j.Violations); got != c.mark {
			t.Errorf("%+v: got %q", c, got)
		}
		showsDelete := slices.ContainsFunc(ch.bulkHistory, func(o *operation) bool { return o.verb.does == deletes })
		if showsDelete == c.isSeenLater {
			t.Errorf("%+v: the history has the delete: %v", c, showsDelete)
		}
	}
}
