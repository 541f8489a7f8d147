package scenarios

import (
	"fmt"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/contract"
	"raftsim/raft/client"
	"raftsim/sim"
)

// load counts the operations that end before a time, and those of them that are answered.
type load struct {
	until             sim.Time
	offered, answered int
}

func (l *load) Ended(client.Counters) {}
func (l *load) Operation(o contract.Metered) {
	if o.To <= l.until {
		if l.offered++; !o.Unknown {
			l.answered++
		}
	}
}

// Each step of a server takes 5 ms. Thirty clients with three operations at a time pause less and less,
// until they offer twice the best throughput. The cluster must keep its first leader, and 80 % of this
// throughput. With -v, the test prints the figures of docs/evidence/figures.md.
func TestOverload(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	const seconds = 20
	cat, runner := builtinRunner(t)
	for _, seed := range []uint64{1, 201, 202, 203, 204, 205, 206, 207, 208, 209, 210}[:testlevel.Size(1, 11)] {
		best, last, shed := 0, load{}, uint64(0)
		for pause := 4000; last.offered <= 2*best && pause > 10; pause -= pause / 5 {
			c := caseWith(t, cat, "calm", seed, fmt.Sprintf(
				"cluster.step_cost=5ms workload.clients=30 workload.window=3 workload.interval=0s workload.pause=%dms run.window=%ds run.search_steps=100", pause, seconds))
			last = load{until: sim.Time(c.Options.Run.Window)}
			res, err := runner.Run(c, RunOptions{Meter: &last})
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if res.Verdict == Violation || res.Counts.Elections != 1 {
				t.Errorf("seed %d, pause %d ms: %v %s, %d elections", seed, pause, res.Verdict, res.Signature, res.Counts.Elections)
			}
			best, shed = max(best, last.answered), res.Counts.Shed
		}
		t.Logf("seed %d: at best %d answers in %d s; of %d operations, %d are answered: %d %%", seed, best, seconds, last.offered, last.answered, 100*last.answered/best)
		if last.offered < 2*best || 10*last.answered < 8*best || shed == 0 {
			t.Errorf("seed %d: %d of %d operations are answered, and at best %d; %d requests were shed", seed, last.answered, last.offered, best, shed)
		}
	}
}
