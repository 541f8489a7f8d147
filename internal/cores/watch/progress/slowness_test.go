package progress

import (
	"slices"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
	"raftsim/sim"
)

// ledRun is a run whose leader is server 1, or missing.
type ledRun struct {
	factstest.Clock
	leader sim.ProcID
}

func (r *ledRun) Leader() sim.ProcID                      { return r.leader }
func (r *ledRun) Members() (voters, learners faults.Side) { return 0, 0 }
func (r *ledRun) Voters() faults.Side                     { return 0 }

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
		slow   facts.Slowness
		leader sim.ProcID
		wrote  bool     // the second client
		busy   sim.Time // when a server last refused the first client
		shed   sim.Time // when a server last dropped a request
		piece  sim.Time // when a server last got a part of a snapshot
		want   []string
		exempt []checker.Exemption
	}{
		{name: "nothing is slow", want: []string{"LIVE/no-leader", "LIVE/no-progress"}},
		{name: "slow answers", slow: facts.Slowness{Answers: true}, want: []string{"LIVE/no-leader"}, exempt: []checker.Exemption{checker.ExemptSlowAnswers}},
		{name: "slow answers, but only during the faults", slow: facts.Slowness{Faults: true}, leader: 1, want: []string{"LIVE/no-progress"}},
		{name: "slow heartbeats", slow: facts.Slowness{Answers: true, Leaders: true}, exempt: []checker.Exemption{checker.ExemptSlowLeader, checker.ExemptSlowAnswers}},
		{name: "slow snapshots", slow: facts.Slowness{Snapshots: true}, leader: 1, piece: now, exempt: []checker.Exemption{checker.ExemptSlowSnapshots}},
		{name: "slow snapshots, and none is sent", slow: facts.Slowness{Snapshots: true}, leader: 1, want: []string{"LIVE/no-progress"}},
		{name: "few places", slow: facts.Slowness{Turns: true}, leader: 1, wrote: true, busy: now, exempt: []checker.Exemption{checker.ExemptFewPlaces}},
		{name: "overload", leader: 1, wrote: true, shed: now, exempt: []checker.Exemption{checker.ExemptOverload}},
		{name: "overload long ago", leader: 1, wrote: true, shed: now.Add(-6 * timeout), want: []string{"LIVE/no-progress"}},
		{name: "overload, and no client is served", leader: 1, shed: now, want: []string{"LIVE/no-progress"}},
		{name: "refused without need", leader: 1, wrote: true, busy: now, want: []string{"LIVE/no-progress"}},
		{name: "not refused", slow: facts.Slowness{Turns: true}, leader: 1, wrote: true, busy: now.Add(-5 * timeout), want: []string{"LIVE/no-progress"}},
		{name: "all are refused", slow: facts.Slowness{Turns: true}, leader: 1, busy: now, want: []string{"LIVE/no-progress"}},
	} {
		j, _, _ := newWaitingRun()
		j.Run = &ledRun{factstest.Clock{Time: now}, tc.leader}
		j.Config.Slowness, j.Config.Raft = tc.slow, raft.Config{ElectionTimeout: timeout}
		j.Config.Liveness, j.shedAt = 20*timeout, tc.shed
		for _, n := range j.servers {
			n.Host = voterHost{}
		}
		j.Config.Window, j.end.pieceAt = timeout, tc.piece
		refused := &writer{}
		refused.waits.Busy = tc.busy
		j.Clients = []facts.Client{refused, &writer{wrote: tc.wrote}}
		j.judgeProgress()
		if found := factstest.Signatures(j.Cluster); !slices.Equal(found, tc.want) {
			t.Errorf("%s: found %v, want %v", tc.name, found, tc.want)
		}
		if used := slices.Collect(j.Exemptions().All()); !slices.Equal(used, tc.exempt) {
			t.Errorf("%s: exemptions %v, want %v", tc.name, used, tc.exempt)
		}
	}
}

// voterHost is a server whose configuration has server 1 as the only voter.
type voterHost struct{ factstest.RunningHost }

func (voterHost) Configuration() raft.ConfState { return raft.ConfState{Voters: []uint64{1}} }

// Only a server with few places for reads may keep a read waiting, and only until lost reads have given
// up their places.
func TestLostReadsExcuseAWait(t *testing.T) {
	const timeout = time.Second
	for _, tc := range []struct {
		places, waited  int
		overdue, exempt bool
	}{{1, 2, false, false}, {1, 3, false, true}, {1, 67, true, false}, {manyReads, 3, true, false}, {0, 3, true, false}} {
		j, _, _ := newWaitingRun()
		j.Run = &ledRun{Clock: factstest.Clock{Time: sim.Time(time.Duration(tc.waited) * timeout)}}
		j.Config.Raft.ElectionTimeout, j.Config.Server.MaxReads = timeout, tc.places
		if overdue := j.readIsOverdue(0, 2*timeout, true); overdue != tc.overdue || j.Exemptions().Has(checker.ExemptLostReads) != tc.exempt {
			t.Errorf("%+v: overdue %v, exemptions %v", tc, overdue, slices.Collect(j.Exemptions().All()))
		}
	}
}

// idleHost is a server that has applied the log up to entry 4.
type idleHost struct{ factstest.RunningHost }

func (idleHost) Up() bool                  { return true }
func (idleHost) Applied() (uint64, uint64) { return 4, 0 }

// A server that applies nothing may still catch up, if writes or snapshots take long.
func TestSlowServersCatchUp(t *testing.T) {
	for _, tc := range []struct {
		slow   facts.Slowness
		pieces uint64 // got in the last election timeout
		writes int
		want   bool
	}{
		{facts.Slowness{}, 1, 1, false}, {facts.Slowness{Leaders: true}, 0, 0, true},
		{facts.Slowness{Writes: true}, 1, 1, true}, {facts.Slowness{Writes: true}, 1, 0, false},
		{facts.Slowness{Applies: true}, 1, 1, true}, {facts.Slowness{}, 0, 0, false},
		{facts.Slowness{Snapshots: true}, 1, 1, true}, {facts.Slowness{Snapshots: true}, 0, 1, false},
	} {
		j, _, _ := newWaitingRun()
		j.Config.Slowness = tc.slow
		n := j.servers[0]
		n.Pieces, n.Writes, n.Reported.Commit = 7+tc.pieces, make([]facts.Write, tc.writes), 5
		n.Host = idleHost{}
		if got := n.catchesUp(7); got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}
