package explain

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"raftsim/internal/tools/campaign"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

func catalogue(t *testing.T, all ...scenarios.Scenario) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(all...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// explained returns the explanation of a case as text, after checks that hold for every one.
func explained(t *testing.T, cat *scenarios.Catalogue, c *scenarios.Case, signature string, o TextOptions) string {
	t.Helper()
	e, err := Explain(cat, c, signature)
	if err != nil {
		t.Fatal(err)
	}
	return written(t, e, o)
}

func written(t *testing.T, e *Explanation, o TextOptions) string {
	t.Helper()
	var b strings.Builder
	e.Write(&b, o)
	text := b.String()
	wordless := regexp.MustCompile(`^ +\d+\.\d{6}[ |*o!-]*$`)
	for _, line := range strings.Split(text, "\n") {
		if !o.Markdown && utf8.RuneCountInString(line) > Width {
			t.Errorf("%d columns: %s", utf8.RuneCountInString(line), line)
		}
		if wordless.MatchString(line) {
			t.Errorf("an event without words: %s", line)
		}
	}
	for _, bad := range []string{"p4000", "10995116"} {
		if strings.Contains(text, bad) {
			t.Errorf("the reader does not know %s", bad)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
	return text
}

func mustContain(t *testing.T, text string, parts ...string) {
	t.Helper()
	joined := strings.Join(strings.Fields(strings.ReplaceAll(text, "|", "")), " ")
	for _, part := range parts {
		if !strings.Contains(joined, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

// A case does not list the operations with which clients end a run. If the violation needs them, the
// explanation says so.
func TestLastOperations(t *testing.T) {
	cat := catalogue(t, scenarios.Scenario{Name: "reads", Doc: "reads by followers", NewCore: newHasty, Make: func(seed uint64) *scenarios.Case {
		c := &scenarios.Case{Scenario: "reads", Seed: seed, Options: scenarios.Defaults(), ListedOperations: true}
		c.Options.Cluster.InitialLeader, c.Options.Workload.Keys, c.Options.Workload.FinalReads = 1, 1, true
		c.Options.Workload.Clients, c.Options.Workload.Pause = 10, 0
		return c
	}})
	c, err := cat.Case("reads", 1)
	if err != nil {
		t.Fatal(err)
	}
	text := explained(t, cat, c, "LIN/read-behind-commit", TextOptions{})
	mustContain(t, text, "The operations with which each client ends every run, from 3s on.")
}

// A long history of five servers that do the same at the same time, as a campaign finds it.
func TestNotShrunk(t *testing.T) {
	cat := catalogue(t, scenarios.Builtin()...)
	c, err := campaign.Case(cat, "canary", 2, []string{"cluster.nodes=5"})
	if err != nil {
		t.Fatal(err)
	}
	text := explained(t, cat, c, "ES/term-went-back", TextOptions{Shrink: "simrun shrink a.seed"})
	mustContain(t, text, "This case is not shrunk", "simrun shrink a.seed", "--all shows them",
		"n1, n2, n3, n4 and n5 lose power at once", "starts with an empty log, in term 0",
		"THIS BREAKS THE RULE: term 0 after term 1", "The term of a server never decreases", "shows on n1 at 2.6", "n1 leads term 1.")
	if n := strings.Count(text, "\n"); n > 100 {
		t.Errorf("%d lines", n)
	}
	all := explained(t, cat, c, "ES/term-went-back", TextOptions{All: true, Markdown: true})
	if strings.Count(all, "\n") < 500 || strings.Contains(all, " ... ") {
		t.Errorf("not all events: %d lines", strings.Count(all, "\n"))
	}
	mustContain(t, all, "### What was promised", "```")
	if _, err := Explain(cat, c, "ES/two-leaders"); !errors.Is(err, ErrPasses) {
		t.Errorf("a rule that the run keeps: %v", err)
	}
}

// hasty is a Raft that takes its own commit index for the newest, and asks no other server.
type hasty struct {
	*raft.Raft
	reads []raft.ReadState
}

func newHasty(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	r, err := raft.New(cfg, now, initial)
	return &hasty{Raft: r}, err
}

func (h *hasty) ReadIndex(_ int64, context uint64, _ bool) error {
	h.reads = append(h.reads, raft.ReadState{Context: context, Index: h.Status().Commit})
	return nil
}

func (h *hasty) HasReady() bool { return len(h.reads) > 0 || h.Raft.HasReady() }

func (h *hasty) Ready() *raft.Ready {
	rd := h.Raft.Ready()
	rd.Reads, h.reads = append(rd.Reads, h.reads...), nil
	return rd
}

// The explanation names the bug: a read that no leader was asked about.
func TestNamesTheBug(t *testing.T) {
	cat := catalogue(t, scenarios.Scenario{Name: "reads", Doc: "reads by followers", NewCore: newHasty, Make: func(seed uint64) *scenarios.Case {
		c := &scenarios.Case{Scenario: "reads", Seed: seed, Options: scenarios.Defaults()}
		c.Options.Cluster.InitialLeader, c.Options.Workload.Keys, c.Options.Workload.FinalReads = 1, 1, true
		return c
	}})
	c, err := cat.Case("reads", 1)
	if err != nil {
		t.Fatal(err)
	}
	text := explained(t, cat, c, "LIN/read-behind-commit", TextOptions{})
	mustContain(t, text, "takes a read index, without waiting for a leader", "was committed before the client sent it",
		"A linearizable read sees all that was committed when it was asked", "when it handled a request from c", "n1 commits ")
	if strings.Contains(text, "not shrunk") || strings.Contains(text, "workload.keys") {
		t.Errorf("a small case:\n%s", text)
	}
}

// If a late message caused an event, the text has the time at which the message was sent.
func TestLateMessages(t *testing.T) {
	cat := catalogue(t, scenarios.Scenario{Name: "silent", Doc: "no heartbeats", NewCore: newSilent, Make: func(seed uint64) *scenarios.Case {
		c := &scenarios.Case{Scenario: "silent", Seed: seed, Options: scenarios.Defaults()}
		c.Options.Cluster.InitialLeader = 1
		return c
	}})
	c, err := cat.Case("silent", 1)
	if err != nil {
		t.Fatal(err)
	}
	v, err := cat.Vocabulary("silent")
	if err != nil {
		t.Fatal(err)
	}
	late, err := v.ParseLine("late n1>n2 app t1 #0 = 300ms")
	if err != nil {
		t.Fatal(err)
	}
	c.Overrides = append(c.Overrides, late)
	mustContain(t, explained(t, cat, c, "", TextOptions{All: true}), "(the message was sent at 0.")
}

// silent is a Raft whose timers never expire once something is committed.
type silent struct{ *raft.Raft }

func (s silent) Deadline() int64 {
	if s.Status().Commit > 0 {
		return raft.NoDeadline
	}
	return s.Raft.Deadline()
}

func newSilent(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	r, err := raft.New(cfg, now, initial)
	return silent{r}, err
}

// A rule of liveness depends on all servers, so the explanation has their last states.
func TestLiveness(t *testing.T) {
	cat := catalogue(t, scenarios.Scenario{Name: "silent", Doc: "no heartbeats", Make: func(seed uint64) *scenarios.Case {
		return &scenarios.Case{Scenario: "silent", Seed: seed, Options: scenarios.Defaults()}
	}, NewCore: newSilent})
	c, err := cat.Case("silent", 1)
	if err != nil {
		t.Fatal(err)
	}
	text := explained(t, cat, c, "LIVE/no-convergence", TextOptions{})
	mustContain(t, text, "leads term 1", "Every member applies what is committed after all faults have ended", "The servers when the violation showed", "t1 leads")
}

func TestDisturbances(t *testing.T) {
	v, err := catalogue(t, scenarios.Builtin()...).Vocabulary("mixed")
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"late n1>c1 reply t1.2 #0 = 13066655ns":   "the reply to c1#2 from n1 to c1 takes 13.1ms longer",
		"lost c3>n1 request t3.12 #1 = yes":       "the 2nd request c3#12 from c3 to n1 is lost",
		"doubled n1>n2 app t2 #2 = 5ms":           "the 3rd append from n1 to n2 in term 2 arrives twice, the second time 5ms later",
		"isolate n1 #0 = at 1s for 2s inbound":    "n1 receives no messages for 2s, except with clients",
		"split #0 = at 1s for 2s side n1,c-both":  "n1 cannot reach the other servers for 2s",
		"split #0 = at 1s for 2s side n1,n3":      "n1 and n3 cannot reach the other processes for 2s",
		"blackout #0 = at 1s for 2s side n1":      "n1 loses power, and is back after 2s",
		"power n3 synced t2 #7 = for 250ms":       "n3 loses power in term 2 when a sync has completed and the messages that waited for it have not been sent, and is back after 250ms",
		"slow-sync n2 #4 = 12ms":                  "sync 5 of n2 takes 12ms longer",
		"members #0 = at 1s to n1,n2 learners n3": "the operator asks for the membership n1,n2 learners n3, as far as the core supports that",
		"lost-write n1 #0 = 250":                  "n1: a sync succeeds without writing one of its sectors (lost-write 250)",
	} {
		d, err := v.ParseLine(line)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		if got := Sentence(v, d); got != want {
			t.Errorf("%s:\n%s\nwant %s", line, got, want)
		}
	}
}

func TestWrap(t *testing.T) {
	for text, want := range map[string]string{
		"a b":                                    "1 a b\n",
		strings.Repeat("x", 200) + " y":          "1 " + strings.Repeat("x", 76) + "\n    " + strings.Repeat("x", 76) + "\n    " + strings.Repeat("x", 48) + " y\n",
		strings.Repeat("é ", 40):                 "1 " + strings.TrimSpace(strings.Repeat("é ", 39)) + "\n    é\n",
		clipped("ab cd ef", 6):                   "1 ab cd ...\n",
		clipped("abcdefgh", 5):                   "1 abcde ...\n",
		clipped(strings.Repeat("é", 4), 5) + "!": "1 éé ...!\n",
	} {
		var b strings.Builder
		if writeWrapped(&b, "1 ", "    ", text); b.String() != want {
			t.Errorf("%q:\n%swant\n%s", text, b.String(), want)
		}
	}
}

// Markdown shows the text of applications as it is.
func TestMarkdownEscapesText(t *testing.T) {
	const nasty = "put *a* <b>c</b> `d` [e](http://f) @g - h"
	e := &Explanation{Shrunk: true, Needs: []string{nasty}, Promise: nasty, Broken: []string{nasty}}
	e.Violation.Detail = nasty
	var b strings.Builder
	e.Write(&b, TextOptions{Markdown: true})
	text, _, _ := strings.Cut(b.String(), "### What came before it")
	_, rest, _ := strings.Cut(b.String(), "### What was promised")
	for _, part := range []string{text, rest} {
		if n := strings.Count(part, `put \*a\* \<b\>c\</b\> \`+"`d\\`"+` \[e\](http\://f) \@g \- h`); n != 2 {
			t.Errorf("the text is there %d times, want 2:\n%s", n, part)
		}
	}
}
