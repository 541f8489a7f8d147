package nightreport

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"raftsim/internal/store"
)

// nasty is text of a store that each format has to keep as text.
const nasty = "</pre></title></style><img src=x onerror=alert(1)><script>alert(2)</script>\n```\n# [a](javascript:b) | $(c) 'd' \x1b[31m\u202e\xff"

var words = []store.Word{
	{Name: "case_split_vote", Group: "cases", Doc: "no candidate got a majority"},
	{Name: "case_old_leader", Group: "cases", Doc: "two servers led at once"},
	{Name: "case_early", Group: "cases", Doc: "only the first night has it"},
	{Name: "milestone_compacted", Group: "milestones", Doc: "times that a program reported: compacted"},
	{Name: "fault_crash", Group: "faults", Doc: "a server crashes"},
	{Name: "fault_rot", Group: "faults", Doc: "bytes on a disk change"},
	{Name: "fault_stall", Group: "faults", Doc: "a disk hangs"},
	{Name: "porcupine_no", Group: "judges", Doc: "is not a situation"},
	{Name: "no-pre-vote", Group: store.GroupExemptions, Doc: "progress not checked: pre-vote is off"},
}

// fixture fills a store.
type fixture struct {
	t      *testing.T
	dir    string
	store  *store.Store
	nights int
}

func newFixture(t *testing.T, dir string) *fixture {
	s, err := store.Create(dir)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	return &fixture{t: t, dir: dir, store: s}
}

// night saves the first shard of the next night, with 1,000 runs of a new build.
func (f *fixture) night(shards int, known []store.Entry, seen ...store.Sighting) *store.Checkpoint {
	started := time.Date(2027, 3, 1+f.nights, 0, 0, 0, 0, time.UTC)
	f.nights++
	c := &store.Checkpoint{
		Plan: store.Plan{
			Night: started.Format(time.DateOnly), Build: store.Build{Commit: fmt.Sprint("c", f.nights)}, Scenarios: []string{"stock"},
			Seeds: "1-1000", Shards: shards, Known: known, Inconclusive: store.Fraction{Num: 1, Den: 10},
		},
		Shard: 1, Started: started, Next: 1000, Ended: true, Words: words,
		Tally: store.Tally{
			Counters: map[string]uint64{}, Asked: map[string]uint64{"fault_crash": 9, "fault_rot": 9}, Exempt: map[string]uint64{"no-pre-vote": 40},
		},
	}
	for _, w := range words[:len(words)-1] {
		c.Tally.Counters[w.Name] = 0
	}
	c.Tally.Counters["case_split_vote"], c.Tally.Counters["fault_crash"] = 5, 5
	if f.nights == 1 {
		c.Tally.Counters["case_early"] = 1
	}
	runs := store.Runs{Passed: 997, Inconclusive: 3}
	for _, s := range seen {
		if c.Tally.See(s); s.Known == "" {
			runs.Passed, runs.Violated = runs.Passed-s.Runs, runs.Violated+s.Runs
		}
	}
	c.Tally.Scenarios = map[string]store.Runs{"stock": runs}
	must(f.t, f.store.Save(c))
	return c
}

func seen(identity string, runs uint64, known string) store.Sighting {
	return store.Sighting{Identity: identity, Scenario: "stock", Runs: runs, Seed: 7, Known: known, Detail: "sentence of " + identity}
}

// addCase stores a case with a page. Its commands must not get into a report.
func (f *fixture) addCase(night *store.Checkpoint, identity, text string) *store.Case {
	c := &store.Case{
		Identity: identity, Night: night.Plan.Night, Build: night.Plan.Build, Scenario: "stock", Shrunk: true, Needs: &store.Needs{Faults: []string{text}},
		Detail: text, Explanation: "Why:\n" + text, Commands: []store.Command{{What: "reproduce", Line: "rm -r stored " + store.FileMark}},
	}
	must(f.t, f.store.AddCase(c, []byte("seed of "+identity), []byte("<title>viewer</title>")))
	return c
}

// allStates fills a store of five nights. The last one has findings in all states, and lacks a shard.
func allStates(t *testing.T, dir string) *fixture {
	f := newFixture(t, dir)
	known := []store.Entry{{Place: "known.toml:1", Finding: "ES/listed", Reason: "issue 4"}, {Place: "known.toml:5", Rule: "LIN", Reason: "old"}}
	always := func(more ...store.Sighting) []store.Sighting {
		return append(more, seen("ES/unlisted", 20, ""), seen("ES/listed", 30, "known.toml:1"), seen("LIN/x: old", 5, "known.toml:5"))
	}
	f.night(1, known, always(seen("ES/back", 50, ""), seen("ES/fixed", 50, ""))...)
	f.night(1, known, always()...)
	f.night(1, known, always()...)
	f.night(1, known, always(seen("ES/rare", 1, ""))...)
	last := f.night(2, known, always(seen("ES/back", 40, ""), seen("ES/new", 10, ""), seen("LIN/x: hidden", 2, "known.toml:5"))...)
	f.addCase(last, "ES/new", "n1 and n2 lead in term 3")
	return f
}

// hostile fills a store in which all text is nasty.
func hostile(t *testing.T, dir string) *fixture {
	f := newFixture(t, dir)
	c := &store.Checkpoint{
		Plan: store.Plan{
			Night: "<img src=x>|[a](b)", Build: store.Build{Version: nasty}, Scenarios: []string{nasty}, Set: []string{nasty}, Seeds: nasty, Shards: 1,
			Known: []store.Entry{{Place: nasty, Rule: nasty, Reason: nasty, Expires: nasty}},
		},
		Shard: 1, Started: time.Unix(1, 0), Next: 9, Ended: true, Code: 70, Problem: nasty,
		Words: []store.Word{{Name: "a<img>", Group: "cases", Doc: nasty}, {Name: "b<img>", Group: store.GroupExemptions, Doc: nasty}},
		Tally: store.Tally{Scenarios: map[string]store.Runs{nasty: {Passed: 9}}, Counters: map[string]uint64{"a<img>": 0}, Exempt: map[string]uint64{"b<img>": 1}},
	}
	c.Tally.Setup = map[string]string{nasty: nasty}
	c.Tally.See(store.Sighting{Identity: "A/" + nasty, Scenario: nasty, Known: nasty, Runs: 2, Detail: nasty})
	must(t, f.store.Save(c))
	f.addCase(c, "B/<img src=x>", nasty)
	f.night(1, nil) // for the table of nights
	c.Plan.Night, c.Started = "<img src=y>", time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC)
	must(t, f.store.Save(c))
	f.addCase(c, "C/<img src=x>", nasty)
	return f
}

// report returns the report for a file in the folder from.
func (f *fixture) report(from string) *Report {
	h, err := f.store.History(store.Expect{})
	must(f.t, err)
	root, err := os.OpenRoot(f.dir)
	must(f.t, err)
	defer root.Close()
	return New(h, Place{Store: f.dir, Files: root.FS(), From: from, Call: "./simrun"})
}

// writePage writes the page into a folder, and returns its address.
func writePage(t *testing.T, o *Outline, folder string) string {
	must(t, os.MkdirAll(folder, 0o755))
	file, err := os.Create(filepath.Join(folder, "report.html"))
	must(t, err)
	must(t, o.WriteHTML(file))
	must(t, file.Close())
	return "file://" + filepath.ToSlash(file.Name())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
