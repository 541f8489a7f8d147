package scenarios

import "testing"

func TestSomeSeedsAreQuiet(t *testing.T) {
	cat := builtin(t)
	for _, name := range []string{"mixed", "harm"} {
		quiet := 0
		for seed := range uint64(200) {
			if mustCase(t, cat, name, seed).Options.Workload.QuietAfter > 0 {
				quiet++
			}
		}
		if quiet < 15 || quiet > 60 {
			t.Errorf("%s: %d of 200 seeds are quiet", name, quiet)
		}
	}
}
