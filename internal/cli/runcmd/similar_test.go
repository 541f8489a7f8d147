package runcmd

import (
	"strings"
	"testing"

	"raftsim/sim"
)

func TestOnlyALostGapNeedsANewSearch(t *testing.T) {
	for name, want := range map[string]string{"hold-goroutine": "search again", "lost": "shrink the file"} {
		v, err := sim.NewVocabulary(nil, sim.Spec{Purpose: 1, Name: name, Fault: true, Value: sim.FlagFormat{}})
		if err != nil {
			t.Fatal(err)
		}
		idle := []sim.Disturbance{{Key: sim.MakeKey(1, sim.Subject{}), Value: sim.Value{N: 1}}}
		if got := idleText(v, idle); !strings.Contains(got, want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}
