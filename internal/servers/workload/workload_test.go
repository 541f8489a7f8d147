package workload

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

func wantViolation(t *testing.T, o *contract.Outcome, signature, detail string) {
	t.Helper()
	if len(o.Violations) == 0 || o.Violations[0].Signature() != signature || !strings.Contains(o.Violations[0].Detail, detail) {
		t.Fatalf("got %v, want %s with %q", o.Violations, signature, detail)
	}
}

func wantPass(t *testing.T, b *bench, o *contract.Outcome) {
	t.Helper()
	if len(o.Violations) > 0 || o.Judgement.Inconclusive > 0 || o.Unanswered != "" || o.Broken != "" || b.Mistake() != nil || !b.Done() {
		t.Fatalf("violations %v, judgement %+v, unanswered %q, mistake %v, done %v", o.Violations, o.Judgement, o.Unanswered, b.Mistake(), b.Done())
	}
}

func TestModels(t *testing.T) {
	for _, model := range []string{"register", "kv", "lock", "log"} {
		t.Run(model+" accepts errors of all kinds", func(t *testing.T) {
			b, s := newBench(t, workplan.Settings{Model: model, Unjudged: map[string]int{"compact": 1}}), newStore()
			o := b.play(func(o messages.Op) messages.Message {
				switch o.Number % 11 {
				case 3:
					return messages.Message{Is: "failed"}
				case 5:
					s.serve(o)
					return messages.Message{Is: "unknown"}
				case 7:
					return messages.Message{Is: "unknown"}
				}
				return s.serve(o)
			})
			wantPass(t, b, o)
			judged := slices.DeleteFunc(b.Accounts(), func(a checker.Account) bool { return a.Failed })
			if o.Judgement.Stages.OperationsJudged < 50 || len(judged) != int(o.Judgement.Stages.OperationsJudged) {
				t.Errorf("%d operations judged, %d accounts", o.Judgement.Stages.OperationsJudged, len(judged))
			}
		})
		t.Run(model+" finds servers that do not replicate", func(t *testing.T) {
			stores := map[string]*store{"n1": newStore(), "n2": newStore()}
			o := newBench(t, workplan.Settings{Model: model}).play(func(o messages.Op) messages.Message { return stores[o.Server].serve(o) })
			wantViolation(t, o, "LIN/not-linearizable", "has no legal order")
			if against := o.Violations[0].Against.Operations; against[1].Client == 0 {
				t.Errorf("the violation names %v", against)
			}
		})
	}
}

// The final reads come before the final writes, and ask every server.
func TestLossAtOneServerShowsInTheFinalReads(t *testing.T) {
	b, s := newBench(t, workplan.Settings{Model: "kv"}, "op c1 t7 = put k1 at n1 after 1s"), newStore()
	o := b.play(func(o messages.Op) messages.Message {
		if o.Final && o.Server == "n2" && o.Name == "get" {
			return ok(nil)
		}
		return s.serve(o)
	})
	wantViolation(t, o, "LIN/not-linearizable", "c1#2 put k1 c1-2 -> ok")
	if detail := o.Violations[0].Detail; !strings.Contains(detail, "get k1 -> nothing") || !o.Violations[0].Harm.MissesWrite {
		t.Error(detail, o.Violations[0].Mark)
	}
}

// A server that owes no answers may refuse them, but must not give wrong ones.
func TestServerThatOwesNothingIsAsked(t *testing.T) {
	for _, answer := range []messages.Message{{Is: "failed"}, ok(nil)} {
		b, s := newBench(t, workplan.Settings{Model: "kv"}, "op c1 t7 = put k1 at n1 after 1s"), newStore()
		b.excused = func(id sim.ProcID) bool { return id == 2 }
		o := b.play(func(o messages.Op) messages.Message {
			if o.Final && o.Server == "n2" && o.Name == "get" {
				return answer
			}
			return s.serve(o)
		})
		if answer.Is == "failed" {
			wantPass(t, b, o)
		} else {
			wantViolation(t, o, "LIN/not-linearizable", "get k1 -> nothing")
		}
	}
}

func TestListedOperationsAreTheOnlyOnes(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv"}, "op c2 t4 = put k2 at n1 after 1s", "op c2 t9 = cas k2 at n2 after 700ms", "op c2 t11 = delete k0 at n2 after 1h0m0s")
	wantPass(t, b, b.play(newStore().serve))
	var got []string
	for _, o := range b.History[2:] { // after the first reads
		if !o.Final {
			got = append(got, fmt.Sprint(o.What(), " at ", o.Server, " ", int64(o.Began)/1e6))
		}
	}
	if want := []string{"put k2 c2-2 at n1 1020", "cas k2 from c2-2 to c2-3 at n2 1740"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailureWithEffect(t *testing.T) {
	s := newStore()
	o := newBench(t, workplan.Settings{Model: "register"}, "op c1 t0 = write k0 at n1 after 1s").play(func(o messages.Op) messages.Message {
		if answer := s.serve(o); o.Name != "write" || o.Final {
			return answer
		}
		return messages.Message{Is: "failed"}
	})
	wantViolation(t, o, "LIN/dropped-took-effect", "c1#2 write k0 c1-2 -> no effect")
}

func TestDebts(t *testing.T) {
	for _, c := range []struct {
		fails                         func(messages.Op) bool
		signature, detail, unanswered string
	}{
		{func(messages.Op) bool { return true }, "LIVE/no-progress", "no client has had an answer in time", "operation"},
		{func(o messages.Op) bool { return o.Name == "put" }, "LIVE/no-progress", "c1 has no answer to put k1", "put"},
		{func(o messages.Op) bool { return o.Name == "cas" }, "LIVE/no-progress", "has no answer to cas k", ""},
		{func(o messages.Op) bool { return o.Name == "delete" }, "LIVE/no-progress", "has no answer to delete k", ""},
		{func(o messages.Op) bool { return o.Server == "n2" }, "LIVE/no-final-reads", `c1 has no answer to get k0 (for which it was told to ask n2) in time. c1 got only errors`, ""},
	} {
		s := newStore()
		o := newBench(t, workplan.Settings{Model: "kv"}).play(func(o messages.Op) messages.Message {
			if c.fails(o) {
				return messages.Message{Is: "failed", Text: "no leader"}
			}
			return s.serve(o)
		})
		if wantViolation(t, o, c.signature, c.detail); c.unanswered != "" && o.Unanswered != c.unanswered {
			t.Errorf("unanswered %q, want %q", o.Unanswered, c.unanswered)
		}
	}
}

func TestOperationsWithOnlyErrors(t *testing.T) {
	for name, exempt := range map[string]bool{"cas": false, "compact": true} {
		b, s := newBench(t, workplan.Settings{Model: "kv", Unjudged: map[string]int{"compact": 1}}), newStore()
		wantPass(t, b, b.play(func(o messages.Op) messages.Message {
			if o.Name == name && !o.Final {
				return messages.Message{Is: "unknown"}
			}
			return s.serve(o)
		}))
		if b.run.Exemptions.Has(checker.ExemptOnlyErrors) != exempt {
			t.Errorf("%s: exemptions %v", name, b.run.Exemptions)
		}
	}
}

// Clients that still get their final answers at the deadline accuse no server, unless one of them gets none.
func TestTooManyFinalReads(t *testing.T) {
	settings := workplan.Settings{Model: "kv", Keys: 1000}
	o := newBench(t, settings).play(newStore().serve)
	if len(o.Violations) > 0 || !strings.Contains(o.CutOff, "of the 2002 that it needs: raise recovery") {
		t.Errorf("violations %v, cut off: %q", o.Violations, o.CutOff)
	}
	s := newStore()
	o = newBench(t, settings).play(func(o messages.Op) messages.Message {
		if o.Final && o.Client == "c2" {
			return messages.Message{Is: "failed"}
		}
		return s.serve(o)
	})
	wantViolation(t, o, "LIVE/no-progress", "c2 has no answer")
}

func TestOwnJudge(t *testing.T) {
	own := workplan.Settings{Model: "own", Operations: map[string]int{"next": 1}}
	serve := func(o messages.Op) messages.Message {
		if o.Number == 2 {
			return messages.Message{Is: "unknown"}
		}
		return ok(o.Number)
	}
	b := newBench(t, own)
	b.judge = func(h []messages.Record) messages.Message {
		for _, r := range h {
			if r.Unknown != (r.Number == 2) || r.Unknown && r.Return < h[len(h)-1].Return || len(h) != len(b.History) {
				t.Errorf("record %+v of %d", r, len(h))
			}
		}
		return messages.Message{Is: "accepted"}
	}
	wantPass(t, b, b.play(serve))

	b = newBench(t, own)
	b.judge = func(h []messages.Record) messages.Message {
		return messages.Message{Is: "rejected", Text: "twice", Calls: []int64{h[1].Call, h[0].Call, -1}}
	}
	o := b.play(serve)
	if wantViolation(t, o, "LIN/own-judge", "says: twice: c1#1 next k0 -> 1"); o.Violations[0].Against.Operations[0].Client != 2 {
		t.Errorf("against %v", o.Violations[0].Against)
	}

	b = newBench(t, own)
	b.judge = func([]messages.Record) messages.Message { return messages.Message{} }
	if o := b.play(serve); o.Judgement.Inconclusive == 0 || len(o.Violations) > 0 {
		t.Errorf("with a judge that hangs: %+v", o.Judgement)
	}
}

func TestAssertionsAndMilestones(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv", Milestones: []string{"Sent a snapshot"}, IgnoredAssertions: []string{"write error"}})
	b.config.Assertions = []string{"holds", "in the source"}
	sdk := b.Open(2, antithesisPath)
	for _, a := range []struct {
		message, kind  string
		hit, condition bool
	}{
		{cgoAssertion, "Always", true, false}, {"not reached", "Always", false, false}, {"holds", "Always", true, true},
		{"Sent a snapshot", "Sometimes", true, false}, {"Sent a snapshot", "Sometimes", true, true}, {"here", "Reachable", true, true},
		{"write error", "Unreachable", true, false}, {"never true", "Sometimes", true, false},
		{"WAL truncate lost commits", "AlwaysOrUnreachable", true, false}, {"two leaders", "Unreachable", true, false}, {"sorted", "Always", true, false},
	} {
		sdk.Write(fmt.Appendf(nil, `{"antithesis_assert":{"id":%q,"message":%[1]q,"display_type":%q,"hit":%v,"condition":%v,"location":{"file":"/src/raft.go","begin_line":7},"details":{"index":3}}}`+"\n{}\n",
			a.message, a.kind, a.hit, a.condition))
	}
	d := b.Open(3, clientPath)
	b.send(d, messages.Message{Is: "assertion", Name: "Terms rise.", Text: "3 after 4"})
	b.send(d, messages.Message{Is: "milestone", Name: "Sent a snapshot"})
	o := b.outcome()
	wantViolation(t, o, "CRASH/assertion-wal-truncate-lost-commits", `n2 fails the assertion "WAL truncate lost commits": AlwaysOrUnreachable at raft.go:7, {"index":3}`)
	var got []string
	for _, v := range o.Violations[1:] {
		got = append(got, fmt.Sprint(v.Rule, " ", v.Node))
	}
	for _, c := range o.Own[1:] {
		got = append(got, fmt.Sprint(c.Name, " ", c.Count))
	}
	want := []string{
		"assertion-two-leaders 2", "assertion-sorted 2", "assertion-terms-rise 3", "milestones 3", "assertions_ignored 1", "milestone_sent_a_snapshot 2",
		"assertion Sent a snapshot 1", "assertion here 1", "assertion holds 1", "assertion in the source 0", "assertion never true 0", "assertion not reached 0", "assertion sorted 1",
	}
	if !slices.Equal(got, want) || o.Unanswered == "" {
		t.Errorf("got %q, want %q; unanswered %q", got, want, o.Unanswered)
	}
	if !b.run.Exemptions.Has(checker.ExemptIgnoredAssertion) {
		t.Error("the run does not name the exemption for the ignored assertion")
	}
}

func TestNamesCountWhole(t *testing.T) {
	const twelve = "after a restart the state of a member has all that is"
	names := []string{twelve, twelve + " in its log", twelve + " in its snapshot", "任期不会倒退", "日志没有空洞", "term <= index", "term >= index", strings.Repeat("x", 300) + "!", strings.Repeat("x", 300) + "?"}
	b := newBench(t, workplan.Settings{Model: "kv"})
	for _, name := range names {
		checkOf[*assertionCheck](b.checks).assertion(1, name, "")
		b.Own.reject(name, "", nil)
	}
	all := slices.Concat(b.run.Findings.All(), b.Own.verdict)
	for i, v := range all {
		if v.Mark == "" || slices.ContainsFunc(all, func(o checker.Violation) bool { return o != all[i] && o.HasIdentity(v.Identity()) }) {
			t.Errorf("%q also names another violation", v.Identity())
		}
	}
	if len(all) != 2*len(names) {
		t.Errorf("%d violations", len(all))
	}
}

// An operation that gets only errors, or that no model judges, excuses no wrong answer of another one.
func TestWrongAnswerBesideAnExcusedOperation(t *testing.T) {
	b, s := newBench(t, workplan.Settings{Model: "kv", Unjudged: map[string]int{"compact": 1}}), newStore()
	o := b.play(func(o messages.Op) messages.Message {
		switch {
		case o.Name == "compact":
			return messages.Message{Is: "unknown"}
		case o.Name == "get" && o.Final:
			return ok("")
		}
		return s.serve(o)
	})
	if wantViolation(t, o, "LIN/not-linearizable", ""); !b.run.Exemptions.Has(checker.ExemptOnlyErrors) {
		t.Errorf("exemptions %v", b.run.Exemptions)
	}
}

func TestMisuseIsNoViolation(t *testing.T) {
	run := messages.Message{Is: "run", Operations: []string{"read", "write", "cas"}}
	c1 := stage.ClientBase + 1
	for want, misuse := range map[string]func(b *bench){
		"n1 calls simclient.Run, but only a client may": func(b *bench) { b.send(b.Open(1, clientPath), run) },
		"c1 calls simclient.Run twice":                  func(b *bench) { d := b.Open(c1, clientPath); b.send(d, run); b.send(d, run) },
		"c1 has no function for the operation cas":      func(b *bench) { b.send(b.Open(c1, clientPath), messages.Message{Is: "run"}) },
		"c1 has not called simclient.Run":               func(b *bench) { b.Overdue("in time") },
		"c1 has not returned from read k0":              func(b *bench) { b.play(func(messages.Op) messages.Message { return messages.Message{} }) },
		"c1 answers read with 17, but the model":        func(b *bench) { b.play(func(messages.Op) messages.Message { return ok(17) }) },
		"answers cas with null, but the model":          func(b *bench) { b.play(func(messages.Op) messages.Message { return ok(nil) }) },
		"out of turn":                                   func(b *bench) { b.send(b.Open(c1, clientPath), ok(1)) },
		"writes `hello` to /dev/raftsim":                func(b *bench) { b.Open(c1, clientPath).Write([]byte("hello\n")) },
		"another release":                               func(b *bench) { b.Open(c1, clientPath).Write([]byte(`{"Version":3}` + "\n")) },
		"more than 32 MiB":                              func(b *bench) { b.Open(c1, clientPath).Write(make([]byte, maxLine+1)) },
		"c2 has a Judge, but only that of c1": func(b *bench) {
			b.send(b.Open(c1+1, clientPath), messages.Message{Is: "run", Operations: run.Operations, Judge: true})
			b.send(b.Open(c1, clientPath), run)
		},
		"c1 has no Judge": func(b *bench) {
			b.Plan.Model = workplan.OwnModel
			b.send(b.Open(c1, clientPath), run)
		},
	} {
		b := newBench(t, workplan.Settings{Model: "register"})
		if misuse(b); !strings.Contains(fmt.Sprint(b.Mistake()), want) || b.run.Findings.Total() > 0 {
			t.Errorf("mistake %v, violations %v; want %q", b.Mistake(), b.run.Findings.All(), want)
		}
	}
}

func TestOperationsInSeedFiles(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv"})
	b.play(newStore().serve)
	v, recorded := b.run.Vocabulary, b.run.Fates.Recorded()
	if len(recorded) < 50 {
		t.Fatalf("%d operations are recorded", len(recorded))
	}
	for _, d := range recorded {
		if again, err := v.ParseLine(v.Line(d)); err != nil || again != d || b.Plan.CheckDisturbance(d, b.config.Servers, 3) != nil {
			t.Errorf("%s: %v", v.Line(d), err)
		}
	}
	for _, line := range []string{"op c1 t0 = set k0 at n1 after 1s", "op c1 t0 = get k3 at n1 after 1s", "op c1 t0 = get k0 at n3 after 1s", "op n1 t0 = get k0 at n1 after 1s", "op c1 t0 = get k0 at n1 after -1s"} {
		if d, err := v.ParseLine(line); err == nil && b.Plan.CheckDisturbance(d, []sim.ProcID{1, 2}, 3) == nil {
			t.Errorf("%s is accepted", line)
		}
	}
}

func TestEachMilestoneHasACounter(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv", Milestones: []string{"listed"}})
	d := b.Open(3, clientPath)
	for _, name := range []string{"Listed", "other", "other"} {
		b.send(d, messages.Message{Is: "milestone", Name: name})
	}
	for i := range mostAssertions + 1 {
		b.send(d, messages.Message{Is: "milestone", Name: strings.Repeat("x", 1+i%40) + " " + strings.Repeat("y", 1+i/40)})
	}
	counts, sum := map[string]uint64{}, uint64(0)
	for _, c := range b.outcome().Own {
		counts[c.Name] = c.Count
		if strings.HasSuffix(c.Group, "milestones") {
			sum += c.Count
		}
	}
	if counts["milestone_listed"] != 1 || counts["milestone other"] != 2 || sum != counts["milestones"] {
		t.Errorf("%d of %d are counted by name; other: %d", sum, counts["milestones"], counts["milestone other"])
	}
}

func TestStandstillWithoutFaultsHasAMark(t *testing.T) {
	for want, struck := range map[string][]string{"LIVE/no-progress: without faults": nil, "LIVE/no-progress": {"kill"}} {
		w := newBench(t, workplan.Settings{Model: "kv"})
		w.struck = struck
		v := w.inOrder([]checker.Violation{{Property: checker.Liveness, Rule: "no-progress"}}, nil)[0]
		if v.Identity() != want || !v.HasIdentity("LIVE/no-progress") {
			t.Errorf("after %v: %+v", struck, v)
		}
	}
}
