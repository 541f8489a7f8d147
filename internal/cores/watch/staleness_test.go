package watch

import (
	"testing"
	"time"

	"raftsim/internal/run/counters"
	"raftsim/sim"
)

// clock is a run that only knows the time.
type clock struct {
	Run
	now sim.Time
}

func (c *clock) Now() sim.Time       { return c.now }
func (c *clock) AfterFaults() string { return "after all faults ended" }
func (c *clock) Steps() uint64       { return 1 }

// The age of an answer is counted in entries, and in the time since the first lacking entry was
// committed.
func TestAnswersBehindAreCounted(t *testing.T) {
	w := &Watcher{run: &clock{}}
	w.judges.Reset(1)
	var b counters.Behind
	w.addAnswer(&b, 0) // nothing is committed
	w.commitTimes = commitTimes{0, sim.Time(-3 * time.Millisecond), sim.Time(-time.Millisecond)}
	if b != (counters.Behind{Answers: 1}) {
		t.Errorf("%+v", b)
	}
	w.addAnswerWhen(&b, 3, 3)
	w.addAnswerWhen(&b, 1, 3)
	if want := (counters.Behind{Answers: 3, Late: 1, Entries: 2, Micros: 3000}); b != want {
		t.Errorf("%+v, want %+v", b, want)
	}
}
