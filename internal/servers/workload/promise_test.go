package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/past/oldnames"
	"raftsim/sim"
)

// scripted returns a workload whose operations the test begins and ends.
func scripted(t *testing.T, s Settings, clients int) *Workload {
	b := newBench(t, s)
	b.config.Clients = clients
	return b.plan.New(b.config)
}

func (c *client) start(name string, key int) *operation {
	c.next = choice{verb: position(c.workload.plan.verbs, name), key: key, server: 1}
	c.begin()
	return c.current
}

func (c *client) end(m message) {
	switch m.Is {
	case "ok":
		c.complete(&m)
	case "failed":
		c.abandon(failed, &m)
	default:
		c.abandon(unknown, &m)
	}
}

// drawHistory makes a few operations on k0 with any answers.
func drawHistory(t *rapid.T, w *Workload) {
	names := []string{"get", "get", "get", "get", "put", "put", "delete", "cas"}
	if w.plan.model == "log" {
		names = []string{"read", "read", "append"}
	}
	values := []string{}
	for range rapid.IntRange(20, 40).Draw(t, "events") {
		c := &w.clients[rapid.IntRange(0, len(w.clients)-1).Draw(t, "client")]
		switch o := c.current; {
		case o == nil:
			name := rapid.SampledFrom(names).Draw(t, "name")
			if changes := slices.DeleteFunc(slices.Clone(w.history), func(o *operation) bool { return o.Name == names[0] }); len(changes) == 6 {
				name = names[0]
			}
			if o = c.start(name, 0); o.written() != "" {
				values = append(values, o.Value)
			}
		case o.verb.does == reads:
			c.end(ok(rapid.SampledFrom(append([]string{""}, values...)).Draw(t, "value")))
		case o.verb.does == readsLog:
			list := slices.Clone(values[:rapid.IntRange(0, len(values)).Draw(t, "length")])
			if len(list) > 1 && rapid.IntRange(0, 9).Draw(t, "disorder") == 9 {
				list[len(list)-2] = rapid.SampledFrom(append([]string{"c1-9"}, values...)).Draw(t, "other")
				list = list[:len(list)-rapid.IntRange(0, 1).Draw(t, "shorter")]
			}
			c.end(ok(list))
		default:
			m := ok(rapid.Bool().Draw(t, "did"))
			m.Is = rapid.SampledFrom([]string{"ok", "ok", "ok", "unknown", "unknown", "unknown", "ok", "failed"}).Draw(t, "outcome")
			if o.verb.does != swaps {
				m.Answer = nil
			}
			c.end(m)
		}
	}
}

// twin tries all orders of the writes. It reports whether one explains the reads, and ends on a state that end accepts.
func twin(history []*operation, forward bool, end func(state string) bool) bool {
	var all []*operation
	for _, o := range history {
		if o.verb.does != reads && o.verb.does != readsLog && o.outcome != failed {
			all = append(all, o)
		}
	}
	var try func(order []*operation, states []string) bool
	try = func(order []*operation, states []string) bool {
		state, whole := states[len(order)], true
		for _, o := range all {
			if slices.Contains(order, o) {
				continue
			}
			whole = whole && o.outcome == unknown
			early := slices.ContainsFunc(all, func(p *operation) bool { return p.outcome == answered && p.ret < o.call && !slices.Contains(order, p) })
			next := o.Value
			switch {
			case early, o.verb.does == swaps && o.refused() == (state == o.Old):
				continue
			case o.refused():
				next = state
			case o.verb.does == deletes:
				next = ""
			case o.verb.does == appends:
				next = strings.TrimSpace(state + " " + o.Value)
			}
			if try(append(slices.Clip(order), o), append(slices.Clip(states), next)) {
				return true
			}
		}
		return whole && end(state) && explains(history, order, states, forward)
	}
	return try(nil, []string{""})
}

func stateOf(read *operation) string { return read.seen + strings.Join(read.list, " ") }

// explains gives each read the first state that fits.
func explains(history, order []*operation, states []string, forward bool) bool {
	last := map[uint64]int{}
	for _, o := range history {
		if !o.isRead() {
			continue
		}
		at := slices.Index(states[last[o.client]:], stateOf(o))
		if at < 0 || slices.ContainsFunc(order[:last[o.client]+at], func(write *operation) bool { return write.call > o.ret }) {
			return false
		}
		if forward {
			last[o.client] += at
		}
	}
	return true
}

func TestWeakJudgesAgreeWithTheirTwin(t *testing.T) {
	for _, model := range []string{"kv", "log"} {
		seen, empty := map[string]int{}, scripted(t, Settings{Model: model, Reads: monotonic, Keys: 1}, 3)
		property := func(r *rapid.T) {
			w := empty.plan.New(empty.config)
			drawHistory(r, w)
			anyEnd := func(string) bool { return true }
			old, forward := twin(w.history, false, anyEnd), twin(w.history, true, anyEnd)
			j := w.judge()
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
					c.end(message{})
				}
			}
			tried := map[string]bool{}
			for _, o := range slices.Clone(w.history) {
				if !o.isRead() || tried[stateOf(o)] {
					continue
				}
				tried[stateOf(o)] = true
				last := w.clients[0].start(o.Name, 0)
				w.clients[0].end(message{Is: "ok", Answer: o.answer})
				v := w.Keys.compare([]*operation{last})
				if legal := twin(w.history, false, func(state string) bool { return state == stateOf(o) }); legal != (v.Rule == "") {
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

// play makes operations such as "c1 put k0 ok" and "c2 get k0 c1-1". Without the last word one only begins, and "c1 ok" ends it.
// "GET" is a final operation, and "get@n2" asks that server. "kill" and "power" end a server.
func play(w *Workload, script string) {
	for line := range strings.SplitSeq(script, ";") {
		words := strings.Fields(line)
		if words[0] == "wipe" {
			w.DiskWiped()
			continue
		} else if len(words) == 1 {
			w.ServerEnds(words[0] == "power")
			continue
		}
		c := &w.clients[numberAfter("c", words[0])-1]
		if words = words[1:]; c.current == nil {
			name, server, _ := strings.Cut(words[0], "@")
			o := c.start(strings.ToLower(name), numberAfter("k", words[1]))
			o.Final, o.Server = name != o.Name, cmp.Or(server, o.Server)
			words = words[2:]
		}
		switch {
		case len(words) == 0:
		case words[0] == "failed" || words[0] == "unknown":
			c.end(message{Is: words[0]})
		case c.current.verb.does == swaps || w.plan.model == lockModel:
			c.end(ok(words[0] == "ok"))
		case words[0] == "ok" || words[0] == "nothing":
			c.end(ok(nil))
		case c.current.verb.does == readsLog:
			c.end(ok(words))
		default:
			c.end(ok(words[0]))
		}
	}
}

// The identities are those of commit 42a42530, which package oldnames must translate.
func TestWrongAnswersOfWeakReads(t *testing.T) {
	const invented, back = "SESS/stale-read-of-no-state: get saw a value that no client wrote", "SESS/read-went-back"
	const both, onlyStale = "monotonic", "stale"
	for _, c := range []struct{ reads, script, identity, evidence, advice string }{
		{stale, "c1 put k0 ok; c1 put k0 ok; c1 get k0 c1-2; c1 get k0 c1-1; c1 get k0 nothing", "", "", ""},
		{stale, "c1 get k0 x", invented, "c1#1", ""},
		{stale, "c1 get k0 c2-1; c2 put k0 ok", invented, "c1#1 c2#1", ""},
		{stale, "c1 put k1 ok; c2 get k0 c1-1", invented, "c2#1", ""},
		{stale, "c1 put k0 ok; c2 cas k0 refused; c3 get k0 c2-1", invented, "c3#1 c2#1 c1#1", ""},
		{stale, "c1 put k0 failed; c2 get k0 c1-1", "LIN/dropped-took-effect: get", "c2#1 c1#1", ""},
		{stale, "c1 put k0 ok; c2 cas k0 unknown; c3 get k0 c2-1", "SESS/stale-read-of-no-state", "c3#1 c1#1 c2#1", ""},
		{stale, "c1 put k0 ok; c2 put k0 ok; c1 cas k0 ok; c2 put k0 ok", "LIN/not-linearizable: cas succeeded", "c1#2 c2#1 c1#1", ""},
		{stale, "c1 append k0 ok; c1 append k0 ok; c2 read k0 c1-2", "DUR/write-lost", "c2#1 c1#1 c1#2", ""},
		{stale, "c1 append k0 unknown; c2 append k0 unknown; c3 read k0 c1-1; c3 read k0 c2-1", "SESS/stale-read-of-no-state", "c3#2 c3#1 c1#1 c2#1", ""},

		// A client need not see its own writes, nor what others have read.
		{monotonic, "c1 put k0 ok; c1 put k0 ok; c2 get k0 c1-2; c1 get k0 nothing; c1 get k0 c1-1", "", "", ""},
		{monotonic, "c1 put k0 ok; c1 put k1 ok; c2 get k1 c1-2; c2 get k0 nothing", "", "", ""},
		{monotonic, "c1 delete k0 unknown; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 nothing", "", "", ""},
		{monotonic, "c1 delete k0 unknown; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 nothing; c1 put k0 ok; c2 get k0 c1-3; c2 get k0 nothing", back, "c2#4 c2#3 c1#3 c2#2", onlyStale},
		{monotonic, "c1 delete k0 ok; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 nothing", back, "c2#2 c2#1 c1#2", onlyStale},
		{monotonic, "c1 put k0 ok; c1 put k0 ok; c2 get k0 c1-2; c2 get k0 c1-1", back, "c2#2 c2#1 c1#1 c1#2", onlyStale},
		{monotonic, "c1 put k0; c2 put k0 ok; c1 ok; c1 get k0 c1-1; c1 get k0 c2-1; c2 get k0 c2-1; c2 get k0 c1-1", back, "c2#3 c2#2 c1#1 c2#1 c1#3 c1#2", onlyStale},
		{monotonic, "c1 append k0 ok; c2 read k0 c1-1; c2 read k0 nothing", back, "c2#2 c2#1", onlyStale},
		{monotonic, "c1 put k0 ok; c2 get k0 c1-1; c2 get k0 nothing; c3 get k1 x", back, "c2#2 c2#1 c1#1", ""},

		{"", "c1 put k0 ok; c2 get k0 nothing", "LIN/not-linearizable: get missed a write", "c2#1 c1#1", both},
		{"", "c1 put k0 ok; c2 get k0 c1-1; c2 get k0 nothing", "LIN/not-linearizable: get missed a write", "c2#2 c2#1 c1#1", onlyStale},
		{"", "c1 put k0 ok; c2 get k0 nothing; c2 cas k0 ok", "LIN/not-linearizable: get missed a write", "c2#1 c1#1", ""},
		{"", "c1 put k0 ok; c2 get k0 nothing; c2 get k1 x", "LIN/not-linearizable: get missed a write", "c2#1 c1#1", ""},
	} {
		s := Settings{Model: "kv", Reads: c.reads}
		if strings.Contains(c.script, "append") {
			s.Model = "log"
		}
		w := scripted(t, s, 3)
		play(w, c.script)
		var identity, advice string
		var evidence []string
		for _, v := range w.judge().Violations {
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
func longHistory(w *Workload, seed uint64) {
	words, states := sim.KnobWords(seed, "history"), []string{""}
	var late []*operation
	var answers [5]*message
	var read [5]int
	apply := func(o *operation) message {
		if o.verb.does == swaps && o.Old != states[len(states)-1] {
			return ok(false)
		}
		states = append(states, o.written())
		return ok(o.verb.does == swaps)
	}
	for len(w.history) < 3000 {
		i := words.Below(5)
		switch c := &w.clients[i]; {
		case len(late) > 0 && words.Below(40) == 0:
			apply(late[0])
			late = late[1:]
		case c.current == nil:
			c.start(oneOf(&words, "get", "get", "put", "delete", "cas"), 0)
		case answers[i] != nil:
			c.end(*answers[i])
			answers[i] = nil
		case c.current.verb.does == reads:
			read[i] = max(read[i], len(states)-1-int(words.Below(10)))
			answers[i] = new(ok(states[read[i]]))
		case words.Below(5) == 0:
			if words.Below(2) == 0 {
				late = append(late, c.current)
			}
			c.end(message{})
		default:
			answers[i] = new(apply(c.current))
		}
	}
}

func TestLongHistoriesGetAVerdict(t *testing.T) {
	for seed := range uint64(testlevel.Size(1, 20)) {
		w := scripted(t, Settings{Model: "kv", Reads: monotonic, Keys: 1}, 5)
		longHistory(w, seed)
		if j := w.judge(); len(j.Violations) > 0 || j.Inconclusive > 0 {
			t.Fatalf("seed %d: %+v", seed, j)
		}
		first := slices.IndexFunc(w.history[2000:], func(o *operation) bool { return o.isRead() && o.seen != "" })
		old := w.history[2000+first]
		c := &w.clients[old.client-1]
		if c.current != nil {
			c.end(message{})
		}
		wrong := c.start("get", 0)
		c.end(ok(old.seen))
		if j := w.judge(); len(j.Violations) != 1 || j.Violations[0].Against.Operations[0].Seq != wrong.Number {
			t.Errorf("seed %d, with a read that goes back: %+v", seed, j)
		}
	}
}

func TestSearchThatGivesUpIsInconclusive(t *testing.T) {
	w := scripted(t, Settings{Model: "kv", Reads: monotonic}, 2)
	play(w, "c1 put k0 ok; c1 put k0 ok; c1 put k0 ok; c2 get k0 c1-3; c2 get k0 c1-2")
	w.config.Budget = 1
	if j := w.judge(); len(j.Violations) > 0 || j.Inconclusive != 1 {
		t.Errorf("%+v", j)
	}
}

// The export for Jepsen leaves out such reads, and explain does not compare them with newer writes.
func TestAccountsOfWeakReads(t *testing.T) {
	for _, promise := range []string{linearizable, monotonic, stale} {
		w := scripted(t, Settings{Model: "kv", Reads: promise}, 1)
		play(w, "c1 put k0 ok; c1 get k0 nothing")
		if all := w.Accounts(); all[0].Weak || all[1].Weak != (promise != linearizable) {
			t.Errorf("%s: %+v", promise, all)
		}
	}
}

func TestNoWeakerReadsForWhatMayBeALoss(t *testing.T) {
	for script, advises := range map[string]bool{
		"c1 put k0 ok; c2 get k0 nothing; c1 put k0 ok": false, "c1 put k0 ok; c2 get k0 nothing; c2 get k0 c1-1": true,
	} {
		w := scripted(t, Settings{Model: "kv"}, 3)
		w.config.Struck = func() uint64 { return 1 }
		play(w, script)
		if detail := w.judge().Violations[0].Detail; strings.Contains(detail, "weaker guarantee of ") != advises {
			t.Errorf("%s: %s", script, detail)
		}
		w.config.HasWrongClock = func() bool { return true }
		if detail := w.judge().Violations[0].Detail; strings.Contains(detail, "weaker guarantee of ") {
			t.Errorf("%s, with a wrong clock: %s", script, detail)
		}
		w.config.HasWrongClock = nil
		w.ends = []serverEnd{{restart: afterRestart}}
		if detail := w.judge().Violations[0].Detail; strings.Contains(detail, "weaker guarantee of ") {
			t.Errorf("%s, after a restart: %s", script, detail)
		}
	}
}
