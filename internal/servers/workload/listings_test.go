package workload

import (
	"slices"
	"testing"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// playScans runs a correct store, whose scans return the values of k0 and k1 after a change.
func (b *bench) playScans(change func(values []string)) *contract.Outcome {
	s := newStore()
	return b.play(func(o messages.Op) messages.Message {
		if o.Name != workplan.Scan {
			return s.serve(o)
		}
		values := []string{s.values["k0"], s.values["k1"]}
		change(values)
		return ok(values)
	})
}

func TestScansWithSwappedValues(t *testing.T) {
	for _, keys := range [][]string{nil, {"t:k0", "t:k1"}, {"k1", "k0"}} {
		b := newBench(t, workplan.Settings{
			Model: "kv", Keys: 2, Operations: map[string]int{"get": 1, "put": 1, workplan.Scan: 1}, Clients: []workplan.ClientSettings{{Count: 2, Scanned: keys}},
		})
		o := b.playScans(slices.Reverse)
		var c evidence.Counts
		checkOf[*transactionCheck](b.checks).addEvidence(&c)
		lacksKeys := slices.ContainsFunc(c.Needs, func(n evidence.Need) bool { return n.Name == "listed-keys" })
		if (len(o.Violations) > 0) != slices.Contains(keys, "t:k0") || lacksKeys != (keys == nil) {
			t.Errorf("%v: got %v and %v", keys, o.Violations, c.Needs)
		}
	}
}

func TestScansConverge(t *testing.T) {
	for _, reads := range []string{workplan.Linearizable, workplan.Stale} {
		for until, passes := range map[time.Duration]bool{3 * benchWindow: true, time.Hour: false} {
			b := newBench(t, workplan.Settings{
				Model: "kv", Keys: 2, Reads: reads, Isolation: "read-committed", Operations: map[string]int{"get": 1, "put": 1, workplan.Scan: 1},
			})
			o := b.playScans(func(values []string) {
				if b.Now() < sim.Time(until) {
					values[1] = ""
				}
			})
			if passes {
				wantPass(t, b, o)
			} else {
				wantViolation(t, o, "LIN/wrong-listing", "lacks the last write of k1")
			}
		}
	}
}
