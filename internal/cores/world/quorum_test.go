package world

import (
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// unanswered runs a play of 6 seconds with five servers, and returns the first report that a client
// got no answer from a working quorum.
func unanswered(t *testing.T, change func(*Config), lines ...string) (found *checker.Violation) {
	t.Helper()
	p := newPlay(t, func(c *Config) {
		c.Servers, c.Window = 5, 6*time.Second
		if change != nil {
			change(c)
		}
	}, lines...).run()
	for _, v := range p.outcome.Violations {
		if v.Signature() == "LIVE/quorum-without-answer" {
			return &v
		}
	}
	return nil
}

// withCore makes the cores with another configuration than the one that the judges know.
func withCore(change func(*raft.Config)) func(*Config) {
	return func(c *Config) {
		c.NewCore = func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			change(&cfg)
			return raft.New(cfg, now, initial)
		}
	}
}

// The links to the leader are cut, and the links from it are not. Its followers go on hearing it. A
// leader that does not ask whether it has a quorum leads for ever, and nobody answers clients,
// although four servers and all clients reach each other. The rule reports that during the faults.
func TestLeaderWithoutQuorumIsReported(t *testing.T) {
	const isolated = "isolate n1 #0 = at 1s for 4900ms inbound"
	found := unanswered(t, withCore(func(c *raft.Config) { c.DisableCheckQuorum = true }), isolated)
	if found == nil {
		t.Fatal("a leader without a quorum is not reported")
	}
	t.Log(found.Detail)
	earliest, latest := time.Second+16*playTimeout, time.Second+19*playTimeout
	if at := time.Duration(found.At); at < earliest || at > latest {
		t.Errorf("reported at %v, want between %v and %v", at, earliest, latest)
	}
	if found := unanswered(t, nil, isolated); found != nil {
		t.Errorf("with check-quorum: %v", found)
	}
	few := unanswered(t, func(c *Config) {
		withCore(func(c *raft.Config) { c.DisableCheckQuorum = true })(c)
		c.Watch = facts.SelectionFor("LIVE/quorum-without-answer")
	}, isolated)
	if few == nil || few.At != found.At || few.Step != found.Step {
		t.Errorf("with few watchers: %v, with all: %v", few, found)
	}
}

// While all appends are lost, no leader can work. A leader that goes on leading is then no better
// and no worse than another, also if the other servers have lost nothing.
func TestLossOfAllAppendsLeavesNoWorkingQuorum(t *testing.T) {
	endless := withCore(func(c *raft.Config) { c.DisableCheckQuorum = true })
	for _, noisy := range []bool{true, false} {
		found := unanswered(t, func(c *Config) {
			endless(c)
			c.Noisy, c.Seed = noisy, 1
			c.Noise.Lost, c.Noise.LostKinds = sim.Ratio{Num: 1, Den: 1}, 1<<(msgRaft+uint8(raft.MsgApp))
		}, "isolate n1 #0 = at 1s for 4900ms inbound")
		if (found == nil) != noisy {
			t.Errorf("all appends are lost: %v, reported: %v", noisy, found)
		}
	}
}

// n5 hears no other server, but the others hear it. Without pre-vote and leader stickiness, it
// campaigns again and again, and each time the others leave their leader.
func TestDisturbedQuorumIsReported(t *testing.T) {
	const deaf = "isolate n5 #0 = at 1s for 4900ms inbound"
	disturb := func(c *raft.Config) {
		c.DisablePreVote, c.DisableCheckQuorum = true, true
		if c.ID == 5 {
			c.ElectionTimeout, c.HeartbeatInterval = 5*time.Millisecond, time.Millisecond
		}
	}
	if found := unanswered(t, withCore(disturb), deaf); found == nil {
		t.Error("a quorum that elects one leader after the other is not reported")
	}
	if found := unanswered(t, nil, deaf); found != nil {
		t.Errorf("with pre-vote and check-quorum: %v", found)
	}
}

// A case in which no quorum works, or in which clients do not reach it, breaks no promise.
func TestWithoutWorkingQuorumNothingIsReported(t *testing.T) {
	for name, lines := range map[string][]string{
		"three disks hang": {"stall n1 #0 = at 1s for 4900ms", "stall n2 #0 = at 1s for 4900ms", "stall n3 #0 = at 1s for 4900ms"},
		"three are down":   {"crash-at n1 #0 = at 1s for 4900ms", "crash-at n2 #0 = at 1s for 4900ms", "crash-at n3 #0 = at 1s for 4900ms"},
		"three are paused": {"pause n1 #0 = at 1s for 4900ms", "pause n2 #0 = at 1s for 4900ms", "pause n3 #0 = at 1s for 4900ms"},
		"clients reach two": {
			"isolate n1 #0 = at 1s for 4900ms both-clients", "isolate n2 #0 = at 1s for 4900ms both-clients", "isolate n3 #0 = at 1s for 4900ms both-clients",
		},
		"links form a star": {
			"cut n2>n3 #0 = at 1s for 4900ms both-ways", "cut n2>n4 #0 = at 1s for 4900ms both-ways", "cut n2>n5 #0 = at 1s for 4900ms both-ways",
			"cut n3>n4 #0 = at 1s for 4900ms both-ways", "cut n3>n5 #0 = at 1s for 4900ms both-ways", "cut n4>n5 #0 = at 1s for 4900ms both-ways",
		},
	} {
		if found := unanswered(t, nil, lines...); found != nil {
			t.Errorf("%s: %v", name, found)
		}
	}
}

// If all servers panic, the checkers report the panics, and not that a client got no answer.
func TestPanickingServersAreNoQuorum(t *testing.T) {
	found := unanswered(t, func(c *Config) {
		c.NewCore = func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			core, err := raft.New(cfg, now, initial)
			return panickingCore{core, "Step"}, err
		}
	})
	if found != nil {
		t.Error(found)
	}
}
