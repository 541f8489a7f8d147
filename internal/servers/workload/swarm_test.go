package workload

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

func TestSeedsDiffer(t *testing.T) {
	var lacksGet, lacksMove, fast, slow, sticky int
	for seed := range uint64(60) {
		b := newBench(t, operated())
		b.config.Seed = seed
		wantPass(t, b, b.play(newStore().serve))
		all := slices.DeleteFunc(slices.Clone(b.History), func(o *history.Operation) bool { return o.Final || o.Draw == 0 })
		count := func(is func(o *history.Operation) bool) int {
			return len(slices.DeleteFunc(slices.Clone(all), func(o *history.Operation) bool { return !is(o) }))
		}
		add := func(sum *int, yes bool) {
			if yes {
				*sum++
			}
		}
		own := count(func(o *history.Operation) bool { return o.ClientID == 1 })
		if count(func(o *history.Operation) bool { return (o.ClientID == 2) != (o.Name == "move") }) > 0 || own > 4*50+4 {
			t.Fatalf("seed %d: a client does what it must not, or %d operations", seed, own)
		}
		if weights := b.Plan.DrawWeights(seed, false); weights[workplan.IndexOf(b.Plan.Verbs, "cas")] == 0 || weights[workplan.IndexOf(b.Plan.Verbs, "put")] == 0 {
			t.Fatalf("seed %d has the weights %v", seed, weights)
		}
		add(&lacksGet, own > 30 && count(func(o *history.Operation) bool { return o.Name == "get" }) == 0)
		add(&lacksMove, own == len(all))
		add(&fast, own > 80)
		add(&slow, own < 10)
		add(&sticky, own > 30 && count(func(o *history.Operation) bool { return o.ClientID == 1 && o.Server != all[0].Server }) == 0)

		// The recorded lines repeat the run on a calm base.
		var lines []string
		for _, d := range b.run.Fates.Recorded() {
			lines = append(lines, b.run.Vocabulary.Line(d))
		}
		again := newBench(t, operated(), lines...)
		again.config.Pace.Listed = false
		if again.play(newStore().serve); !slices.EqualFunc(b.History, again.History, func(a, b *history.Operation) bool { return a.Op == b.Op && a.Began == b.Began }) {
			t.Fatalf("seed %d: the recorded operations make another run", seed)
		}
	}
	if sums := []int{lacksGet, lacksMove, fast, slow, sticky}; slices.Min(sums) == 0 || slices.Max(sums) > 40 {
		t.Errorf("runs without get, without move, with a fast, a slow and a sticky client: %v", sums)
	}
}

func TestEagerClientIsBusyBeforeAFault(t *testing.T) {
	const ms = int64(time.Millisecond)
	h := habits{usual: 100 * ms, pause: 10_000 * ms, burst: 1, eager: true}
	for seed := range uint64(20) {
		words := sim.KnobWords(seed, "test")
		far, _ := h.drawPause(&words, 0, 50*ms)
		if near, _ := h.drawPause(&words, 0, 5*ms); far < 25*ms || far > 50*ms || near > 7*ms {
			t.Errorf("pauses of %v and %v", time.Duration(far), time.Duration(near))
		}
	}
}

func TestOperatorSettlesFirst(t *testing.T) {
	for _, fails := range []uint64{3, 1000} {
		b, s := newBench(t, operated(), "op c1 t0 = put k0 at n1 after 1s"), newStore()
		o := b.play(func(o messages.Op) messages.Message {
			if o.Name == "settle" && o.Number <= fails {
				return messages.Message{Is: "unknown"}
			}
			return s.serve(o)
		})
		var final []string
		for _, o := range b.History[2:] {
			final = append(final, o.Client+" "+o.Name)
		}
		want := []string{"c2 settle", "c1 get", "c1 put", "c1 get"}
		if fails == 3 {
			wantPass(t, b, o)
		} else {
			want = want[:1]
			wantViolation(t, o, "LIVE/no-progress", "c2 has no answer to settle")
		}
		if final = slices.Compact(final); !slices.Equal(final, want) {
			t.Errorf("got %q, want %q", final, want)
		}
	}
}

func TestFinalWriteIsReadBack(t *testing.T) {
	s := newStore()
	o := newBench(t, workplan.Settings{Model: "kv"}, "op c1 t0 = put k0 at n1 after 1s").play(func(o messages.Op) messages.Message {
		if o.Final && o.Name == "put" {
			return ok(nil)
		}
		return s.serve(o)
	})
	wantViolation(t, o, "LIN/not-linearizable", "-> nothing")
}

func TestVerdicts(t *testing.T) {
	play := func(verdict ...messages.Message) (*bench, []string, string) {
		b := newBench(t, workplan.Settings{Model: "own", Operations: map[string]int{"next": 1}}, "op c1 t0 = next k0 at n1 after 1s with 4711")
		b.judge = func(h []messages.Record) messages.Message {
			r := h[2]
			if r.Draw != 4711 || r.Began != sim.Time(1020*time.Millisecond) || r.Ended != sim.Time(1040*time.Millisecond) || r.Error != "late" || string(r.Attempt) != "7" {
				t.Errorf("record %+v", r)
			}
			for _, m := range verdict[:len(verdict)-1] {
				m.More = true
				b.send(b.devices[0], m)
			}
			return verdict[len(verdict)-1]
		}
		o := b.play(func(o messages.Op) messages.Message {
			if o.Draw != 0 {
				return messages.Message{Is: "unknown", Text: "late", Answer: []byte("7")}
			}
			return ok(1)
		})
		var identities []string
		for _, v := range o.Violations {
			identities = append(identities, v.Identity())
		}
		return b, identities, o.Judgement.Undecided
	}
	_, got, _ := play(messages.Message{Is: "rejected", Name: "Watch ordered", Calls: []int64{1}}, messages.Message{Is: "undecided"}, messages.Message{Is: "rejected", Name: "unique"})
	if want := []string{"LIN/own-judge: watch-ordered", "LIN/own-judge: unique"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	b, got, undecided := play(messages.Message{Is: "exempt", Text: "leases"}, messages.Message{Is: "undecided", Text: "too long"})
	if len(got) > 0 || !strings.HasSuffix(undecided, "too long") || !b.run.Exemptions.Has(checker.ExemptLeftOutByJudge) {
		t.Errorf("violations %q, undecided %q, exemptions %v", got, undecided, b.run.Exemptions)
	}
	b, got, _ = play(messages.Message{Is: "exempt", Text: "leases"}, messages.Message{Is: "rejected", Name: "leases"})
	if len(got) != 1 || !b.run.Exemptions.Has(checker.ExemptLeftOutByJudge) {
		t.Errorf("beside what the judge leaves out: violations %q, exemptions %v", got, b.run.Exemptions)
	}
}

func TestMisuseOfTheOperator(t *testing.T) {
	b := newBench(t, operated())
	if b.send(b.Open(stage.ClientBase+2, clientPath), messages.Message{Is: "retire", Name: "n1"}); b.Mistake() == nil || !strings.Contains(b.Mistake().Error(), "simclient.Retire outside an operation") {
		t.Error(b.Mistake())
	}
	b = newBench(t, operated())
	b.play(func(messages.Op) messages.Message { return messages.Message{Is: "replace", Name: "n3"} })
	if b.Mistake() == nil || !strings.Contains(b.Mistake().Error(), `simclient.Replace for "n3": the servers are n1, n2`) {
		t.Error(b.Mistake())
	}
	for _, line := range []string{"op c1 t0 = move k0 at n1 after 1s", "op c2 t0 = get k0 at n1 after 1s", "op c2 t0 = settle k0 at n1 after 1s", "op c1 t0 = get k0 at n1 after 1s with 16777216"} {
		if d, err := b.run.Vocabulary.ParseLine(line); err == nil && b.Plan.CheckDisturbance(d, b.config.Servers, 3) == nil {
			t.Errorf("%s is accepted", line)
		}
	}
}

func TestClientSlowsDownAfterErrors(t *testing.T) {
	h, words := habits{usual: 1000, pause: 10, burst: 1}, sim.KnobWords(1, "test")
	for failures, want := range map[int][2]int64{2: {0, 20}, 4: {1000, 1000}, 100: {4000, 4000}} {
		if pause, _ := h.drawPause(&words, failures, 1<<60); pause < want[0] || pause > want[1] {
			t.Errorf("after %d errors, the pause is %d; want %v", failures, pause, want)
		}
	}
}

func TestSeldomOperationsAndFewOptions(t *testing.T) {
	settings := operated()
	settings.Seldom = []string{"move"}
	b := newBench(t, settings)
	moves, narrow := 0, 0
	for seed := range uint64(200) {
		if b.Plan.DrawWeights(seed, false)[workplan.IndexOf(b.Plan.Verbs, "move")] > 0 {
			moves++
		}
		w, draws := &Workload{runState: &runState{Log: b.Log, config: Config{Seed: seed}}}, make(map[uint32]bool)
		for draw := range uint32(100) {
			draws[w.narrowed(workplan.Choice{Draw: draw})] = true
		}
		if len(draws) <= 8 {
			narrow++
		}
	}
	if moves < 20 || moves > 60 || narrow < 50 || narrow > 110 {
		t.Errorf("of 200 runs, %d have the seldom operation, and %d few draws", moves, narrow)
	}
}

func TestEagerClientAsksTheServerThatReturns(t *testing.T) {
	b := newBench(t, operated())
	b.play(newStore().serve)
	w, asked := b.Workload, 0
	w.asking, b.turn = &w.clients[0], Turn{At: w.Now().Add(time.Second), Server: 2}
	w.asking.asked, w.asking.habits = 0, &habits{weights: []uint64{1}, weight: 1, usual: 1e8, pause: 1e12, burst: 1, stay: 1, eager: true, most: 1}
	usual := sim.KeyedWords(w.config.Seed, sim.MakeKey(workplan.PurposeOperation, sim.Subject{A: w.asking.proc, Ordinal: 1}))
	w.asking.servers = []sim.ProcID{1, 1}
	w.asking.servers[1-usual.Below(2)] = 2 // the client would ask n1
	for seed := range uint64(100) {
		if words := sim.KnobWords(seed, "test"); workplan.ChoiceOf(w.Draw(&words).N).Server == 2 {
			asked++
		}
	}
	if asked < 30 || asked > 70 {
		t.Errorf("%d of 100 operations go to n2", asked)
	}
}

// operated has an operator as c2.
func operated() workplan.Settings {
	return workplan.Settings{Model: "kv", Always: []string{"cas"}, Clients: []workplan.ClientSettings{
		{Count: 1}, {Count: 1, Operations: []string{"move"}, Final: []string{"settle"}, Pause: time.Second},
	}}
}
