package etcdraft

import (
	"testing"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// A network loses the appends of a leader of three, but not its heartbeats, as it can happen if only
// large packets are lost. The followers answer the heartbeats, so check-quorum is content, and the
// leader leads for as long as that lasts. No client gets an answer, although the followers could
// elect another leader.
func TestLeaderWithoutAppendsGoesOn(t *testing.T) {
	const electionTick = 10
	s := &storage{etcd.NewMemoryStorage(), &raftpb.ConfState{Voters: []uint64{1, 2, 3}}}
	raw, err := etcd.NewRawNode(&etcd.Config{
		ID: 1, Storage: s, ElectionTick: electionTick, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 8, Logger: silent{},
		CheckQuorum: true, PreVote: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	heartbeats := 0
	handle := func() {
		for raw.HasReady() {
			rd := raw.Ready()
			must(s.Append(rd.Entries))
			for _, m := range rd.Messages {
				reply := &raftpb.Message{From: m.To, To: m.From, Term: m.Term}
				switch m.GetType() {
				case raftpb.MsgPreVote:
					reply.Type = raftpb.MsgPreVoteResp.Enum()
				case raftpb.MsgVote:
					reply.Type = raftpb.MsgVoteResp.Enum()
				case raftpb.MsgHeartbeat:
					reply.Type = raftpb.MsgHeartbeatResp.Enum()
					heartbeats++
				default:
					continue // lost
				}
				must(raw.Step(reply))
			}
			raw.Advance(rd)
		}
	}
	must(raw.Campaign())
	for range 100 * electionTick {
		handle()
		raw.Tick()
	}
	st := raw.BasicStatus()
	if heartbeats == 0 || st.GetCommit() != 0 {
		t.Errorf("%d heartbeats were answered, and %d is committed", heartbeats, st.GetCommit())
	}
	if st.RaftState != etcd.StateLeader {
		t.Errorf("after 100 election timeouts, it is %v: the defect is gone", st.RaftState)
	}
}

// A new server takes a snapshot only if the configuration of the snapshot has that server.
func TestSnapshotWithoutItsReceiverIsRefused(t *testing.T) {
	for _, voters := range [][]uint64{{1}, {1, 2}} {
		raw, _ := voter(t, 2, nil, nil, 0)
		about := &raftpb.SnapshotMetadata{Index: new(uint64(5)), Term: new(uint64(1)), ConfState: &raftpb.ConfState{Voters: voters}}
		must(raw.Step(&raftpb.Message{
			Type: raftpb.MsgSnap.Enum(), From: new(uint64(1)), To: new(uint64(2)), Term: new(uint64(1)), Snapshot: &raftpb.Snapshot{Metadata: about},
		}))
		if taken := !etcd.IsEmptySnap(raw.Ready().Snapshot); taken != (len(voters) == 2) {
			t.Errorf("n2 takes a snapshot of the voters %v: %v", voters, taken)
		}
	}
}
