package rules

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// cluster stands for the simulator. It has what the judges of all servers have said.
type cluster struct {
	said   map[[2]string]string
	broken []string
}

func (c *cluster) assert(ok bool, rule string, _ ...any) {
	if !ok && !slices.Contains(c.broken, rule) {
		c.broken = append(c.broken, rule)
	}
}

func (c *cluster) agree(rule, subject, value string) {
	first, said := c.said[[2]string{rule, subject}]
	if c.assert(!said || first == value, rule); !said {
		c.said[[2]string{rule, subject}] = value
	}
}

// server stands for the library. a, b and c are voters, and d is not.
type server struct {
	*Judge
	raft.ConfigurationFuture
	term, commit uint64
	members      raft.Configuration
	store        *raft.InmemStore
}

func (s *server) CurrentTerm() uint64                        { return s.term }
func (s *server) CommitIndex() uint64                        { return s.commit }
func (s *server) GetConfiguration() raft.ConfigurationFuture { return s }
func (s *server) Configuration() raft.Configuration          { return s.members }

func (s *server) LastIndex() uint64 {
	last, _ := s.store.LastIndex()
	return last
}

func members(voters ...raft.ServerID) (c raft.Configuration) {
	for _, id := range voters {
		c.Servers = append(c.Servers, raft.Server{ID: id})
	}
	c.Servers = append(c.Servers, raft.Server{ID: "d", Suffrage: raft.Nonvoter})
	return c
}

// start returns a server in term 2, whose log has the indexes 1 and 2 of term 1.
func (c *cluster) start(id raft.ServerID) *server {
	s := &server{Judge: newJudge(id, c.assert, c.agree), term: 2, members: members("a", "b", "c"), store: raft.NewInmemStore()}
	s.node, s.logs, s.address = s, s.store, raft.ServerAddress(id+":1")
	_ = s.store.StoreLogs([]*raft.Log{{Index: 1, Term: 1}, {Index: 2, Term: 1}})
	close(s.started)
	return s
}

func (s *server) write(e raft.Log) { _ = logStore{s.store, s.Judge}.StoreLogs([]*raft.Log{&e}) }

// lead begins term 2 with the vote of another server.
func (s *server) lead(voter raft.ServerID) *server {
	s.granted(2, voter)
	s.write(raft.Log{Index: 3, Term: 2})
	return s
}

func (s *server) replicate(to raft.ServerID, last uint64) {
	accepted := true
	s.sends(2, to, last, &accepted)
}

func (s *server) grant(candidate string, index, term uint64) {
	s.receives(&raft.RequestVoteRequest{RPCHeader: raft.RPCHeader{Addr: []byte(candidate)}, Term: 2, LastLogIndex: index, LastLogTerm: term})(&raft.RequestVoteResponse{Granted: true})
}

func (s *server) accept(before position, e raft.Log) {
	answered := s.receives(&raft.AppendEntriesRequest{Term: 2, PrevLogEntry: before.index, PrevLogTerm: before.term, Entries: []*raft.Log{&e}})
	_ = logStore{s.store, s.Judge}.StoreLogs([]*raft.Log{&e})
	answered(&raft.AppendEntriesResponse{Success: true})
}

func (s *server) installs(index, term uint64) {
	s.receives(&raft.InstallSnapshotRequest{Term: 2, LastLogIndex: index, LastLogTerm: term})(&raft.InstallSnapshotResponse{Success: true})
}

// either returns the value of the right run, or that of the wrong one.
func either[T any](wrong bool, good, bad T) T {
	if wrong {
		return bad
	}
	return good
}

// Each story has a right form, and a wrong one that breaks only its rule.
func TestEachRuleBites(t *testing.T) {
	grown := raft.Log{Index: 4, Term: 2, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(members("a", "b", "c", "e"))}
	for rule, story := range map[string]func(c *cluster, wrong bool){
		oneLeader: func(c *cluster, wrong bool) {
			c.start("a").lead("c")
			c.start(either[raft.ServerID](wrong, "a", "b")).lead("c")
		},
		elected: func(c *cluster, wrong bool) { c.start("a").lead(either[raft.ServerID](wrong, "b", "d")) },
		oneVote: func(c *cluster, wrong bool) {
			c.start("a").grant("b:1", 2, 1)
			c.start("a").grant(either(wrong, "b:1", "c:1"), 2, 1)
		},
		savedVote: func(c *cluster, wrong bool) {
			a := c.start("a")
			_ = a.store.Set([]byte(voteCandidate), []byte("b:1"))
			stable := newStableStore(a.store, a.Judge)
			if _ = stable.SetUint64([]byte(voteTerm), 2); !wrong {
				_ = stable.Set([]byte(voteCandidate), []byte("a:1"))
			}
			newStableStore(a.store, c.start("a").Judge)
		},
		risingTerm: func(c *cluster, wrong bool) {
			a := c.start("a")
			stable := newStableStore(a.store, a.Judge)
			_ = stable.SetUint64([]byte(currentTerm), 3)
			_ = stable.SetUint64([]byte(currentTerm), either[uint64](wrong, 3, 2))
		},
		upToDate: func(c *cluster, wrong bool) { c.start("a").grant("b:1", either[uint64](wrong, 2, 1), 1) },
		logsMatch: func(c *cluster, wrong bool) {
			c.start("a").lead("b")
			c.start("b").accept(position{2, 1}, raft.Log{Index: 3, Term: 2, Data: either(wrong, nil, []byte("other"))})
		},
		acceptsStored: func(c *cluster, wrong bool) {
			c.start("b").accept(position{2, either[uint64](wrong, 1, 2)}, raft.Log{Index: 3, Term: 2})
		},
		keepsCommitted: func(c *cluster, wrong bool) {
			a := c.start("a")
			a.commit = 2
			a.hasSnapshot(position{1, 1})
			_ = logStore{a.store, a.Judge}.DeleteRange(1, either[uint64](wrong, 1, 2))
		},
		majorityHas: func(c *cluster, wrong bool) {
			a := c.start("a").lead("b")
			a.write(grown)
			a.replicate("b", 4)
			a.replicate(either[raft.ServerID](wrong, "e", "d"), 4)
			a.committed(4)
		},
		latestMembers: func(c *cluster, wrong bool) {
			b := c.start("b")
			b.accept(position{2, 1}, raft.Log{Index: 3, Term: 2})
			if b.accept(position{3, 2}, grown); !wrong {
				b.members = raft.DecodeConfiguration(grown.Data)
			}
			b.installs(2, 1)
		},
		dropsConflict: func(c *cluster, wrong bool) { c.start("b").installs(1, either[uint64](wrong, 1, 2)) },
		sameEntry: func(c *cluster, wrong bool) {
			c.start("a").Applied(1, 2, []byte("x"), 0)
			c.start("b").Applied(1, 2, []byte(either(wrong, "x", "y")), 0)
		},
		noGap: func(c *cluster, wrong bool) {
			c.start("a").Applied(1, 2, nil, 0)
			c.start("b").Applied(either[uint64](wrong, 1, 0), 2, nil, 0)
		},
		sameState: func(c *cluster, wrong bool) {
			c.start("a").Applied(1, 2, nil, 0)
			c.start("b").Applied(1, 2, nil, either(wrong, 0, 1))
		},
		freshAnswers: func(c *cluster, wrong bool) {
			a, accepted := c.start("a").lead("b"), false
			a.sends(2, "b", 0, &accepted)
			_ = a.confirms(func() error {
				if accepted = true; !wrong {
					a.replicate("b", 0)
				}
				return nil
			})
		},
		votersConfirm: func(c *cluster, wrong bool) {
			a := c.start("a").lead("b")
			_ = a.confirms(func() error { a.replicate(either[raft.ServerID](wrong, "b", "d"), 0); return nil })
		},
	} {
		for _, wrong := range []bool{false, true} {
			c := &cluster{said: map[[2]string]string{}}
			if story(c, wrong); !slices.Equal(c.broken, either(wrong, nil, []string{rule})) {
				t.Errorf("%s, wrong: %v: the judge reports %q", rule, wrong, c.broken)
			}
		}
	}
}
