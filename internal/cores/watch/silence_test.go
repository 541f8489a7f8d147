package watch

import (
	"slices"
	"testing"
	"time"

	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
)

// leader is a server in a configuration. The judge needs only its clock and its configuration.
type leader struct {
	facts.Host
	clock time.Duration
	conf  raft.ConfState
}

func (l *leader) LocalTime() int64              { return int64(l.clock) }
func (l *leader) Configuration() raft.ConfState { return l.conf }

// A candidate sends nothing as a leader before it wins, however long that takes. A leader may be
// silent for one election timeout.
func TestSilenceIsMeasuredFromTheElection(t *testing.T) {
	const timeout = 150 * time.Millisecond
	w, _ := newCalmRun()
	w.Config.Raft.ElectionTimeout = timeout
	host := &leader{conf: raft.ConfState{Voters: []uint64{1, 2}}}
	n := w.servers[0]
	n.Host = host
	for _, step := range []struct {
		role  raft.Role
		after time.Duration
		want  []string
	}{
		{raft.StateCandidate, 0, nil}, {raft.StateLeader, 2 * timeout, nil}, {raft.StateLeader, timeout, nil},
		{raft.StateLeader, 1, []string{"LIVE/silent-leader"}}, {raft.StateLeader, timeout, nil},
	} {
		host.clock += step.after
		w.Config.Findings.Reset()
		n.judgeSilence(&raft.Status{Role: step.role, Term: 99})
		var got []string
		for _, v := range w.Config.Findings.All() {
			got = append(got, v.Signature())
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("%v after %v: found %v, want %v", step.role, step.after, got, step.want)
		}
	}
}

// A leader without other members has no follower to send anything to, also in a joint configuration.
func TestOnlyMemberMayBeSilent(t *testing.T) {
	const timeout = 150 * time.Millisecond
	alone, other := []uint64{1}, []uint64{2}
	for _, tc := range []struct {
		conf raft.ConfState
		want int
	}{
		{raft.ConfState{Voters: alone}, 0}, {raft.ConfState{Voters: alone, Outgoing: alone}, 0},
		{raft.ConfState{Voters: alone, Outgoing: other}, 1}, {raft.ConfState{Voters: alone, Learners: other}, 1},
	} {
		w, _ := newCalmRun()
		w.Config.Raft.ElectionTimeout = timeout
		host := &leader{conf: tc.conf}
		n := w.servers[0]
		n.Host = host
		for range 2 {
			n.judgeSilence(&raft.Status{Role: raft.StateLeader, Term: 1})
			host.clock += 2 * timeout
		}
		if got := len(w.Config.Findings.All()); got != tc.want {
			t.Errorf("%+v: %d violations, want %d", tc.conf, got, tc.want)
		}
	}
}

// A leader that was the only member owes a new one its first message within an election timeout.
func TestNewMemberMayWaitForItsFirstHeartbeat(t *testing.T) {
	const timeout = 150 * time.Millisecond
	w, _ := newCalmRun()
	w.Config.Raft.ElectionTimeout = timeout
	host := &leader{conf: raft.ConfState{Voters: []uint64{1}}}
	n := w.servers[0]
	n.Host = host
	n.configurationChanged(1)
	for _, step := range []struct {
		after time.Duration
		want  int
	}{{0, 0}, {timeout - 1, 0}, {timeout, 0}, {1, 1}} {
		host.clock += step.after
		n.judgeSilence(&raft.Status{Role: raft.StateLeader, Term: 1})
		if got := len(w.Config.Findings.All()); got != step.want {
			t.Errorf("%v: %d violations, want %d", host.clock, got, step.want)
		}
		if step.after == timeout-1 {
			host.conf.Voters = []uint64{1, 2}
			n.configurationChanged(2)
		}
	}
}
