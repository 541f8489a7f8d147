package experiments

import (
	"math"
	"math/bits"
	"testing"
)

// Each bit of a number is the result of one trial, so the numbers are all ways in which a failure can recur by chance.
func TestChanceSeldomOutlastsThePlacebos(t *testing.T) {
	for _, recurs := range []float64{0.1, 0.2, 0.3, 0.4, 0.5, 0.7} {
		var accepted float64
		for results := range uint(1 << mostPlaceboTrials) {
			failsIn := func(trial int) bool { return results>>trial&1 != 0 }
			if outlastsPlacebos(func(p int) bool { return !failsIn(2*p - 2) }, func(p int) bool { return failsIn(2*p - 1) }) {
				failures := float64(bits.OnesCount(results))
				accepted += math.Pow(recurs, failures) * math.Pow(1-recurs, mostPlaceboTrials-failures)
			}
		}
		accepted *= 1 - recurs // the first trial without the cause has passed, too
		if accepted > 0.012 {
			t.Errorf("a failure that recurs with the chance %v gets a cause with the chance %v", recurs, accepted)
		}
	}
	always := func(int) bool { return true }
	if !outlastsPlacebos(always, func(placebo int) bool { return placebo%2 == 1 }) {
		t.Error("a failure that recurs in every other trial, and only with its cause, gets none")
	}
}
