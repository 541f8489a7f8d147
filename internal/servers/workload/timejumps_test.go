package workload

import (
	"testing"
	"time"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

func TestOwnCheckerSeesTimeJumps(t *testing.T) {
	const second = sim.Time(time.Second)
	b := newBench(t, workplan.Settings{Model: "kv"})
	b.TimeJumps(time.Minute)
	b.History = []*history.Operation{{Outcome: history.Answered, Began: second, Ended: 3 * second}}
	if r := b.Own.records()[0]; r.Began != 61*second || r.Ended != 63*second {
		t.Errorf("it lasts from %v to %v", r.Began, r.Ended)
	}
}
