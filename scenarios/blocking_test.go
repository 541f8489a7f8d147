package scenarios

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/server/servertest"
)

// synchronous is a program around this project's core that waits for each write before it does
// anything else. With careless it does not write its votes.
type synchronous struct {
	server.Basic
	server.Blocking
	raft     *raft.Raft
	careless bool
}

func newSynchronous(careless bool) server.NewCore {
	return func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		basic, err := server.NewBasic(&initial)
		if err != nil {
			return nil, err
		}
		r, err := raft.New(cfg, now, initial)
		if err != nil {
			return nil, err
		}
		return &synchronous{Basic: basic, Blocking: server.NewBlocking(&initial, r.Status), raft: r, careless: careless}, nil
	}
}

func (s *synchronous) Step(now int64, m *raft.Message) error {
	defer s.work(now)
	return s.raft.Step(now, m)
}

func (s *synchronous) Tick(now int64) {
	s.raft.Tick(now)
	s.work(now)
}

func (s *synchronous) Deadline() int64 { return s.raft.Deadline() }

func (s *synchronous) Campaign(now int64) {
	s.raft.Campaign(now)
	s.work(now)
}

func (s *synchronous) Propose(now int64, data []byte) (index, term uint64, err error) {
	defer s.work(now)
	return s.raft.Propose(now, data)
}

// work is the loop of the program: it writes, sends and applies.
func (s *synchronous) work(now int64) {
	for s.raft.HasReady() {
		rd := s.raft.Ready()
		if rd.HardStateChanged {
			vote := rd.HardState.Vote
			if s.careless {
				vote = raft.None
			}
			s.Save(rd.HardState.Term, vote)
		}
		s.Write(slices.Clone(rd.Entries))
		for _, m := range slices.Concat(rd.Messages, rd.Dependent) {
			m.Entries = slices.Clone(m.Entries)
			s.Send(m)
		}
		if n := len(rd.Committed); n > 0 {
			s.raft.Applied(now, rd.Committed[n-1].Index)
		}
		if rd.Ticket > 0 {
			s.raft.Advance(now, rd.Ticket)
		}
	}
}

// A core that believes each write to be durable at once passes the check and the scenarios, also
// with a single server. The judges only note that a leader is silent while its disk
// hangs.
func TestBlocking(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	servertest.CheckCore(t, newSynchronous(false), server.Abilities{})
	if found := servertest.Mistakes(newSynchronous(true), server.Abilities{}); len(found) != 1 || !strings.Contains(found[0], "no HardState had this vote") {
		t.Errorf("votes that are not written: %q", found)
	}
	cat, err := NewCatalogue(With(newSynchronous(false), server.Abilities{})...)
	if err != nil {
		t.Fatal(err)
	}
	r := NewRunner(cat)
	for _, name := range []string{"calm", "partitions", "crashes"} {
		for seed := uint64(1); seed <= few(10, 3); seed++ {
			c, err := cat.Case(name, seed)
			if err != nil {
				t.Fatal(err)
			}
			if seed == 1 {
				c.Options.Cluster.Nodes = 1
			}
			res, err := r.Run(c, RunOptions{})
			if err != nil {
				t.Fatalf("%s seed %d: %v", name, seed, err)
			}
			for _, v := range res.Violations {
				if v.Signature() != "LIVE/silent-leader" {
					t.Errorf("%s seed %d: %s %s", name, seed, v.Signature(), v.Detail)
				}
			}
		}
	}
}
