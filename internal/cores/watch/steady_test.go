package watch

import (
	"slices"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// steadyRun is a run with three voters in which server 1 leads.
type steadyRun struct{ *calmRun }

func (steadyRun) Leader() sim.ProcID                      { return 1 }
func (steadyRun) Members() (voters, learners faults.Side) { return faults.SideOf(1, 2, 3), 0 }

// stillHost is a server that applies nothing.
type stillHost struct{ leadingHost }

func (*stillHost) Up() bool                      { return true }
func (*stillHost) Applied() (index, hash uint64) { return 5, 0 }

// Under a steady leader, a standstill of a few election timeouts is a violation. Changes of servers that the
// leader does not need give it no more time than the client needs to ask them.
func TestStandstillUnderASteadyLeader(t *testing.T) {
	for name, tc := range map[string]struct {
		each func(w *Watcher) // second
		want bool
	}{
		"nothing happens":         {func(*Watcher) {}, true},
		"the leader only appends": {func(w *Watcher) { w.servers[0].reported.last++ }, true},
		"a third server restarts and catches up again and again": {func(w *Watcher) {
			w.servers[2].health.disturbed(w.run.Now())
			w.servers[2].reported.last++
		}, true},
		"a follower catches up":    {func(w *Watcher) { w.servers[1].reported.last++ }, false},
		"the leader transfers":     {func(w *Watcher) { w.servers[0].transferredAt = w.run.Now() }, false},
		"the leader has no quorum": {func(w *Watcher) { w.servers[1].health.damaged, w.servers[2].health.damaged = true, true }, false},
	} {
		w, run, clients := newWaitingRun()
		w.run, w.nextLook, w.config.AttemptTimeout = steadyRun{run}, sim.Never, time.Second
		for _, n := range w.servers {
			n.host = &stillHost{leadingHost{conf: raft.ConfState{Voters: []uint64{1, 2, 3}}}}
		}
		w.servers[0].status = raft.Status{Role: raft.StateLeader, Term: 1}
		w.servers[0].owes().committed = 0
		for second := range answerTimeouts / 2 {
			tc.each(w)
			if run.pass(w, clients, 1); second <= commandTimeouts && len(signatures(w)) > 0 {
				t.Errorf("%s: reported at %v", name, run.now)
			}
		}
		if got := slices.Contains(signatures(w), "LIVE/leader-without-effect"); got != tc.want {
			t.Errorf("%s: found %v", name, signatures(w))
		}
	}
}

// Without pre-vote, a client may wait longer, and only a quorum that no server can disturb owes it an answer.
func TestWaitsWithoutPreVote(t *testing.T) {
	for _, disturbed := range []bool{false, true} {
		w, run, clients := newWaitingRun()
		w.config.Raft.DisablePreVote = true
		w.progress.reset(w)
		w.servers[2].host, w.servers[2].health.damaged = &stillHost{}, disturbed
		if run.pass(w, clients, answerTimeouts+splitTimeouts); len(signatures(w)) > 0 {
			t.Errorf("reported after %v", run.now)
		}
		if run.pass(w, clients, 1); len(signatures(w)) > 0 == disturbed {
			t.Errorf("with a server that can disturb the quorum (%v): found %v", disturbed, signatures(w))
		}
	}
}

// waitingOperator is a run whose operator never gets the membership that it wants.
type waitingOperator struct{ *calmRun }

func (waitingOperator) MembershipSettled() bool { return false }

// An operator who waits does not hide a standstill, as long as the voters are the same on all servers.
func TestWaitingOperatorHidesNothing(t *testing.T) {
	for voters, want := range map[int]int{3: 1, 2: 0} {
		w, run, clients := newWaitingRun()
		w.run = waitingOperator{run}
		for _, n := range w.servers {
			n.host = &leadingHost{conf: raft.ConfState{Voters: []uint64{1, 2, 3}[:voters]}}
		}
		if run.pass(w, clients, answerTimeouts+2); len(signatures(w)) != want {
			t.Errorf("%d voters in the newest configuration: found %v", voters, signatures(w))
		}
	}
}
