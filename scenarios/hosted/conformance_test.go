package hosted

import (
	"testing"

	"raftsim/internal/dev/conformance"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

func TestConformance(t *testing.T) {
	cat, err := scenarios.NewCatalogue(Scenarios(compile(t, "testdata/restart"))...)
	if err != nil {
		t.Fatal(err)
	}
	conformance.Check(t, cat, conformance.Failure{
		Seed: `-- case.toml --
version = 1
scenario = "mixed"
seed = 1
base = "calm"
[cluster]
nodes = 1
[workload]
application = "hosted"
clients = 1
keys = 1
pause = "20ms"
[run]
window = "500ms"
-- overrides --
setting t0 = 1000
home c1 = 1
schedule n1 t1 = 5
hang = yes
crash-at n1 #0 = at 300ms for 10ms
`,
		Rule: "CRASH/program-ended", Decides: "crash-at",
		Needs: []string{
			"n1 crashes", "The setting quick_start is 1 (its lowest value is 0).", "c1 asks n1 first", "n1 lets its goroutines take turns", "The disk of the leader hangs",
		},
		Lines:   shrink.Size{Faults: 2, Timings: 1, Settings: 2},
		Foreign: []string{"LC/missing-commitment", "cluster.pre_vote", "disk.fails"},
	})
}
