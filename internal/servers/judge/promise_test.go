package judge

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/past/oldnames"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// twin tries all orders of the writes. It reports whether one explains the reads, and ends on a state that end accepts.
func twin(ops []*history.Operation, forward bool, end func(state string) bool) bool {
	var all []*history.Operation
	for _, o := range ops {
		if o.Verb.Does != workplan.Reads && o.Verb.Does != workplan.ReadsLog && o.Outcome != history.Failed {
			all = append(all, o)
		}
	}
	var try func(order []*history.Operation, states []string) bool
	try = func(order []*history.Operation, states []string) bool {
		state, whole := states[len(order)], true
		for _, o := range all {
			if slices.Contains(order, o) {
				continue
			}
			whole = whole && o.Outcome == history.Unknown
			early := slices.ContainsFunc(all, func(p *history.Operation) bool {
				return p.Outcome == history.Answered && p.Return < o.Call && !slices.Contains(order, p)
			})
			next := o.Value
			switch {
			case early, o.Verb.Does == workplan.Swaps && o.Refused() == (state == o.Old):
				continue
			case o.Refused():
				next = state
			case o.Verb.Does == workplan.Deletes:
				next = ""
			case o.Verb.Does == workplan.Appends:
				next = strings.TrimSpace(state + " " + o.Value)
			}
			if try(append(slices.Clip(order), o), append(slices.Clip(states), next)) {
				return true
			}
		}
		return whole && end(state) && explains(ops, order, states, forward)
	}
	return try(nil, []string{""})
}

func stateOf(read *history.Operation) string { return read.Seen + strings.Join(read.List, " ") }

// explains gives each read the first state that fits.
func explains(ops, order []*history.Operation, states []string, forward bool) bool {
	last := map[uint64]int{}
	for _, o := range ops {
		if !o.IsRead() {
			continue
		}
		at := slices.Index(states[last[o.ClientID]:], stateOf(o))
		if at < 0 || slices.ContainsFunc(order[:last[o.ClientID]+at], func(write *history.Operation) bool { return write.Call > o.Return }) {
			return false
		}
		if forward {
			last[o.ClientID] += at
		}
	}
	return true
}

func TestWeakJudgesAgreeWithTheirTwin(t *testing.T) {
	for _, model := range []string{"kv", "log"} {
		seen, empty := map[string]int{}, scripted(t, workplan.Settings{Model: model, Reads: workplan.Monotonic, Keys: 1}, 3)
		property := func(r *rapid.T) {
			w := newScripted(empty.Plan, len(empty.clients))
			drawHistory(r, w)
			anyEnd := func(string) bool { return true }
			old, forward := twin(w.History, false, anyEnd), twin(w.History, true, anyEnd)
			j := w.judgeAll()
			back := len(j.Violations) == 1 && j.Violations[0].Rule == "read-went-back"
			if j.Inconclusive > 0 || j.Contradiction != "" || (len(j.Violations) == 0) != forward || back != (old && !forward) {
				r.Fatalf("the twin accepts stale reads: %v, monotonic ones: %v; the judge says %+v", old, forward, j)
			}
			for _, v := range j.Violations {
				if seen[v.Rule]++; back != strings.Contains(v.Detail, "weaker guarantee of stale") {
					r.Fatalf("wrong advice: %v", v)
				}
			}
			if forward {
				seen["pass"]++
			}
			if !old {
				return
			}
			// Each state that a client has seen is tried as the last one.
			for i := range w.clients {
				if c := &w.clients[i]; c.current != nil {
					c.end(messages.Message{})
				}
			}
			tried := map[string]bool{}
			for _, o := range slices.Clone(w.History) {
				if !o.IsRead() || tried[stateOf(o)] {
					continue
				}
				tried[stateOf(o)] = true
				last := w.clients[0].start(o.Name, 0)
				w.clients[0].end(messages.Message{Is: "ok", Answer: o.Answer})
				v := w.Compare([]*history.Operation{last})
				if legal := twin(w.History, false, func(state string) bool { return state == stateOf(o) }); legal != (v.Rule == "") {
					r.Fatalf("the twin accepts the end %q: %v; the judge says %v", stateOf(o), legal, v)
				}
				seen["end "+v.Rule]++
			}
		}
		fixedseed.Check(t, 400, property)
		for _, verdict := range []string{"pass", "read-went-back", "stale-read-of-no-state", "end ", "end write-lost"} {
			if seen[verdict] < 10 {
				t.Errorf("%s: too few cases of %q: %v", model, verdict, seen)
			}
		}
		fixedseed.Explore(t, 10, property)
	}
}

// The identities are those of commit 42a42530, which package oldnames must translate.
func TestWrongAnswersOfWeakReads(t *testing.T) {
	const invented, back = "SESS/stale-read-of-no-state: get saw a value that no client wrote", "SESS/read-went-back"
	const both, onlyStale = "monotonic", "stale"
	for _, c := range []struct{ reads, script, identity, evidence, advice string }{
		{workplan.Stale, "c1 put k0 ok; c1 put k0 ok; c1 get k0 c1-2; c1 get k0 c1-1; c1 get k0 nothing", "", "", ""},
		{workplan.Stale, "c1 get k0 x", invented, "c1#1", ""},
		{workplan.Stale, "c1 get k0 c2-1; c2 put k0 ok", invented, "c1#1 c2#1", ""},
		{workplan.Stale, "c1 put k1 ok; c2 get k0 c1-1", invented, "c2#1", ""},
		{workplan.Stale, "c1 put k0 ok; c2 cas k0 refused; c3 get k0 c2-1", invented, "c3#1 c2#1 c1#1", ""},
		{workplan.Stale, "c1 put k0 failed; c2 get k0 c1-1", "LIN/dropped-took-effect: get", "c2#1 c1#1", ""},
		{workplan.Stale, "c1 put k0 ok; c2 cas k0 unknown; c3 get k0 c2-1", "SESS/stale-read-of-no-state", "c3#1 c1#1 c2#1", ""},
		{workplan.Stale, "c1 put k0 ok; c2 put k0 ok; c1 cas k0 ok; c2 put k0 ok", "LIN/not-linearizable: cas succeeded", "c1#2 c2#1 c1#1", ""},
		{workplan.Stale, "c1 append k0 ok; c1 append k0 ok; c2 read k0 c1-2", "DUR/write-lost", "c2#1 c1#1 c1#2", ""},
		{workplan.Stale, "c1 append k0 unknown; c2 append k0 unknown; c3 read k0 c1-1; c3 read k0 c2-1", "SESS/stale-read-of-no-state", "c3#2 c3#1 c1#1 c2#1", ""},

		// A client need not see its own writes, nor what others have read.
		{workplan.Monotonic, "c1 put k0 ok; c1 put k0 ok; c2 get k0 c1-2; c1 get k0 nothing; c1 get k0 c1-1", "", "", ""},
		{workplan.Monotonic, "c1 put k0 ok; c1 put k1 ok; c2 get k1 c1-2; c2 get k0 nothing", "", "", ""},
		{workplan.Monotonic, "c1 delete k0 unknown; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 nothing", "", "", ""},
		{workplan.Monotonic, "c1 delete k0 unknown; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 nothing; c1 put k0 ok; c2 get k0 c1-3; c2 get k0 nothing", back, "c2#4 c2#3 c1#3 c2#2", onlyStale},
		{workplan.Monotonic, "c1 delete k0 ok; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 nothing", back, "c2#2 c2#1 c1#2", onlyStale},
		{workplan.Monotonic, "c1 put k0 ok; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 c1-1", back, "c2#2 c2#1 c1#1 c1#2", onlyStale},
		{workplan.Monotonic, "c1 put k0; c2 put k0 ok; c1 ok; c1 get k0 c1-1; c1 get k0 c2-1; c2 get k0 c2-1; c2 get k0 c1-1", back, "c2#3 c2#2 c1#1 c2#1 c1#3 c1#2", onlyStale},
		{workplan.Monotonic, "c1 append k0 ok; c2 read k0 c1-1; c2 read k0 nothing", back, "c2#2 c2#1", onlyStale},
		{workplan.Monotonic, "c1 put k0 ok; c2 get k0 c1-1; c2 get k0 nothing; c3 get k1 x", back, "c2#2 c2#1 c1#1", ""},

		{"", "c1 put k0 ok; c2 get k0 nothing", "LIN/not-linearizable: get missed a write", "c2#1 c1#1", both},
		{"", "c1 put k0 ok; c2 get k0 c1-1; c2 get k0 nothing", "LIN/not-linearizable: get missed a write", "c2#2 c2#1 c1#1", onlyStale},
		{"", "c1 put k0 ok; c2 get k0 nothing; c2 cas k0 ok", "LIN/not-linearizable: get missed a write", "c2#1 c1#1", ""},
		{"", "c1 put k0 ok; c2 get k0 nothing; c2 get k1 x", "LIN/not-linearizable: get missed a write", "c2#1 c1#1", ""},
	} {
		s := workplan.Settings{Model: "kv", Reads: c.reads}
		if strings.Contains(c.script, "append") {
			s.Model = "log"
		}
		w := scripted(t, s, 3)
		play(w, c.script)
		var identity, advice string
		var evidence []string
		for _, v := range w.judgeAll().Violations {
			if _, after, found := strings.Cut(v.Detail, "weaker guarantee of "); found {
				advice = strings.TrimSuffix(after, " reads")
			}
			if identity != "" {
				continue
			}
			if identity = v.Identity(); oldnames.Covers(c.identity, false, v) {
				identity = c.identity
			}
			for _, o := range v.Against.Operations {
				if o.Client != 0 {
					evidence = append(evidence, fmt.Sprintf("c%d#%d", o.Client, o.Seq))
				}
			}
		}
		if identity != c.identity || strings.Join(evidence, " ") != c.evidence || advice != c.advice {
			t.Errorf("%s: %s\ngot  %q %q %s\nwant %q %q %s", c.reads, c.script, identity, evidence, advice, c.identity, c.evidence, c.advice)
		}
	}
}

// longHistory has 3000 operations of five clients on one key of a server with monotonic reads. A fifth of the writes has an
// unknown outcome, and some of those take effect late or never.
func longHistory(w *scriptedRun, seed uint64) {
	words, states := sim.KnobWords(seed, "history"), []string{""}
	var late []*history.Operation
	var answers [5]*messages.Message
	var read [5]int
	apply := func(o *history.Operation) messages.Message {
		if o.Verb.Does == workplan.Swaps && o.Old != states[len(states)-1] {
			return ok(false)
		}
		states = append(states, o.Written())
		return ok(o.Verb.Does == workplan.Swaps)
	}
	for len(w.History) < 3000 {
		i := words.Below(5)
		switch c := &w.clients[i]; {
		case len(late) > 0 && words.Below(40) == 0:
			apply(late[0])
			late = late[1:]
		case c.current == nil:
			c.start(workplan.OneOf(&words, "get", "get", "put", "delete", "cas"), 0)
		case answers[i] != nil:
			c.end(*answers[i])
			answers[i] = nil
		case c.current.Verb.Does == workplan.Reads:
			read[i] = max(read[i], len(states)-1-int(words.Below(10)))
			answers[i] = new(ok(states[read[i]]))
		case words.Below(5) == 0:
			if words.Below(2) == 0 {
				late = append(late, c.current)
			}
			c.end(messages.Message{})
		default:
			answers[i] = new(apply(c.current))
		}
	}
}

func TestLongHistoriesGetAVerdict(t *testing.T) {
	for seed := range uint64(testlevel.Size(1, 20)) {
		w := scripted(t, workplan.Settings{Model: "kv", Reads: workplan.Monotonic, Keys: 1}, 5)
		longHistory(w, seed)
		if j := w.judgeAll(); len(j.Violations) > 0 || j.Inconclusive > 0 {
			t.Fatalf("seed %d: %+v", seed, j)
		}
		first := slices.IndexFunc(w.History[2000:], func(o *history.Operation) bool { return o.IsRead() && o.Seen != "" })
		old := w.History[2000+first]
		c := &w.clients[old.ClientID-1]
		if c.current != nil {
			c.end(messages.Message{})
		}
		wrong := c.start("get", 0)
		c.end(ok(old.Seen))
		if j := w.judgeAll(); len(j.Violations) != 1 || j.Violations[0].Against.Operations[0].Seq != wrong.Number {
			t.Errorf("seed %d, with a read that goes back: %+v", seed, j)
		}
	}
}

func TestSearchThatGivesUpIsInconclusive(t *testing.T) {
	w := scripted(t, workplan.Settings{Model: "kv", Reads: workplan.Monotonic}, 2)
	play(w, "c1 put k0 ok; c1 put k0 ok; c1 put k0 ok; c2 get k0 c1-3; c2 get k0 c1-2")
	w.config.Budget = 1
	if j := w.judgeAll(); len(j.Violations) > 0 || j.Inconclusive != 1 {
		t.Errorf("%+v", j)
	}
}

func TestNoWeakerReadsForWhatMayBeALoss(t *testing.T) {
	for script, advises := range map[string]bool{
		"c1 put k0 ok; c2 get k0 nothing; c1 put k0 ok": false, "c1 put k0 ok; c2 get k0 nothing; c2 get k0 c1-1": true,
	} {
		w := scripted(t, workplan.Settings{Model: "kv"}, 3)
		w.config.Faults = func() uint64 { return 1 }
		play(w, script)
		if detail := w.judgeAll().Violations[0].Detail; strings.Contains(detail, "weaker guarantee of ") != advises {
			t.Errorf("%s: %s", script, detail)
		}
		w.config.HasWrongClock = func() bool { return true }
		if detail := w.judgeAll().Violations[0].Detail; strings.Contains(detail, "weaker guarantee of ") {
			t.Errorf("%s, with a wrong clock: %s", script, detail)
		}
		w = scripted(t, workplan.Settings{Model: "kv"}, 3)
		w.config.Faults = func() uint64 { return 1 }
		play(w, "kill; "+script)
		if detail := w.judgeAll().Violations[0].Detail; strings.Contains(detail, "weaker guarantee of ") {
			t.Errorf("%s, after a restart: %s", script, detail)
		}
	}
}
