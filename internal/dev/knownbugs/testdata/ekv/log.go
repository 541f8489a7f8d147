package main

import (
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// raftLog has the entries, the snapshot, the term and the vote, both in memory and on the disk.
type raftLog struct {
	*raft.MemoryStorage
	disk journal
}

func openLog() *raftLog {
	l := &raftLog{MemoryStorage: raft.NewMemoryStorage(), disk: journal{name: "wal"}}
	for _, record := range l.disk.read() {
		var m pb.Message
		check(proto.Unmarshal(record, &m))
		l.keep(&pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}, m.Snapshot, m.Entries)
	}
	l.rewrite()
	return l
}

// recordOf uses the type of messages, because that has a field for each part.
func recordOf(hard *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) []byte {
	return must(proto.Marshal(&pb.Message{
		Term: new(hard.GetTerm()), Vote: new(hard.GetVote()), Commit: new(hard.GetCommit()), Snapshot: snapshot, Entries: entries,
	}))
}

func (l *raftLog) save(ready raft.Ready) {
	hasSnapshot, hasEntries := !raft.IsEmptySnap(ready.Snapshot), len(ready.Entries) > 0
	if !hasSnapshot && !hasEntries && raft.IsEmptyHardState(ready.HardState) {
		return
	}
	l.disk.add(recordOf(ready.HardState, ready.Snapshot, ready.Entries))
	syncsVote := ready.MustSync && !has(bugVoteSync)
	if hasSnapshot || hasEntries || syncsVote {
		l.disk.sync()
	}
	l.keep(ready.HardState, ready.Snapshot, ready.Entries)
}

// keep changes only the memory.
func (l *raftLog) keep(hard *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	if !raft.IsEmptySnap(snapshot) {
		check(l.ApplySnapshot(snapshot))
	}
	check(l.Append(entries))
	if !raft.IsEmptyHardState(hard) {
		check(l.SetHardState(hard))
	}
}

// rewrite leaves on the disk only the snapshot and the entries after it.
func (l *raftLog) rewrite() {
	hard, _, err := l.InitialState()
	check(err)
	snapshot, last := must(l.Snapshot()), must(l.LastIndex())
	var later []*pb.Entry
	if index := snapshot.GetMetadata().GetIndex(); index < last {
		later = must(l.Entries(index+1, last+1, math.MaxUint64))
	}
	l.disk.replace(recordOf(hard, snapshot, later))
}
