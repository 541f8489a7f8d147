package progress

import (
	"slices"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
	"raftsim/sim"
)

// steadyRun is a run with three voters in which server 1 leads.
type steadyRun struct{ *factstest.CalmRun }

func (steadyRun) Leader() sim.ProcID                      { return 1 }
func (steadyRun) Members() (voters, learners faults.Side) { return faults.SideOf(1, 2, 3), 0 }

// stillHost is a server that applies nothing.
type stillHost struct{ factstest.LeadingHost }

func (*stillHost) Up() bool                      { return true }
func (*stillHost) Applied() (index, hash uint64) { return 5, 0 }

// committedInFirstTerm is a leader that has committed an entry of term 1 at once.
type committedInFirstTerm struct{ Others }

func (committedInFirstTerm) OwnCommit() (term uint64, at sim.Time) { return 1, 0 }

// Under a steady leader, a standstill of a few election timeouts is a violation. Changes of servers that the
// leader does not need give it no more time than the client needs to ask them.
func TestStandstillUnderASteadyLeader(t *testing.T) {
	for name, tc := range map[string]struct {
		each func(j *Judge) // second
		want bool
	}{
		"nothing happens":         {func(*Judge) {}, true},
		"the leader only appends": {func(j *Judge) { j.servers[0].Reported.Last++ }, true},
		"a third server restarts and catches up again and again": {func(j *Judge) {
			j.servers[2].Health.Disturbed(j.Run.Now())
			j.servers[2].Reported.Last++
		}, true},
		"a follower catches up":    {func(j *Judge) { j.servers[1].Reported.Last++ }, false},
		"the leader transfers":     {func(j *Judge) { j.servers[0].TransferredAt = j.Run.Now() }, false},
		"the leader has no quorum": {func(j *Judge) { j.servers[1].Health.Damaged, j.servers[2].Health.Damaged = true, true }, false},
	} {
		j, run, clients := newWaitingRun()
		j.Run, j.Config.AttemptTimeout = steadyRun{run}, time.Second
		for _, n := range j.servers {
			n.Host = &stillHost{factstest.LeadingHost{Conf: raft.ConfState{Voters: []uint64{1, 2, 3}}}}
		}
		j.servers[0].Status = raft.Status{Role: raft.StateLeader, Term: 1}
		j.servers[0].others = committedInFirstTerm{}
		for second := range answerTimeouts / 2 {
			tc.each(j)
			if pass(run, j, clients, 1); second <= commandTimeouts && len(factstest.Signatures(j.Cluster)) > 0 {
				t.Errorf("%s: reported at %v", name, run.Time)
			}
		}
		if got := slices.Contains(factstest.Signatures(j.Cluster), "LIVE/leader-without-effect"); got != tc.want {
			t.Errorf("%s: found %v", name, factstest.Signatures(j.Cluster))
		}
	}
}

// Without pre-vote, a client may wait longer, and only a quorum that no server can disturb owes it an answer.
func TestWaitsWithoutPreVote(t *testing.T) {
	for _, disturbed := range []bool{false, true} {
		j, run, clients := newWaitingRun()
		j.Config.Raft.DisablePreVote = true
		j.waits.reset(j)
		j.servers[2].Host, j.servers[2].Health.Damaged = &stillHost{}, disturbed
		if pass(run, j, clients, answerTimeouts+splitTimeouts); len(factstest.Signatures(j.Cluster)) > 0 {
			t.Errorf("reported after %v", run.Time)
		}
		if pass(run, j, clients, 1); len(factstest.Signatures(j.Cluster)) > 0 == disturbed {
			t.Errorf("with a server that can disturb the quorum (%v): found %v", disturbed, factstest.Signatures(j.Cluster))
		}
	}
}

// waitingOperator is a run whose operator never gets the membership that it wants.
type waitingOperator struct{ *factstest.CalmRun }

func (waitingOperator) MembershipSettled() bool { return false }

// An operator who waits does not hide a standstill, as long as the voters are the same on all servers.
func TestWaitingOperatorHidesNothing(t *testing.T) {
	for voters, want := range map[int]int{3: 1, 2: 0} {
		j, run, clients := newWaitingRun()
		j.Run = waitingOperator{run}
		for _, n := range j.servers {
			n.Host = &factstest.LeadingHost{Conf: raft.ConfState{Voters: []uint64{1, 2, 3}[:voters]}}
		}
		if pass(run, j, clients, answerTimeouts+2); len(factstest.Signatures(j.Cluster)) != want {
			t.Errorf("%d voters in the newest configuration: found %v", voters, factstest.Signatures(j.Cluster))
		}
	}
}
