package main

import (
	"log"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

const (
	tick       = 100 * time.Millisecond
	queuedWork = 64
)

// server connects the library with the disk, the network and the state machine.
type server struct {
	node      raft.Node
	log       *raftLog
	transport *transport
	machine   *machine
	work      chan func() // for the one goroutine that changes the machine
	requests  *openRequests

	// After the start, only the goroutine of run uses these.
	members       *pb.ConfState
	handedOver    uint64 // the last index in work
	snapshotIndex uint64
}

func startServer(hosts []string) *server {
	s := &server{log: openLog(), machine: openMachine(), work: make(chan func(), queuedWork), requests: newOpenRequests()}
	s.restore(must(s.log.Snapshot()))
	if has(bugConfState) {
		s.members = &pb.ConfState{}
	}
	config := &raft.Config{
		ID: *id, Storage: s.log.MemoryStorage, Applied: s.handedOver,
		ElectionTick: 10, HeartbeatTick: 1, CheckQuorum: true, PreVote: true, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
	}
	if must(s.log.LastIndex()) > 0 {
		s.node = raft.RestartNode(config)
	} else {
		members := make([]raft.Peer, len(hosts))
		for i := range members {
			members[i].ID = uint64(i + 1)
		}
		s.node = raft.StartNode(config, members)
	}
	s.transport = startTransport(s.node, hosts)
	go func() {
		for do := range s.work {
			do()
		}
	}()
	go s.run()
	return s
}

func (s *server) run() {
	ticks := time.Tick(tick)
	for {
		select {
		case <-ticks:
			s.node.Tick()
		case ready := <-s.node.Ready():
			s.handle(ready)
			s.node.Advance()
		}
	}
}

func (s *server) handle(ready raft.Ready) {
	if has(bugSendFirst) {
		s.transport.send(ready.Messages)
		s.log.save(ready)
	} else {
		s.log.save(ready)
		s.transport.send(ready.Messages)
	}
	s.restore(ready.Snapshot)
	s.apply(ready.CommittedEntries)
	for _, read := range ready.ReadStates {
		s.requests.finish(result{id: string(read.RequestCtx), readIndex: read.Index})
	}
	if s.handedOver-s.snapshotIndex >= *snapshotCount {
		s.takeSnapshot()
	}
}

// restore goes on from a snapshot of the own log, or from that of the leader.
func (s *server) restore(snapshot *pb.Snapshot) {
	if raft.IsEmptySnap(snapshot) {
		return
	}
	index := snapshot.Metadata.GetIndex()
	s.members = snapshot.Metadata.ConfState
	s.handedOver, s.snapshotIndex = index, index
	s.work <- func() { s.machine.restore(index, snapshot.Data) }
}

func (s *server) apply(committed []*pb.Entry) {
	if len(committed) == 0 {
		return
	}
	for _, entry := range committed {
		if entry.GetType() == pb.EntryConfChange {
			var change pb.ConfChange
			check(proto.Unmarshal(entry.Data, &change))
			s.members = s.node.ApplyConfChange(&change)
		}
	}
	s.handedOver = committed[len(committed)-1].GetIndex()
	s.work <- func() {
		for _, r := range s.machine.apply(committed) {
			s.requests.finish(r)
		}
	}
}

// takeSnapshot waits until the machine has applied all entries that it has got.
func (s *server) takeSnapshot() {
	encoded := make(chan []byte)
	s.work <- func() { encoded <- s.machine.encode() }
	s.snapshotIndex = s.handedOver
	must(s.log.CreateSnapshot(s.snapshotIndex, s.members, <-encoded))
	s.log.rewrite()
	if s.snapshotIndex >= must(s.log.FirstIndex())+*catchUpEntries {
		check(s.log.Compact(s.snapshotIndex - *catchUpEntries))
	}
	log.Printf("saved a snapshot at index %d", s.snapshotIndex)
}
