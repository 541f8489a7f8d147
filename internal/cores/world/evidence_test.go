package world_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// recordOfBug returns the record of a run with one of buggyCoreCases.
func recordOfBug(t *testing.T, name string, seed uint64) *record.Record {
	t.Helper()
	all := buggyCoreCases()
	w := all[slices.IndexFunc(all, func(w buggyCoreCase) bool { return w.name == name })]
	cat := newSeedSearch(t, scenarios.Scenario{NewCore: w.bug.newCore, Abilities: &complete}).catalogue
	c, err := cat.Case("short", seed)
	if err != nil {
		t.Fatal(err)
	}
	if w.change != nil {
		w.change(c)
	}
	return recordOf(t, cat, c)
}

func findingOf(t *testing.T, rec *record.Record, signature string) *record.Finding {
	t.Helper()
	at := slices.IndexFunc(rec.Findings, func(f record.Finding) bool { return f.Signature() == signature })
	if at < 0 {
		t.Fatalf("seed %d does not break %s", rec.Seed, signature)
	}
	return &rec.Findings[at]
}

// contradicts checks the events that a finding contradicts. detail takes values from its text, and want is
// a pattern for the events, in which $1 and so on stand for these values.
func contradicts(t *testing.T, rec *record.Record, signature, detail, want string) {
	t.Helper()
	f := findingOf(t, rec, signature)
	var events []string
	for _, n := range f.Contradicts {
		events = append(events, rec.Event(n).Proc+" "+rec.Event(n).Text)
	}
	text, pattern := fmt.Sprintf("n%d: %s", f.Node, f.Detail), regexp.MustCompile(detail)
	want = string(pattern.ExpandString(nil, want, text, pattern.FindStringSubmatchIndex(text)))
	if got := strings.Join(events, " | "); !pattern.MatchString(text) || !regexp.MustCompile("^"+want).MatchString(got) {
		t.Errorf("%v\ncontradicts %q, want %q", f.Violation, got, want)
	}
	if shows := rec.Event(f.Shows); f.At > 0 && (shows.Kind != kind.Violation || shows.Step != f.Step) {
		t.Errorf("%v shows in %+v", f.Violation, shows)
	}
}

func TestViolationsNameWhatTheyContradict(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	type rule struct{ signature, detail, want string }
	for _, c := range []struct {
		bug   string
		seed  uint64
		rules []rule
	}{
		{"the commit index goes back", 1, []rule{{"SMS/commit-went-back", `(n\d).* after (\d+)`, `$1 commits $2/`}}},
		{"messages do not wait for the sync", 2, []rule{{"LC/commit-without-quorum", `(n\d): index (\d+)`, `$1 appends $2/`}}},
		{"messages do not wait for the sync", 3, []rule{{"DUR/acknowledged-entry-lost", `(n\d): entry (\d+)`, `$1 stores $2/`}}},
		{"the vote is not written", 2, []rule{{"ES/vote-forgotten", `(n\d): (term \d+): the vote for (n\d)`, `$1 votes for $3 in $2`}}},
		{"n2 stores other bytes than it was sent", 1, []rule{
			{"LM/entry-differs", `entry (\d+) of term (\d+)`, `n\d appends $1/t$2`},
			{"LM/entry-not-of-leader", `in (term \d+), whose leader (n\d)`, `$2 leads $1`},
			{"SMS/commit-differs", `index (\d+):.*; (n\d) committed`, `$2 commits $1/`},
			{"LC/missing-commitment", `(n\d): leader of (term \d+).*; (n\d) has that`, `$3 votes for $1 in $2`},
		}},
		{"two committed entries change places", 1, []rule{{"EO/executed-twice", `(c\d+#\d+) took effect at index (\d+)`, `c\d+ invokes .*$1\) \| n\d commits $2/`}}},
		{"a leader writes entries again", 1, []rule{{"LAO/leader-overwrites", `(n\d): leader of (term \d+)`, `$1 leads $2`}}},
		{"refused votes count", 1, []rule{
			{"ES/elected-without-quorum", `(n\d): (term \d+)`, `$1 stands for election in $2`},
			{"ES/two-leaders-in-term", `(term \d+): (n\d) leads`, `$2 leads $1`},
		}},
		{"reads are answered from what is committed here", 3, []rule{{"LIN/read-confirmed-by-deposed-leader", `; (term \d+) had`, `n\d leads $1`}}},
		{"reads are answered from what is committed here", 1, []rule{{"LIN/read-behind-commit", `; index (\d+)`, `n\d commits $1/`}}},
		{"learners count as voters", 1, []rule{{"CFG/left-otherwise", `entry (\d+) makes`, `n\d appends $1/t\d+ \(members`}}},
		{"entries are applied before they are committed", 3, []rule{
			{"LIN/not-linearizable", `once (c\d+#\d+) returned: (c\d+#\d+)`, `[^|]*$2\) \|[^|]*response: $2 [^|]*\|[^|]*$1\) \|[^|]*response: $1 [^|]*$$`},
		}},
	} {
		rec := recordOfBug(t, c.bug, c.seed)
		for _, r := range c.rules {
			contradicts(t, rec, r.signature, r.detail, r.want)
		}
		for _, f := range rec.Findings {
			if f.Against.Kind == kind.Committed && len(f.Contradicts) == 0 {
				t.Errorf("%s: the record lacks %+v", c.bug, f.Against)
			}
		}
	}
}

func TestRegisterNamesTheAnswerThatItForgot(t *testing.T) {
	cat, _ := briefCase(t, "register", 7)
	c, _ := cat.Case("register", 7)
	c.Options.Disk.LyingSync = true
	contradicts(t, recordOf(t, cat, c), "DUR/version-forgotten", `(n\d):.* of (k\d); it had said (\S+)`, `$1 tells .* $3 of $2$$`)
}

func TestStandstillSaysWhoWaits(t *testing.T) {
	rec := recordOfBug(t, "no deadline ever comes", 1)
	contradicts(t, rec, "LIVE/no-progress", `(c\d+) completed`, `$1 invokes [^|]*$$`)
	f, waiting, failed := findingOf(t, rec, "LIVE/no-progress"), map[string]bool{}, false
	for _, e := range rec.Events {
		if e.Kind == kind.Waits && e.Step == f.Step && e.Str("for") != "" {
			waiting[e.Proc] = true
		}
		failed = failed || e.Kind == kind.Failed && e.Proc == "c1" && e.Int("number") == int64(f.Against.Operations[0].Seq)
	}
	if f.Property != checker.Liveness || !waiting["c1"] || waiting["n1"] || !failed {
		t.Errorf("%v: %v wait, and an attempt of the operation has failed: %v", f.Violation, waiting, failed)
	}
}

func TestPanicHasItsStack(t *testing.T) {
	rec := recordOfBug(t, "n3 panics at entry 21, again and again", 1)
	at := slices.IndexFunc(rec.Events, func(e record.Event) bool { return e.Kind == kind.Panicked })
	if at < 0 {
		t.Fatal("no event of the panic")
	}
	e := rec.Events[at]
	if stack := e.Str("stack"); e.Proc != "n3" || e.Str("reason") != "core: too much" || strings.Contains(stack, "0x") || strings.Contains(stack, "testing.") ||
		!strings.Contains(strings.Split(stack, "\n")[1], "\twrong_test.go:") {
		t.Errorf("%+v", e)
	}
}
