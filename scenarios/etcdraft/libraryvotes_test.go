package etcdraft

import (
	"slices"
	"testing"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// asyncServer is one of three voters in asynchronous mode. It follows the loop in the library's documentation.
type asyncServer struct {
	*etcd.RawNode
	disk    *storage
	hangs   bool     // its disk completes no write
	applied []string // the commands
}

// startAsync starts a server with the content of a disk.
func startAsync(id uint64, disk *storage) *asyncServer {
	raw, err := etcd.NewRawNode(&etcd.Config{
		ID: id, Storage: disk, ElectionTick: 10, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 8, Logger: silent{},
		AsyncStorageWrites: true,
	})
	must(err)
	return &asyncServer{RawNode: raw, disk: disk}
}

// work handles one Ready, and returns the messages that may be delivered.
func (s *asyncServer) work() (out []*raftpb.Message) {
	for _, m := range s.Ready().Messages {
		switch m.GetTo() {
		case etcd.LocalAppendThread:
			if s.hangs {
				continue
			}
			must(s.disk.Append(m.GetEntries()))
			if m.Term != nil {
				must(s.disk.SetHardState(&raftpb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}))
			}
			out = append(out, m.GetResponses()...)
		case etcd.LocalApplyThread:
			for _, e := range m.GetEntries() {
				if len(e.GetData()) > 0 {
					s.applied = append(s.applied, string(e.GetData()))
				}
			}
			out = append(out, m.GetResponses()...)
		default:
			out = append(out, m)
		}
	}
	return out
}

// exchange lets servers work until none has a Ready. Messages to other servers are lost.
func exchange(servers ...*asyncServer) {
	for {
		busy := slices.IndexFunc(servers, (*asyncServer).HasReady)
		if busy < 0 {
			return
		}
		for _, m := range servers[busy].work() {
			for _, to := range servers {
				if to.BasicStatus().ID == m.GetTo() {
					must(to.Step(m))
				}
			}
		}
	}
}

// n1 wins term 1 while its disk hangs, and only n2 gets its command. n1 loses power, and wins term 1 again
// by the vote of n3. Its next command has the index and the term of the first one, so n2 keeps the first.
func TestTermIsWonTwice(t *testing.T) {
	disk := func() *storage {
		return &storage{etcd.NewMemoryStorage(), &raftpb.ConfState{Voters: []uint64{1, 2, 3}}}
	}
	n1, n2, n3 := startAsync(1, disk()), startAsync(2, disk()), startAsync(3, disk())
	n1.hangs = true
	must(n1.Campaign())
	for _, request := range n1.work() {
		voter := map[uint64]*asyncServer{2: n2, 3: n3}[request.GetTo()]
		must(voter.Step(request))
		for _, vote := range voter.work() {
			must(n1.Step(vote))
		}
	}
	if n1.BasicStatus().RaftState != etcd.StateLeader {
		t.Fatal("n1 does not lead before its term is durable: the defect is gone")
	}
	must(n1.Propose([]byte("first")))
	exchange(n1, n2)

	n1 = startAsync(1, n1.disk)
	must(n1.Campaign())
	exchange(n1, n2, n3)
	must(n1.Propose([]byte("second")))
	exchange(n1, n2, n3)
	if !slices.Equal(n2.applied, []string{"first"}) || !slices.Equal(n3.applied, []string{"second"}) {
		t.Errorf("n2 has applied %q and n3 %q, want the first command and the second", n2.applied, n3.applied)
	}
}

// Without pre-vote, a candidate with an old log asks again just before the election timeout of a voter. The
// voter refuses each time, but each new term restarts its timeout. So it never stands for election.
func TestRefusedCandidateKeepsAVoterFromAnElection(t *testing.T) {
	const electionTick = 10 // that of voter
	raw, _ := voter(t, 1, []uint64{1, 2, 3}, normal(5), 5)
	for term := uint64(2); term < 100; term++ {
		for range electionTick - 1 {
			raw.Tick()
		}
		if st := raw.BasicStatus(); st.RaftState != etcd.StateFollower {
			t.Fatalf("the voter stands for election in term %d: the library has changed", st.GetTerm())
		}
		must(raw.Step(&raftpb.Message{Type: raftpb.MsgVote.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: new(term)}))
		if st := raw.BasicStatus(); st.GetTerm() != term || st.GetVote() != etcd.None {
			t.Fatalf("the voter has %v, want term %d and no vote", st.HardState, term)
		}
	}
}
