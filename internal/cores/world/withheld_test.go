package world

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"
	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/sim"
)

// withSlowWrites configures a cluster with more data than its disks can write at once. Only one
// write is in progress at a time. So a leader has entries in its log, and may send them, before
// they are handed out to be written.
func withSlowWrites(pending int) func(*Config) {
	return func(c *Config) {
		c.Raft.MaxPendingAppends, c.Plan.Clients, c.Client.Window = pending, 6, 4
		c.Pace.Pause, c.Disk.SyncLatency, c.Window = ms, 5*ms, 800*ms
	}
}

// countUnwritten counts the steps at which a leader, or a follower, has entries that were not
// handed out to be written.
func countUnwritten(p *play) (leading, following *int) {
	leading, following = new(int), new(int)
	before := p.before
	p.before = func(ev sim.Event) {
		if before != nil {
			before(ev)
		}
		for _, n := range p.nodes[:p.slots()] {
			if !n.running() {
				continue
			}
			if st := n.server.Status(); st.LastIndex > st.Handed {
				if st.Role == raft.StateLeader {
					*leading++
				} else {
					*following++
				}
			}
		}
	}
	return leading, following
}

// It is not a violation if entries were not handed out for writing. The judges count them as part
// of a leader's log, and ignore them on a follower.
func TestWithheldAppendsAreNoFinding(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	for _, pending := range []int{0, 1, 2} {
		for _, decode := range []bool{true, false} {
			for _, parallel := range []bool{true, false} {
				p := newPlay(t, func(c *Config) {
					withSlowWrites(pending)(c)
					c.DecodeDisks, c.Raft.DisableParallelAppend = decode, !parallel
				})
				leading, following := countUnwritten(p)
				p.runCleanly()
				if held := *leading > 100; held != (pending == 1) && pending < 2 {
					t.Errorf("%d writes at a time, parallel %v: kept back at %d steps by leaders, at %d by followers", pending, parallel, *leading, *following)
				}
			}
		}
	}
}

// Nor are they if the leader dies, is deposed, or hands over, at any instant.
func TestWithheldAppendsAreLostWell(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	withheld := 0
	property := func(rt *rapid.T) {
		at := time.Duration(rapid.Int64Range(int64(150*ms), int64(600*ms)).Draw(rt, "at"))
		fault := rapid.SampledFrom([]string{
			"crash-at n1 #0 = at %v for 100ms", "power-at n1 #0 = at %v for 100ms", "isolate n1 #0 = at %v for 200ms both", "pause n1 #0 = at %v for 200ms",
			"transfer #0 = at %v to n2", "stall n1 #0 = at %v for 200ms", "members #0 = at %v to n2,n3", "members #0 = at %v to n1,n2,n3,n4 joint",
			"blackout #0 = at %v for 50ms side n1,n2,n3", "wipe n2 #0 = at %v for 50ms",
		}).Draw(rt, "fault")
		p := newPlay(rt, func(c *Config) {
			withSlowWrites(rapid.IntRange(1, 2).Draw(rt, "pending"))(c)
			c.Spares, c.Window = 1, 700*ms
			c.Raft.DisablePipeline = rapid.Bool().Draw(rt, "pipeline")
			if rapid.Bool().Draw(rt, "async") {
				c.Server.AsyncApply, c.ApplyDelay = true, 10*ms
			}
		}, fmt.Sprintf(fault, at))
		leading, _ := countUnwritten(p)
		p.runCleanly()
		withheld += *leading
	}
	fixedseed.Check(t, 20, property)
	if withheld < 1000 {
		t.Fatalf("something was kept back at %d steps", withheld)
	}
	fixedseed.Explore(t, 5, property)
}

// With asynchronous application, committed entries are applied exactly the configured delay after
// they were handed out, one event at a time. The answers come later by the same time.
func TestAsyncApply(t *testing.T) {
	const delay = 30 * ms
	run := func(async bool, faults ...string) *play {
		return newPlay(t, func(c *Config) { c.Server.AsyncApply, c.ApplyDelay = async, delay }, faults...).runCleanly()
	}
	at, later := run(false), run(true)
	if n := kinds(at.steps)[evApply]; n != 0 {
		t.Errorf("%d applications on their own", n)
	}
	if n := kinds(later.steps)[evApply]; n < 50 {
		t.Errorf("%d applications on their own", n)
	}
	// A client sends its next operation 20 ms after each answer, so its operations take longer by
	// the same time.
	if a, b := at.outcome.Counts.Operations.Completed, later.outcome.Counts.Operations.Completed; b >= a*3/4 || b < a/4 {
		t.Errorf("%d operations completed at once, %d with a delay of %v", a, b, delay)
	}
	lag := 0
	p := newPlay(t, func(c *Config) { c.Server.AsyncApply, c.ApplyDelay = true, delay }, "crash-at n2 #0 = at 605ms for 5ms", "power-at n3 #0 = at 907ms for 5ms")
	p.before = func(sim.Event) {
		for _, n := range p.nodes[:3] {
			if n.running() && n.server.Status().Commit > n.appliedIndex() {
				lag++
			}
		}
	}
	// Work of a process that died is dropped, so nothing is applied twice, or too early by the next
	// process.
	p.runCleanly()
	if lag == 0 {
		t.Error("nobody is ever behind its commitments")
	}
}
