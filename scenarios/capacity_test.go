package scenarios

import (
	"testing"

	"raftsim/internal/cores/watch/facts"
)

// Clusters that the built-in scenarios make must make all progress. One in a thousand has so few
// places for requests that chance may keep a client waiting.
func TestBuiltinClustersAreNotSlow(t *testing.T) {
	for _, s := range Builtin() {
		for seed := range uint64(50) {
			if slow := s.Make(seed).Options.slowness(); slow != (facts.Slowness{}) {
				t.Errorf("%s seed %d: %+v", s.Name, seed, slow)
			}
		}
	}
}
