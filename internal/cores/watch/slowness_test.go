package watch

import (
	"slices"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// ledRun is a run whose leader is server 1, or missing.
type ledRun struct {
	clock
	leader sim.ProcID
}

func (r *ledRun) Leader() sim.ProcID                      { return r.leader }
func (r *ledRun) Members() (voters, learners faults.Side) { return 0, 0 }

// writer is a client that may have written after the faults.
type writer struct {
	waitingClient
	wrote bool
}

func (c *writer) Wrote() bool { return c.wrote }

// After the faults, each client writes something. Options may excuse the cluster from that, and
// from having a leader.
func TestProgressOfSlowClusters(t *testing.T) {
	const timeout = time.Second
	now := sim.Time(10 * timeout)
	for _, tc := range []struct {
		name   string
		slow   Slowness
		leader sim.ProcID
		wrote  bool     // the second client
		busy   sim.Time // when a server last refused the first client
		shed   sim.Time // when a server last dropped a request
		piece  sim.Time // when a server last got a part of a snapshot
		want   []string
		exempt []checker.Exemption
	}{
		{name: "nothing is slow", want: []string{"LIVE/no-leader", "LIVE/no-progress"}},
		{name: "slow answers", slow: Slowness{Answers: true}, want: []string{"LIVE/no-leader"}, exempt: []checker.Exemption{checker.ExemptSlowAnswers}},
		{name: "slow answers, but only during the faults", slow: Slowness{Faults: true}, leader: 1, want: []string{"LIVE/no-progress"}},
		{name: "slow heartbeats", slow: Slowness{Answers: true, Leaders: true}, exempt: []checker.Exemption{checker.ExemptSlowLeader, checker.ExemptSlowAnswers}},
		{name: "slow snapshots", slow: Slowness{Snapshots: true}, leader: 1, piece: now, exempt: []checker.Exemption{checker.ExemptSlowSnapshots}},
		{name: "slow snapshots, and none is sent", slow: Slowness{Snapshots: true}, leader: 1, want: []string{"LIVE/no-progress"}},
		{name: "few places", slow: Slowness{Turns: true}, leader: 1, wrote: true, busy: now, exempt: []checker.Exemption{checker.ExemptFewPlaces}},
		{name: "overload", leader: 1, wrote: true, shed: now, exempt: []checker.Exemption{checker.ExemptOverload}},
		{name: "overload long ago", leader: 1, wrote: true, shed: now.Add(-6 * timeout), want: []string{"LIVE/no-progress"}},
		{name: "overload, and no client is served", leader: 1, shed: now, want: []string{"LIVE/no-progress"}},
		{name: "refused without need", leader: 1, wrote: true, busy: now, want: []string{"LIVE/no-progress"}},
		{name: "not refused", slow: Slowness{Turns: true}, leader: 1, wrote: true, busy: now.Add(-5 * timeout), want: []string{"LIVE/no-progress"}},
		{name: "all are refused", slow: Slowness{Turns: true}, leader: 1, busy: now, want: []string{"LIVE/no-progress"}},
	} {
		w, _, _ := newWaitingRun()
		w.run = &ledRun{clock{now: now}, tc.leader}
		w.config.Slowness, w.config.Raft = tc.slow, raft.Config{ElectionTimeout: timeout}
		w.config.Liveness, w.shedAt, w.exemptions, w.servers[0].host = 20*timeout, tc.shed, 0, voterHost{}
		w.config.Window, w.end.pieceAt = timeout, tc.piece
		refused := &writer{}
		refused.waits.Busy = tc.busy
		w.clients = []Client{refused, &writer{wrote: tc.wrote}}
		w.judgeProgress()
		if found := signatures(w); !slices.Equal(found, tc.want) {
			t.Errorf("%s: found %v, want %v", tc.name, found, tc.want)
		}
		if used := slices.Collect(w.Exemptions().All()); !slices.Equal(used, tc.exempt) {
			t.Errorf("%s: exemptions %v, want %v", tc.name, used, tc.exempt)
		}
	}
}

// voterHost is server 1, which votes.
type voterHost struct{ runningHost }

func (voterHost) Configuration() raft.ConfState { return raft.ConfState{Voters: []uint64{1}} }

// Only a server with few places for reads may keep a read waiting, and only until lost reads have given
// up their places.
func TestLostReadsExcuseAWait(t *testing.T) {
	const timeout = time.Second
	for _, tc := range []struct {
		places, waited  int
		overdue, exempt bool
	}{{1, 2, false, false}, {1, 3, false, true}, {1, 67, true, false}, {manyReads, 3, true, false}, {0, 3, true, false}} {
		w, _, _ := newWaitingRun()
		w.run, w.exemptions = &ledRun{clock: clock{now: sim.Time(time.Duration(tc.waited) * timeout)}}, 0
		w.config.Raft.ElectionTimeout, w.config.Server.MaxReads = timeout, tc.places
		if overdue := w.readIsOverdue(0, 2*timeout, true); overdue != tc.overdue || w.exemptions.Has(checker.ExemptLostReads) != tc.exempt {
			t.Errorf("%+v: overdue %v, exemptions %v", tc, overdue, slices.Collect(w.exemptions.All()))
		}
	}
}

// idleHost is a server that has applied the log up to entry 4.
type idleHost struct{ runningHost }

func (idleHost) Up() bool                  { return true }
func (idleHost) Applied() (uint64, uint64) { return 4, 0 }

// A server that applies nothing may still catch up, if writes or snapshots take long.
func TestSlowServersCatchUp(t *testing.T) {
	for _, tc := range []struct {
		slow   Slowness
		pieces uint64 // got in the last election timeout
		writes int
		want   bool
	}{
		{Slowness{}, 1, 1, false}, {Slowness{Leaders: true}, 0, 0, true},
		{Slowness{Writes: true}, 1, 1, true}, {Slowness{Writes: true}, 1, 0, false},
		{Slowness{Applies: true}, 1, 1, true}, {Slowness{}, 0, 0, false},
		{Slowness{Snapshots: true}, 1, 1, true}, {Slowness{Snapshots: true}, 0, 1, false},
	} {
		w, _, _ := newWaitingRun()
		w.config.Slowness = tc.slow
		n := w.servers[0]
		n.pieces, n.writes, n.reported.commit = 7+tc.pieces, make([]write, tc.writes), 5
		n.host = idleHost{}
		if got := n.catchesUp(7); got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}
