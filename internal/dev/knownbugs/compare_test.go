package main

import (
	"os"
	"strings"
	"testing"
)

func TestCompare(t *testing.T) {
	enterExample(t, missedBug)
	systems := must(readSystems("examples"))
	for store, labels := range map[string]map[uint64][]string{
		"old": {1: {"like a.md"}, 2: {"like a.md", "LIN/new"}},
		"new": {1: {"like a.md"}, 4: {"like b.md"}},
	} {
		h := (&options{systems: systems, store: store}).searches()[0]
		must(0, h.relabel())
		h.FirstSeed, h.Runs, h.Labels = 1, 4, labels
		plain, sweep := madeRun{Profile: "plain", CPU: 60}, madeRun{Profile: "sweep", CPU: 30}
		h.Made = []madeRun{plain, plain, sweep, sweep}
		must(0, os.MkdirAll(h.dir, 0o755))
		must(0, h.save())
	}
	out := strings.Join(strings.Fields(command(t, 0, "compare --store old --with new")), " ")
	for _, want := range []string{
		"causes after 1.0 minutes 0.6 0.7", "causes after 3.0 minutes 1.0 2.0", "causes in each quarter 1 1 0 0 1 0 0 1",
		"0.67 ± 0.47 0.33 ± 0.33 like a.md", "0.33 ± 0.33 0.00 ± 0.33 LIN/new", "sweep 2 1.0 1.00 ± 1.00 1 1",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q in %s", want, out)
		}
	}
	command(t, 2, "compare --store old --with nowhere", "lacks the runs to compare")
	command(t, 2, "compare --store old", "needs --store FOLDER and --with FOLDER")
}
