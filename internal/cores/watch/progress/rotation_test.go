package progress

import (
	"slices"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/sim"
)

// leaderlessRun is a run with three voters and no leader.
type leaderlessRun struct{ steadyRun }

func (leaderlessRun) Leader() sim.ProcID { return 0 }

func (*waitingClient) Wrote() bool { return false }

// Two clients get no answer, and n1 leads. Only a balancer that keeps them from a working leader excuses that.
func TestSharedRotationExcusesOnlyItsOwnWaits(t *testing.T) {
	const steady, quorum, after = "LIVE/leader-without-effect", "LIVE/quorum-without-answer", "LIVE/no-progress"
	first := client.Request{Kind: client.KindCommand, Seq: 2, Prev: 1, Ack: 2}
	later := client.Request{Kind: client.KindCommand, Seq: 3, Prev: 2, Ack: 2}
	read := client.Request{Kind: client.KindRead, Read: client.ReadLeader, Seq: 4}
	for name, tc := range map[string]struct {
		asked    []uint64 // with the first command, one in each second
		toLeader []client.Request
		prepare  func(j *Judge)
		want     []string
	}{
		"only followers are asked":            {asked: []uint64{2, 3}},
		"the leader gets only later requests": {asked: []uint64{2}, toLeader: []client.Request{later, read}},
		"the leader is asked, too":            {asked: []uint64{1, 2}, want: []string{steady, quorum, after}},
		"the balancer sends nothing":          {want: []string{steady, quorum, after}},
		"the follower knows where to forward": {asked: []uint64{2}, prepare: func(j *Judge) { j.servers[1].Status.Lead = 1 }, want: []string{steady, quorum, after}},
		"the leader does not work":            {asked: []uint64{2}, prepare: func(j *Judge) { j.servers[0].Health.Damaged = true }, want: []string{quorum, after}},
		"no server leads": {
			asked: []uint64{2}, prepare: func(j *Judge) { j.Run = leaderlessRun{j.Run.(steadyRun)} }, want: []string{quorum, after},
		},
	} {
		j, run, clients := newWaitingRun()
		j.Run, j.Config.AttemptTimeout, j.Config.Forwards, j.Config.Liveness = steadyRun{run}, time.Second, true, 20*time.Second
		for _, n := range j.servers {
			n.Host = &stillHost{factstest.LeadingHost{Conf: raft.ConfState{Voters: []uint64{1, 2, 3}}}}
			n.others = wholeLog{}
		}
		j.servers[0].Status = raft.Status{Role: raft.StateLeader, Term: 1}
		if tc.prepare != nil {
			tc.prepare(j)
		}
		for second := range 2 * answerTimeouts {
			for _, cl := range clients {
				send := func(to uint64, r client.Request) {
					r.Client = cl.id
					j.RequestRotated(to, &r)
				}
				if len(tc.asked) > 0 {
					send(tc.asked[second%len(tc.asked)], first)
				}
				for _, r := range tc.toLeader {
					send(1, r)
				}
			}
			pass(run, j, clients, 1)
		}
		j.judgeWrites()
		found := slices.Compact(factstest.Signatures(j.Cluster))
		if isExcused := j.Exemptions().Has(checker.ExemptSharedRotation); !slices.Equal(found, tc.want) || isExcused != (tc.want == nil) {
			t.Errorf("%s: found %v, want %v; uses the exemption: %v", name, found, tc.want, isExcused)
		}
	}
}

// wholeLog is a server that has lost no entry.
type wholeLog struct{ committedInFirstTerm }

func (wholeLog) Lost() raft.EntryID { return raft.EntryID{} }
