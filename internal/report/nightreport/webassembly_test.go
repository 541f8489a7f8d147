package nightreport

import (
	"testing"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/store"
)

func TestNoCommandRunsAWebAssemblyProgram(t *testing.T) {
	const withCase, withSeed = "LIN/not-linearizable", "CRASH/program-ended"
	for _, isOfWebAssembly := range []bool{false, true} {
		f := newFixture(t, t.TempDir())
		night := f.night(1, nil, seen(withCase, 5, ""), seen(withSeed, 5, ""))
		night.Next++ // so this checkpoint replaces the first one
		night.Tally.Counters["operations"] = 10
		night.Tally.Evidence.Outage = evidence.Outage{Length: int64(time.Second), Scenario: "stock", Seed: 7}
		if isOfWebAssembly {
			night.Tally.Counters["moment_started"], night.Tally.Counters["requests_refused"] = 3, 0
		}
		must(t, f.store.Save(night))
		f.addCase(night, withCase, "text")
		h, err := f.store.History(store.Expect{})
		must(t, err)
		r := New(h, Place{Store: f.dir, Files: f.store.Files(), Call: "simrun", Program: "simrun"})
		for _, finding := range r.Findings {
			if isOfWebAssembly != (len(finding.Commands) == 0) {
				t.Errorf("WebAssembly %v: %s has the commands %v", isOfWebAssembly, finding.Identity, finding.Commands)
			}
		}
		if view := r.Outline().ViewOutage; isOfWebAssembly != (view == "") {
			t.Errorf("WebAssembly %v: the outage has the command %q", isOfWebAssembly, view)
		}
	}
}
