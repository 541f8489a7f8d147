//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The sweep takes the power at calls of the disk. Without its line, the same seeds do that less often.
func TestSweepStrikesCallsOfTheDisk(t *testing.T) {
	testlevel.Repeats(t, "TestSweepCoversCrashPointsOfACorrectServer")
	s := systemOf(t, "", "#faults", "survives = ['aimed', 'goroutine', 'power']")
	cat := catalogueOf(t, s)
	runner := scenarios.NewRunner(cat)
	var with, without evidence.Counts
	for seed := uint64(1); with.Runs < 20; seed++ {
		if !nemesis.WayOf(s.File, seed).Sweep {
			continue
		}
		c, err := cat.Case("mixed", seed)
		if err != nil || !strings.HasPrefix(s.drawn(c)[0], "profile: sweep, most operations") {
			t.Fatalf("seed %d: %v, %q", seed, err, s.drawn(c))
		}
		for _, sum := range []*evidence.Counts{&with, &without} {
			res, err := runner.Run(c, scenarios.RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			sum.Add(&res.Evidence)
			c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == purposeNamed("sweep") })
		}
	}
	if with.DiskCalls.Sum() <= 2*without.DiskCalls.Sum() || !strings.Contains(evidence.Judge(&with).Sentence, " crash points covered") {
		t.Errorf("power losses at calls with the sweep: %v, and without it: %v", with.DiskCalls, without.DiskCalls)
	}
}
