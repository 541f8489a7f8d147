package servertest

import (
	"strings"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
)

// stickyCore ignores requests for votes until it has heard no leader for an election timeout, also after its start.
type stickyCore struct {
	*raft.Raft
	timer      server.Timer
	votesBlind bool // it does not compare the logs
}

func (c *stickyCore) Step(now int64, m *raft.Message) error {
	if m.Type == raft.MsgVote || m.Type == raft.MsgPreVote {
		if !c.timer.Silent(now) {
			return nil
		}
		if c.votesBlind {
			m.Index += 100
		}
	}
	err := c.Raft.Step(now, m)
	c.timer.Observe(now, m, new(c.Status()))
	return err
}

func newSticky(votesBlind bool) server.NewCore {
	return func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		r, err := raft.New(cfg, now, initial)
		return &stickyCore{r, server.NewTimer(cfg, now, initial.HardState), votesBlind}, err
	}
}

// A voter may wait for the silence of its leader, and that hides no wrong vote.
func TestStickyVoter(t *testing.T) {
	can := server.AllAbilities()
	can.Transfer = false
	CheckCore(t, newSticky(false), can)
	if found := Mistakes(newSticky(true), can); len(found) != 1 || !strings.Contains(found[0], "is elected although it lacks committed entries") {
		t.Errorf("found %q", found)
	}
}

// A core that declares reads on the leader alone must refuse them on its followers.
func TestLeaderReads(t *testing.T) {
	can := server.AllAbilities()
	can.ReadIndex, can.LeaderReads = false, true
	CheckCore(t, func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		r, err := raft.New(cfg, now, initial)
		return &wrongCore{Raft: r, refuses: true}, err
	}, can)
	if found := Mistakes(server.NewRaft, can); len(found) != 1 || !strings.Contains(found[0], "a follower must return ErrNotLeader") {
		t.Errorf("found %q", found)
	}
}
