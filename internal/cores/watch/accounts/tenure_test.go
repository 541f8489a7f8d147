package accounts

import (
	"slices"
	"testing"
	"time"

	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
)

// timedHost is a leader whose clock shows the time of the run.
type timedHost struct {
	factstest.LeadingHost
	run *factstest.CalmRun
}

func (h *timedHost) LocalTime() int64 { return int64(h.run.Time) }

// secondAnswers is a leader that has heard at most from server 2.
type secondAnswers struct {
	Others
	second facts.Follower
}

func (a *secondAnswers) Follower(id uint64) *facts.Follower {
	if id == 2 {
		return &a.second
	}
	return new(facts.Follower)
}

// A leader must step down if no majority answers, or if entries wait and no append is answered.
func TestTenure(t *testing.T) {
	for name, tc := range map[string]struct {
		heartbeats, appends bool // a follower answers them
		last                uint64
		want                []string
	}{
		"all is answered":            {true, true, 6, nil},
		"no entry waits":             {true, false, 5, nil},
		"only heartbeats get across": {true, false, 6, []string{"LIVE/leads-without-answers"}},
		"nothing is answered":        {false, false, 5, []string{"LIVE/leads-without-quorum"}},
	} {
		c, run := factstest.NewCluster()
		n, answers := new(Server), new(secondAnswers)
		n.Reset(c.Nodes[0], answers, nil)
		n.Status = raft.Status{Role: raft.StateLeader, Term: 1, Commit: 5}
		n.Host, n.Status.LastIndex = &timedHost{factstest.LeadingHost{Conf: raft.ConfState{Voters: []uint64{1, 2, 3}}}, run}, tc.last
		n.accounts.ownCore = true
		n.tenureGoesOn(&n.Status)
		for range 2 * (raft.StalledTimeouts + 3) {
			run.Time = run.Time.Add(time.Second / 2)
			n.judgeTenure()
			if n.accounts.tenure.moved = tc.appends; tc.heartbeats {
				answers.second.Answered = facts.SentRound{Round: 1, Local: int64(run.Time)}
			}
		}
		if got := slices.Compact(factstest.Signatures(c)); !slices.Equal(got, tc.want) {
			t.Errorf("%s: found %v, want %v", name, got, tc.want)
		}
	}
}
