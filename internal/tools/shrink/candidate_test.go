//go:build unix

package shrink

import (
	"slices"
	"syscall"
	"testing"

	"raftsim/internal/cores/watch/facts"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// BenchmarkCandidate compares how much CPU time an event costs in a run of a campaign and in a
// candidate of a search. A campaign runs one seed after another. A search runs hundreds of
// candidates of one case in a row, with the judges of one rule; here each is the case without its
// faults and without one operation, as after the first deletions. The median of the ratios counts,
// because machines are noisy.
func BenchmarkCandidate(b *testing.B) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		b.Fatal(err)
	}
	campaign, search := scenarios.NewRunner(cat), scenarios.NewRunner(cat)
	nsPerStep := func(r *scenarios.Runner, c *scenarios.Case, o scenarios.RunOptions) float64 {
		begun := cpuTime(b)
		res, err := r.Run(c, o)
		if err != nil {
			b.Fatal(err)
		}
		return float64(cpuTime(b)-begun) / float64(res.Steps)
	}
	for _, test := range []struct{ name, rule string }{
		{"logs", "LM/prefix-differs"},
		{"votes", "ES/two-votes-in-term"},
		{"states", "SMS/state-differs"},
		{"answers", "LIN/not-linearizable"},
		{"disks", "DUR/stored-differs"},
		{"promises", "DUR/vote-not-on-disk"},
		{"requests", "LIN/read-behind-commit"},
		{"waits", "LIVE/quorum-without-answer"},
	} {
		few := facts.SelectionFor(test.rule)
		if !few.NoPromises {
			few.NoDisks = true // as fewestWatchers chooses for most cases
		}
		o := scenarios.RunOptions{Watch: few, Until: test.rule, NoDigest: true}
		b.Run(test.name, func(b *testing.B) {
			var ratios []float64
			for seed := uint64(1); b.Loop(); seed++ {
				c, err := cat.Case("mixed", 1+seed%100)
				if err != nil {
					b.Fatal(err)
				}
				recorded, err := search.Run(c, scenarios.RunOptions{Record: true, RecordCalm: true})
				if err != nil {
					b.Fatal(err)
				}
				operations := slices.DeleteFunc(recorded.Recorded, func(d sim.Disturbance) bool { return d.Key.Purpose() != workload.PurposeOperation })
				previous, err := cat.Case("mixed", seed%100+100)
				if err != nil {
					b.Fatal(err)
				}
				nsPerStep(campaign, previous, scenarios.RunOptions{})
				ofCampaign := nsPerStep(campaign, c, scenarios.RunOptions{})
				var candidates []float64
				for i := range 8 {
					without := len(operations) * i / 8
					fewer := cat.ExplicitOperations(c, slices.Delete(slices.Clone(operations), without, without+1))
					candidates = append(candidates, nsPerStep(search, fewer, o))
				}
				slices.Sort(candidates)
				ratios = append(ratios, candidates[len(candidates)/2]/ofCampaign)
			}
			slices.Sort(ratios)
			b.ReportMetric(ratios[len(ratios)/2], "of-a-campaign's")
		})
	}
}

// cpuTime returns the CPU time of this process in nanoseconds. Other processes make runs last
// longer, but hardly change how much CPU time they need.
func cpuTime(b *testing.B) int64 {
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return used.Utime.Nano() + used.Stime.Nano()
}
