package etcdraft

import (
	"slices"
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

// The network loses nothing, but delivers the appends of each round trip in reverse order. Each append has one entry. The
// follower accepts only the first entry that it lacks, and the leader sends all later ones again. So the number of appends grows with the
// square of the window.
func TestReorderedAppendsMultiply(t *testing.T) {
	const window = 8
	appends := func(isReversed bool) (count int) {
		leader, leaderLog := voter(t, 1, []uint64{1, 2}, nil, 0)
		follower, followerLog := voter(t, 2, []uint64{1, 2}, nil, 0)
		pass := func(from, to *etcd.RawNode, log *storage, isReversed bool) {
			rd := from.Ready()
			must(log.Append(rd.Entries))
			from.Advance(rd)
			if isReversed {
				slices.Reverse(rd.Messages)
			}
			for _, m := range rd.Messages {
				count += min(len(m.GetEntries()), 1)
				must(to.Step(m))
			}
		}
		settle := func() {
			for leader.HasReady() || follower.HasReady() {
				pass(leader, follower, leaderLog, isReversed)
				pass(follower, leader, followerLog, false)
			}
		}
		must(leader.Campaign())
		settle()
		count = 0
		fillsAMessage := make([]byte, 1<<20)
		for range window {
			must(leader.Propose(fillsAMessage))
		}
		settle()
		if commit := leader.BasicStatus().GetCommit(); commit != window+1 {
			t.Errorf("entry %d is committed", commit)
		}
		return count
	}
	if got := appends(false); got != window {
		t.Errorf("%d entries need %d appends in their order", window, got)
	}
	if got := appends(true); got < window*window/2 {
		t.Errorf("%d entries need only %d appends in reverse order: the defect is gone", window, got)
	}
}
