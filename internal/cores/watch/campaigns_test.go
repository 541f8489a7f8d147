package watch

import (
	"testing"
	"time"

	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
	"raftsim/sim"
)

// memberHost is a server that works and knows its configuration.
type memberHost struct {
	factstest.RunningHost
	conf raft.ConfState
}

func (h memberHost) Configuration() raft.ConfState { return h.conf }

// A leader that reaches a majority must not step down. With heartbeats that are nearly an election
// timeout apart, it may: the majority can answer too late.
func TestStepDownNeedsAReason(t *testing.T) {
	for heartbeat, want := range map[time.Duration]int{300 * time.Millisecond: 1, 950 * time.Millisecond: 0} {
		w, run := newCalmRun()
		w.Config.Raft.HeartbeatInterval = heartbeat
		run.Time = sim.Time((facts.LeadingTimeouts + 1) * w.Config.Raft.ElectionTimeout)
		for _, n := range w.servers {
			n.Host = memberHost{conf: raft.ConfState{Voters: []uint64{1, 2, 3}}}
		}
		w.servers[0].judgeStepDown()
		if found := w.Config.Findings.All(); len(found) != want {
			t.Errorf("a heartbeat every %v: found %v, want %d", heartbeat, found, want)
		}
	}
}
