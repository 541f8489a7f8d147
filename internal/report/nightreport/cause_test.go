package nightreport

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/store"
)

// manyNames fills a store with a night of 80 runs. The findings of the judge, and how often they meet, follow a campaign on etcd v3.5.2.
func manyNames(t *testing.T, dir string) *fixture {
	const judge = "LIN/own-judge: "
	const heals, stays = "CRASH/program-ended: panic: nil pointer dereference, in Tx.Bucket", "CRASH/program-ended: panic: failed to open database"
	f := newFixture(t, dir)
	c := &store.Checkpoint{Plan: store.Plan{Night: "1", Scenarios: []string{"stock"}, Seeds: "1-80", Shards: 1}, Shard: 1, Started: time.Unix(1, 0), Next: 80, Ended: true}
	c.Tally.Scenarios = map[string]store.Runs{"stock": {Passed: 41, Violated: 39}}
	c.Tally.Setup = map[string]string{"LIVE/no-final-reads": "Give it more time."}
	for _, found := range []struct {
		identity string
		runs     uint64
		also     []string // each in one run
		needs    []string // "faults/verbs"
	}{
		{heals, 9, []string{"LIVE/no-progress"}, nil},
		{stays, 2, []string{"LIVE/no-final-reads", "LIVE/no-final-reads"}, []string{"full-disk/"}},
		{"LIVE/no-final-reads", 1, nil, nil},
		{judge + "watch-unique", 7, []string{"LIVE/no-progress", judge + "watch-bookmarkable"}, []string{"partition/put watch"}},
		{judge + "watch-ordered", 2, nil, []string{"partition/put watch"}},
		{judge + "compaction-keeps-its-revision", 8, []string{judge + "watch-bookmarkable"}, []string{"/compact delete watch"}},
		{judge + "watch-bookmarkable", 6, []string{judge + "compaction-keeps-its-revision", judge + "watch-unique"}, []string{"/progress put watch"}},
		{judge + "watch-event-is-true", 1, []string{judge + "change-has-a-cause", judge + "watch-reliable"}, nil},
		{judge + "read-is-current", 1, []string{judge + "change-has-a-cause", judge + "a-hash-differs"}, nil},
		{judge + "same-hash", 1, []string{judge + "read-is-current"}, nil},
		{judge + "permission-is-needed", 1, []string{judge + "watch-bookmarkable"}, []string{"/auth txn", "/alarm auth delete", "kill/auth txn"}},
	} {
		c.Tally.See(seen(found.identity, found.runs, ""))
		for _, other := range found.also {
			c.Tally.Add(&store.Tally{Also: map[string]uint64{other: 1}, Together: map[string]uint64{store.Pair(found.identity, other): 1}})
		}
		for i, text := range found.needs {
			faults, verbs, _ := strings.Cut(text, "/")
			small := &store.Case{Identity: found.identity, Night: "1", Size: uint64(i), Shrunk: true, Stuck: found.identity == stays, Needs: &store.Needs{Faults: strings.Fields(faults), Operations: strings.Fields(verbs)}}
			must(t, f.store.AddCase(small, []byte(found.identity+text), nil))
		}
	}
	must(t, f.store.Save(c))
	return f
}

func TestAFailedAssertionRanksAsASafetyViolation(t *testing.T) {
	const assertion = "CRASH/assertion-one-leader: one leader"
	for _, stuck := range []bool{false, true} {
		findings := []Finding{
			{Identity: "LIVE/server-not-ready", Counts: true, Runs: 9},
			{Identity: assertion, Counts: true, Runs: 1, Case: &Case{stuck: stuck}},
		}
		got := named(causes(findings, new(store.Tally)))
		if want := (Cause{Harm: "Lost or wrong data", Findings: []string{assertion}, Runs: 1}); !cmp.Equal(got[0], want) {
			t.Errorf("stuck is %v: got %+v", stuck, got)
		}
	}
}

func TestCauses(t *testing.T) {
	r := manyNames(t, t.TempDir()).report(".")
	first := Cause{Harm: "Lost or wrong data", Findings: []string{"LIN/own-judge: watch-unique", "LIN/own-judge: watch-ordered"}, Runs: 9}
	if len(r.Causes) != 8 || !cmp.Equal(r.Causes[0], first) {
		t.Errorf("the JSON has the causes %+v", r.Causes)
	}
	o := r.Outline()
	var got []string
	for _, list := range o.Causes {
		got = append(got, list.Title)
		for _, l := range list.Lines {
			got = append(got, strings.Join(append([]string{l.Text}, l.Parts...), "|"))
		}
	}
	want := []string{
		"The setup",
		"A run without faults (run calm) fails: LIVE/no-final-reads. The cause is usually the setup, but can be a bug. Give it more time.",
		"Lost or wrong data",
		"LIN/own-judge: watch-unique (new), in 9 runs|also: watch-ordered|smallest reproduction: partition; operations: put, watch",
		"LIN/own-judge: compaction-keeps-its-revision (new), in 8 runs|smallest reproduction: no fault; operations: compact, delete, watch",
		"LIN/own-judge: watch-bookmarkable (new), in 6 runs|smallest reproduction: no fault; operations: progress, put, watch",
		"LIN/own-judge: read-is-current (new), in 3 runs|also: same-hash; watch-event-is-true",
		"LIN/own-judge: permission-is-needed (new), in 1 run|smallest reproduction: no fault; operations: auth, txn|smallest reproduction: no fault; operations: alarm, auth, delete",
		"Servers that stay down",
		"CRASH/program-ended: panic: failed to open database (new), in 2 runs|smallest reproduction: full-disk",
		"Standstills",
		"LIVE/no-final-reads (new), in 1 run",
		"Exits and panics",
		"CRASH/program-ended: panic: nil pointer dereference, in Tx.Bucket (new), in 9 runs",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if text := o.Markdown(false); !regexp.MustCompile(`(?s)^[^#]*## [^#]*### The setup.*### Exits and panics.*### New`).MatchString(text) {
		t.Errorf("Markdown does not begin with the setup and the causes:\n%s", text)
	}
	commands := r.Named("permission").Cards[0].Commands
	if last := commands[len(commands)-1]; last.What != "case 2" || strings.Fields(last.Line)[2] == strings.Fields(commands[0].Line)[2] {
		t.Errorf("the second case has no command: %v", commands)
	}
}

func TestRelated(t *testing.T) {
	for _, c := range []struct {
		name                     string
		both, first, second, all uint64
		want                     bool
	}{
		{"a rare bug meets a frequent one", 1, 1, 10, 80, false},
		{"a rare name of a frequent bug", 4, 4, 14, 80, true},
		{"two rare names", 1, 1, 4, 200, true},
		{"two names in a small campaign", 3, 3, 5, 10, true},
		{"two frequent bugs", 50, 100, 500, 1000, false},
		{"the first is mostly alone", 4, 10, 4, 1000, false},
		{"the second is in all other runs", 1, 2, 9, 10, false},
	} {
		if got := related(c.both, c.first, c.second, c.all); got != c.want {
			t.Errorf("%s: related is %t", c.name, got)
		}
	}
}

func TestEachMissingSyncIsACauseWithItsLine(t *testing.T) {
	small := &Case{Needs: new(store.Needs)}
	all := causes([]Finding{
		{Identity: "DUR/missing-sync: the write in main.put", Counts: true, Case: small, Cause: "a.go:7"},
		{Identity: "DUR/missing-sync: the write in main.save", Counts: true, Case: small},
	}, new(store.Tally))
	if len(all) != 2 || all[0].parts()[0] != "cause: a.go:7" {
		t.Errorf("got %+v", all)
	}
}
