package situations

import (
	"testing"
	"time"

	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/internal/run/counters"
	"raftsim/sim"
)

// The age of an answer is counted in entries, and in the time since the first lacking entry was
// committed.
func TestAnswersBehindAreCounted(t *testing.T) {
	c, _ := factstest.NewCluster()
	tracker := &Tracker{Cluster: c}
	var b counters.Behind
	tracker.AddAnswer(&b, 0) // nothing is committed
	tracker.commitTimes = []sim.Time{0, sim.Time(-3 * time.Millisecond), sim.Time(-time.Millisecond)}
	if b != (counters.Behind{Answers: 1}) {
		t.Errorf("%+v", b)
	}
	tracker.addAnswerWhen(&b, 3, 3)
	tracker.addAnswerWhen(&b, 1, 3)
	if want := (counters.Behind{Answers: 3, Late: 1, Entries: 2, Micros: 3000}); b != want {
		t.Errorf("%+v, want %+v", b, want)
	}
}
