package scenarios

import (
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// Costs change the speed of a run, and not its guarantees. Random runs pass with each cost and with
// all of them. The costs have an effect, and the recorded disturbances repeat the run.
func TestCostsUnderSwarm(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	cat := builtin(t)
	r := NewRunner(cat)
	type costs struct {
		set   []string
		shows func(*Result) int
	}
	network := func(r *Result) int { return int(r.Counts.Network.Queued) }
	all := []costs{
		{[]string{"network.bandwidth=300000"}, network},
		{[]string{"network.bandwidth=300000", "network.queue=4"}, func(r *Result) int { return int(r.Counts.Network.QueueDrops) }},
		{[]string{"network.bandwidth=300000", "network.queue_policy=replace"}, func(r *Result) int { return int(r.Counts.Network.Replaced) }},
		{[]string{"cluster.step_cost=200us"}, func(r *Result) int { return int(r.Counts.Waited) }},
		{[]string{"cluster.apply_cost=1ms"}, func(r *Result) int { return int(r.Counts.Waited) }},
		{[]string{"disk.sync_per_byte=3us"}, nil},
	}
	var every []string
	for _, c := range all {
		every = append(every, c.set...)
	}
	all = append(all, costs{every, network})
	var free []*Case
	var plain []runOf
	for seed := uint64(1); seed <= few(6, 4); seed++ {
		free = append(free, mustCase(t, cat, "mixed", seed))
		res, err := r.Run(free[seed-1], RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		plain = append(plain, res.run())
	}
	for _, c := range all {
		t.Run(strings.Join(c.set, " "), func(t *testing.T) {
			t.Parallel()
			r := NewRunner(cat)
			shown, differs := 0, false
			for i, without := range free {
				k := *without
				for _, s := range c.set {
					if err := k.Options.Set(s); err != nil {
						t.Fatal(err)
					}
				}
				res, err := r.Run(&k, RunOptions{Record: true, CheckOnce: true})
				if err != nil || res.Verdict != Pass {
					t.Fatalf("seed %d: %v, %+v", k.Seed, err, res)
				}
				again, err := r.Run(k.Explicit(res.Recorded), RunOptions{CheckOnce: true})
				if err != nil || again.Digest != res.Digest {
					t.Errorf("seed %d: the recording is another run: %v", k.Seed, err)
				}
				differs = differs || res.Digest != plain[i].digest
				if c.shows != nil {
					shown += c.shows(res)
				}
			}
			if !differs || c.shows != nil && shown == 0 {
				t.Errorf("shown %d times, runs differ: %v", shown, differs)
			}
		})
	}
}
