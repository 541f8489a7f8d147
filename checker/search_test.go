package checker

import (
	"testing"

	"raftsim/internal/dev/testlevel"
)

// If its budget does not reach the end of a history, a search leaves out the operations that it
// cannot reach. It must give the same answer, in the same number of steps, as a search with all
// operations.
func TestSearchLeavesOutWhatItCannotReach(t *testing.T) {
	var c Checker
	var h History
	left, illegal := 0, 0
	seeds, enough := uint64(testlevel.Size(60, 300)), testlevel.Size(200, 1000)
	for set, kinds := range kindSets() {
		for seed := range seeds {
			seed = mix(seed, uint64(set))
			draw := chance{next: func() uint64 { return seed }}
			ops, took := randomHistory(&draw, 40, kinds)
			record(t, &h, ops, took)
			c.group(&h)
			items, settled := c.pruner.reduce(&h, c.byKey, never, nil)
			if settled.impossible {
				continue
			}
			for budget := range uint64(len(items)) {
				answer, steps := c.search.run(items, budget+1)
				if want, all := c.search.search(items, budget+1); answer != want || steps != min(all, budget+1) {
					t.Fatalf("%v, seed %d, budget %d of %d operations: %v after %d steps, want %v after %d", kinds, seed, budget+1, len(items), answer, steps, want, all)
				}
				if len(c.search.reachable(items, budget+1)) < len(items) {
					left++
					if answer == AnswerIllegal {
						illegal++
					}
				}
			}
		}
	}
	if left < enough || illegal < enough/50 {
		t.Errorf("%d searches left something out, of which %d found the history illegal", left, illegal)
	}
}
