package shrink

import (
	"context"
	"testing"
	"time"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// overtaken is a core that counts by how many rounds heartbeats arrive too late. It stops when the
// sum is the limit, or when one is late by as many rounds as there are voters.
type overtaken struct {
	*raft.Raft
	newest, sum, limit uint64 // of rounds
}

func (c *overtaken) Step(now int64, m *raft.Message) error {
	if m.Type == raft.MsgHeartbeat {
		late := max(c.newest, m.Round) - m.Round
		c.newest = max(c.newest, m.Round)
		if c.sum += late; c.limit > 0 && c.sum >= c.limit || c.limit == 0 && late == uint64(len(c.ConfState(c.Status().Commit).Voters)) {
			panic("overtaken")
		}
	}
	return c.Raft.Step(now, m)
}

// overtakenIn begins a search for a case with this core.
func overtakenIn(t *testing.T, servers int, limit uint64, lines ...string) *search {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "calm", Make: scenarios.MakeMixed, NewCore: func(c raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		core, err := raft.New(c, now, initial)
		return &overtaken{Raft: core, limit: limit}, err
	}})
	if err != nil {
		t.Fatal(err)
	}
	c := &scenarios.Case{Scenario: "calm", Options: scenarios.Defaults()}
	o := &c.Options
	o.Cluster.Nodes, o.Cluster.InitialLeader, o.Run.Window = servers, 1, 3*time.Second
	o.Cluster.ElectionTimeout, o.Cluster.KeepAlive, o.Cluster.HeartbeatInterval = time.Second, time.Second, 50*time.Millisecond
	s, err := newSearch(context.Background(), &Config{Catalogue: cat, Case: c, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range lines {
		d, err := s.vocabulary.ParseLine(line)
		if err != nil {
			t.Fatal(err)
		}
		c.Overrides = append(c.Overrides, d)
	}
	if err := s.begin(); err != nil {
		t.Fatal(err)
	}
	return s
}

// One long delay takes the place of two short ones.
func TestLongerDelay(t *testing.T) {
	s := overtakenIn(t, 3, 4, "late n1>n2 heartbeat t1 #3 = 180ms", "late n1>n2 heartbeat t1 #12 = 120ms")
	s.longerDelay()
	if after := s.size(s.best); after.Faults != 1 || !s.shows(0, s.best) {
		t.Errorf("%+v", after)
	}
}

// A server can go if the fault then strikes with another length.
func TestFewerServersAtAnotherTime(t *testing.T) {
	s := overtakenIn(t, 4, 0, "late n1>n2 heartbeat t1 #3 = 180ms")
	if s.fewerServers() {
		t.Fatal("a server can go with the same length")
	}
	if !s.fewerServersAtAnotherTime() || s.size(s.best).Servers != 3 || !s.shows(0, s.best) {
		t.Errorf("%+v", s.size(s.best))
	}
}
