package store

import (
	"fmt"
	"testing"
)

// The store in testdata must never change: every later version must read it like this.
func TestAStoreOfVersion1Opens(t *testing.T) {
	s, err := Open("testdata/v1")
	must(t, err)
	defer s.Close()
	h := history(t, s)
	var got []string
	for _, n := range h.Nights {
		got = append(got, fmt.Sprintf("%s: %d runs, %d counted, exit %d", n.Name, n.Tally.Total().Judged(), n.Tally.Counters["runs"], n.Verdict.Code))
	}
	for _, f := range h.Findings {
		seed, err := s.ReadFile(f.Case.File)
		must(t, err)
		got = append(got, fmt.Sprintf("%s, %d of %d, since %s: %s", f.State, f.Hits, f.Runs, f.First.Build, seed))
	}
	same(t, "history", []string{
		"999: 200 runs, 200 counted, exit 1",
		"998: 0 runs, 0 counted, exit 3",
		"997: 150 runs, 150 counted, exit 1",
		"new, 10 of 150, since build3: seed of " + bugB + "5",
		"fixed, 20 of 200, since build1: seed of " + bugA + "3",
	}, got)
	same(t, "skipped", 0, len(h.Skipped))
	same(t, "words", []Word{{Name: "rare", Group: "cases", Doc: "a rare situation"}}, h.Words)

	plan := checkpoint(3, 2, 2, 50).Plan
	plan.Known = []Entry{broad}
	c, _ := s.Resume(&plan, 2)
	if c == nil {
		t.Fatal("the hash of a plan has changed, so a campaign cannot resume")
	}
	same(t, "checkpoint", []any{uint64(50), "state", uint64(9)}, []any{c.Next, string(c.State), c.Tally.Asked["fault_cut"]})
}
