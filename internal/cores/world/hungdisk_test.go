package world

import (
	"testing"
	"time"

	"raftsim/raft"
	"raftsim/sim"
)

// The disk of the leader hangs for almost 20 election timeouts. The leader steps down, another one
// answers clients, and at the end the server with the hung disk follows that one.
func TestLeaderWithHungDiskIsReplaced(t *testing.T) {
	const begin, end = 500 * ms, 3400 * ms
	p := newPlay(t, func(c *Config) { c.Window = 4 * time.Second }, "stall n1 #0 = at 500ms for 2900ms")
	var gaveUpAt, replacedAt sim.Time
	var answered, before uint64
	p.before = func(ev sim.Event) {
		now := p.stage.Kernel.Now()
		if now < sim.Time(begin) || now > sim.Time(end) {
			return
		}
		st := p.status(1)
		switch {
		case gaveUpAt == 0 && st.Role != raft.StateLeader:
			gaveUpAt = now
		case gaveUpAt > 0 && st.Role != raft.StateFollower:
			t.Fatalf("at %v n1 is a %v, and its disk still hangs", now, st.Role)
		}
		if replacedAt == 0 && p.Leader() > 1 {
			replacedAt = now
		}
		var completed uint64
		for _, cl := range p.clients[:3] {
			completed += cl.Counters().Completed
		}
		if replacedAt == 0 {
			before = completed
		}
		answered = completed
	}
	p.runCleanly()
	limit := sim.Time(begin + raft.StalledTimeouts*playTimeout)
	if late := gaveUpAt - limit; gaveUpAt == 0 || late < 0 || late > sim.Time(2*playHeartbeat) {
		t.Errorf("n1 steps down at %v, want soon after %v", gaveUpAt, limit)
	}
	if replacedAt == 0 || replacedAt > gaveUpAt.Add(3*playTimeout) {
		t.Errorf("n1 steps down at %v, and the next leader wins at %v", gaveUpAt, replacedAt)
	}
	if answered < before+100 {
		t.Errorf("clients got %d answers from the new leader before the hang ended", answered-before)
	}
	if c := &p.outcome.Counts; c.Elections != 2 || c.StepDowns != 1 {
		t.Errorf("%d elections, and %d leaders that stepped down", c.Elections, c.StepDowns)
	}
}
