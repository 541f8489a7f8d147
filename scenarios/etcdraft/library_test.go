package etcdraft

import (
	"testing"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// These tests show what campaigns have found in go.etcd.io/raft/v3 v3.7.0, with the library alone. If
// one of them fails after an update, the library has changed: then the entry in known.toml can go.

// voter returns a server whose log has entries of term 1, with the commit index that its disk has.
func voter(t *testing.T, id uint64, voters []uint64, entries []*raftpb.Entry, commit uint64) (*etcd.RawNode, *storage) {
	t.Helper()
	s := &storage{etcd.NewMemoryStorage(), &raftpb.ConfState{Voters: voters}}
	must(s.Append(entries))
	must(s.SetHardState(&raftpb.HardState{Term: new(uint64(1)), Vote: new(uint64(1)), Commit: &commit}))
	raw, err := etcd.NewRawNode(&etcd.Config{
		ID: id, Storage: s, ElectionTick: 10, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 8, Logger: silent{},
		StepDownOnRemoval: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	return raw, s
}

func normal(last uint64) (entries []*raftpb.Entry) {
	for i := uint64(1); i <= last; i++ {
		entries = append(entries, &raftpb.Entry{Term: new(uint64(1)), Index: new(i), Data: []byte{byte(i)}})
	}
	return entries
}

// A single voter has committed entries 1 to 5 and restarts. Its disk has all of them, and the commit
// index 3: a new commit index alone need not be synced (etcd.MustSync). It becomes leader and answers a
// read as of entry 3, before it has committed an entry of its term.
func TestSingleVoterReadsBehindCommit(t *testing.T) {
	raw, s := voter(t, 1, []uint64{1}, normal(5), 3)
	must(raw.Campaign())
	asked := false
	for raw.HasReady() {
		if !asked && raw.BasicStatus().RaftState == etcd.StateLeader {
			raw.ReadIndex([]byte("read"))
			asked = true
		}
		rd := raw.Ready()
		must(s.Append(rd.Entries))
		for _, answer := range rd.ReadStates {
			if answer.Index >= 5 {
				t.Errorf("the read is answered as of entry %d: the defect is gone", answer.Index)
			}
			return
		}
		raw.Advance(rd)
	}
	t.Error("the read has no answer")
}

// The leader of two servers removes itself while it has a newer entry. It applies the change and steps
// down. The other server has the change, but does not hear that it is committed. It needs the vote of
// the removed server, which refuses: its own log is newer. Neither can be elected ever again, although
// both run and every message arrives. Without the newer entry, the vote is given. The same happens if
// the leader becomes a learner.
func TestRemovedLeaderKeepsTheLastVoterFromAnElection(t *testing.T) {
	for _, change := range []raftpb.ConfChangeType{raftpb.ConfChangeRemoveNode, raftpb.ConfChangeAddLearnerNode} {
		if !electedAfter(t, change, false) {
			t.Errorf("%v: without a newer entry, the last voter was not elected", change)
		}
		if electedAfter(t, change, true) {
			t.Errorf("%v: the last voter was elected: the defect is gone", change)
		}
	}
}

// electedAfter reports whether the other server can be elected after a change of the leader.
func electedAfter(t *testing.T, change raftpb.ConfChangeType, newer bool) bool {
	t.Helper()
	const leader, other = 1, 2
	first, s := voter(t, leader, []uint64{leader, other}, normal(1), 1)
	must(first.Campaign())
	// handle does what the leader asks for, and loses its messages.
	handle := func() {
		for first.HasReady() {
			rd := first.Ready()
			must(s.Append(rd.Entries))
			for _, e := range rd.CommittedEntries {
				if e.GetType() == raftpb.EntryConfChangeV2 {
					first.ApplyConfChange(single(change, leader))
				}
			}
			first.Advance(rd)
		}
	}
	answer := func(kind raftpb.MessageType, index uint64) {
		handle()
		must(first.Step(&raftpb.Message{Type: kind.Enum(), From: new(uint64(other)), To: new(uint64(leader)), Term: new(uint64(2)), Index: &index}))
		handle()
	}
	answer(raftpb.MsgVoteResp, 0)
	answer(raftpb.MsgAppResp, 2) // the empty entry of the new leader
	must(first.ProposeConfChange(single(change, leader)))
	if newer {
		must(first.Propose([]byte("newer")))
	}
	answer(raftpb.MsgAppResp, 3) // the change, and not the entry after it
	if st := first.BasicStatus(); st.RaftState != etcd.StateFollower || st.GetCommit() != 3 {
		t.Fatalf("the removed leader is %v and has committed %d, want a follower and 3", st.RaftState, st.GetCommit())
	}

	entries, err := s.Entries(1, 4, 1<<20)
	must(err)
	second, _ := voter(t, other, []uint64{leader, other}, entries, 2)
	for range 5 {
		must(second.Campaign())
		for second.HasReady() {
			rd := second.Ready()
			for _, m := range rd.Messages {
				must(first.Step(m))
			}
			second.Advance(rd)
		}
		for first.HasReady() {
			rd := first.Ready()
			for _, m := range rd.Messages {
				if m.GetTo() == other {
					must(second.Step(m))
				}
			}
			first.Advance(rd)
		}
		if second.BasicStatus().RaftState == etcd.StateLeader {
			return true
		}
	}
	_ = first.Campaign()
	if first.BasicStatus().RaftState == etcd.StateLeader {
		t.Error("the removed server was elected")
	}
	return false
}

// The same with two voters that remain. The leader replaces itself by a new server through a joint configuration, and steps
// down when its end is committed. The others have that entry, but not its commit, so both need the vote of the removed leader.
func TestRemovedLeaderKeepsTwoVotersFromAnElection(t *testing.T) {
	const leader, old, added = 1, 2, 3
	const entered, left = 3, 4 // the entries that begin and end the joint configuration
	enter := single(raftpb.ConfChangeAddNode, added)
	enter.Changes = append(enter.Changes, single(raftpb.ConfChangeRemoveNode, leader).Changes...)
	enter.Transition = raftpb.ConfChangeTransitionJointExplicit.Enum()
	changes := map[uint64]*raftpb.ConfChangeV2{entered: enter, left: {}}
	for _, newer := range []bool{false, true} {
		var servers [added + 1]*etcd.RawNode
		var disks [added + 1]*storage
		for id := uint64(leader); id <= added; id++ {
			servers[id], disks[id] = voter(t, id, []uint64{leader, old}, normal(1), 1)
		}
		// settle delivers all messages but the appends that go beyond the end of the joint configuration, or bring its commit.
		settle := func() {
			for range 20 {
				for id := leader; id <= added; id++ {
					rd := servers[id].Ready()
					must(disks[id].Append(rd.Entries))
					for _, e := range rd.CommittedEntries {
						if change := changes[e.GetIndex()]; change != nil {
							servers[id].ApplyConfChange(change)
						}
					}
					servers[id].Advance(rd)
					for _, m := range rd.Messages {
						isLost := m.GetType() == raftpb.MsgApp && (m.GetCommit() >= left || m.GetIndex()+uint64(len(m.GetEntries())) > left)
						if !isLost {
							must(servers[m.GetTo()].Step(m))
						}
					}
				}
			}
		}
		must(servers[leader].Campaign())
		settle()
		must(servers[leader].ProposeConfChange(enter))
		settle()
		must(servers[leader].ProposeConfChange(changes[left]))
		if newer {
			must(servers[leader].Propose([]byte("newer")))
		}
		settle()
		if st := servers[leader].BasicStatus(); st.RaftState != etcd.StateFollower || st.GetCommit() != left {
			t.Fatalf("the removed leader is %v and has committed %d, want a follower and %d", st.RaftState, st.GetCommit(), left)
		}
		elected := false
		for _, id := range []int{old, added, leader, old, added, leader} {
			must(servers[id].Campaign())
			settle()
			elected = elected || servers[id].BasicStatus().RaftState == etcd.StateLeader
		}
		if elected == newer {
			t.Errorf("the removed leader has a newer entry: %v; a server was elected: %v", newer, elected)
		}
	}
}

// A server has removed the only other one, and that one is gone. It restarts without the last commit
// index, which need not be synced. So it takes back the removal, and waits for a vote that never comes.
func TestRemovalIsForgotten(t *testing.T) {
	for _, tc := range []struct {
		commit  uint64 // on the disk
		elected bool
	}{{3, true}, {2, false}} {
		_, data, err := raftpb.MarshalConfChange(single(raftpb.ConfChangeRemoveNode, 2))
		must(err)
		removal := &raftpb.Entry{Type: raftpb.EntryConfChangeV2.Enum(), Term: new(uint64(1)), Index: new(uint64(3)), Data: data}
		raw, s := voter(t, 1, []uint64{1, 2}, append(normal(2), removal), tc.commit)
		for range 5 {
			for raw.HasReady() {
				rd := raw.Ready()
				must(s.Append(rd.Entries))
				for _, e := range rd.CommittedEntries {
					if e.GetType() == raftpb.EntryConfChangeV2 {
						raw.ApplyConfChange(single(raftpb.ConfChangeRemoveNode, 2))
					}
				}
				raw.Advance(rd)
			}
			must(raw.Campaign())
		}
		if elected := raw.BasicStatus().RaftState == etcd.StateLeader; elected != tc.elected {
			t.Errorf("with commit index %d on the disk: elected %v, want %v", tc.commit, elected, tc.elected)
		}
	}
}

// The only voter has written the entries that replace it by another server, but not the commit index that came with the second one.
// After a restart it wins alone, and commits the end of the joint configuration, which the new voter has never seen.
func TestOldVotersCommitTwoChanges(t *testing.T) {
	enter := single(raftpb.ConfChangeAddNode, 2)
	enter.Changes = append(enter.Changes, single(raftpb.ConfChangeRemoveNode, 1).Changes...)
	changes := map[uint64]*raftpb.ConfChangeV2{2: enter, 3: {}} // by index
	for _, tc := range []struct {
		commit uint64 // on the disk
		leaves bool
	}{{2, false}, {1, true}} {
		entries := normal(1)
		for index := uint64(2); index <= 3; index++ {
			_, data, err := raftpb.MarshalConfChange(changes[index])
			must(err)
			entries = append(entries, &raftpb.Entry{Type: raftpb.EntryConfChangeV2.Enum(), Term: new(uint64(1)), Index: new(index), Data: data})
		}
		raw, s := voter(t, 1, []uint64{1}, entries, tc.commit)
		for range 5 {
			for raw.HasReady() {
				rd := raw.Ready()
				must(s.Append(rd.Entries))
				for _, e := range rd.CommittedEntries {
					if change := changes[e.GetIndex()]; change != nil {
						raw.ApplyConfChange(change)
					}
				}
				raw.Advance(rd)
			}
			must(raw.Campaign())
		}
		if leaves := raw.BasicStatus().GetCommit() >= 3; leaves != tc.leaves {
			t.Errorf("with commit index %d on the disk: the end of the joint configuration is committed: %v, want %v", tc.commit, leaves, tc.leaves)
		}
	}
}

// A server that has stood for election twice gets a request for a vote. It refuses one in its own term, and says nothing
// to one in an old term. So that candidate does not learn the term.
func TestRequestInAnOldTermGetsNoResponse(t *testing.T) {
	for term, responses := range map[uint64]int{2: 0, 3: 1} {
		raw, _ := voter(t, 2, []uint64{1, 2}, normal(1), 1)
		for range 2 {
			must(raw.Campaign())
			raw.Advance(raw.Ready())
		}
		must(raw.Step(&raftpb.Message{
			Type: raftpb.MsgVote.Enum(), From: new(uint64(3)), To: new(uint64(2)), Term: &term, LogTerm: new(uint64(1)), Index: new(uint64(2)),
		}))
		if got := raw.Ready().Messages; len(got) != responses {
			t.Errorf("a request in term %d gets %v, want %d responses", term, got, responses)
		}
	}
}
