package workload

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	runs "raftsim/scenarios/record"
	"raftsim/sim"
)

func TestLinesWithSomeOptions(t *testing.T) {
	v := newBench(t, workplan.Settings{Model: "kv"}).run.Vocabulary
	for value, want := range map[string]string{
		"after 1s":                           "c1 waits 1s and asks for put k0 at n2",
		"after 1s with 7":                    "c1 waits 1s and asks for put k0 at n2 (options 7)",
		"from 1s with 7 only keys only, ttl": "c1 asks for put k0 at n2 (options keys only, ttl)",
	} {
		line := "op c1 t0 = put k0 at n2 " + value
		d, err := v.ParseLine(line)
		if err != nil || v.Line(d) != line || sentences.Of(v, d) != want {
			t.Fatalf("%s: %v; printed as %q, in words %q", line, err, v.Line(d), sentences.Of(v, d))
		}
		if d.Value = workplan.WithOnly(d.Value, nil); strings.Contains(v.Line(d), "with") || d.Value.For+d.Value.At != 1e9 {
			t.Errorf("%s without options is %s", line, v.Line(d))
		}
	}
	for _, wrong := range []string{"only ttl", "with 0 only ttl", "with 7 only", "with 7 only ttl,", "with 7 ttl", "with 7 only ttl=2"} {
		if _, err := v.ParseLine("op c1 t0 = put k0 at n2 after 1s " + wrong); err == nil || !strings.Contains(err.Error(), "with 4711 only lease, limit") {
			t.Errorf("%s: %v", wrong, err)
		}
	}
}

type chosen []string

func (*chosen) Asked(sim.Key, sim.Time, uint64) {}
func (c *chosen) Chose(_ sim.Key, word string)  { *c = append(*c, word) }

func TestOptionsInWords(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv"}, "op c1 t0 = put k0 at n1 after 1s with 7 only ttl,large", "op c2 t0 = delete k1 at n1 after 1s with 8", "op c2 t1 = get k2 at n1 after 1s with 9")
	var words chosen
	events, s := new(runs.Writer), newStore()
	b.setup.Subjects = &words
	if err := b.run.Reset(b.run.Vocabulary, b, b.setup); err != nil {
		t.Fatal(err)
	}
	b.run.Events = events
	wantPass(t, b, b.play(func(o messages.Op) messages.Message {
		m := s.serve(o)
		if o.Draw == 7 && o.Only == "ttl, large" {
			m.Options, m.Requests = []string{"ttl=5s", "large", "ttl=5s"}, []string{"grant", "put"}
		} else if o.Draw == 8 {
			m = messages.Message{Is: "unknown", Options: []string{strings.Repeat("x", 300)}}
		}
		return m
	}))
	var got []string
	for _, d := range b.setup.Overrides {
		got = append(got, b.Words(d))
	}
	const details = " (ttl=5s, large): grant; put"
	want := []string{"c1 waits 1s and asks for put k0 at n1" + details, "c2 waits 1s and asks for delete k1 at n1 (" + strings.Repeat("x", 240) + "...)", ""}
	if !slices.Equal(got, want) || len(words) != 3 || words[0] != "ttl" {
		t.Errorf("got %q and the options %q, want %q", got, words, want)
	}
	if !slices.ContainsFunc(events.Finish(runs.Summary{}).Events, func(e runs.Event) bool {
		return e.Kind == kind.Invoked && e.Str("what") == "put k0 c1-2"+details && strings.HasSuffix(e.Text, details)
	}) {
		t.Error("no event has the options")
	}
}

func TestRedirectsAreRecorded(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv"}, "op c1 t0 = put k0 at n1 after 1s with 7", "op c2 t0 = put k1 at n1 after 2s with 8")
	events, s := new(runs.Writer), newStore()
	b.run.Events = events
	wantPass(t, b, b.play(func(o messages.Op) messages.Message {
		if o.Draw == 8 {
			return messages.Message{Is: "failed", Redirects: []messages.Redirect{{Server: "n1", Answer: "307", Location: "http://n2/k1"}}}
		}
		m := s.serve(o)
		if o.Draw == 7 {
			m.Redirects = []messages.Redirect{{Server: "n1", Answer: "MOVED 1 n2"}}
		}
		return m
	}))
	var got []string
	for _, e := range events.Finish(runs.Summary{}).Events {
		if e.Value("redirect") != nil {
			got = append(got, e.Str("server")+" "+e.Str("redirect"))
		}
	}
	if want := []string{"n1 MOVED 1 n2", "n1 307 (to http://n2/k1)"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
