package main

import (
	"bufio"
	"context"
	"net"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

const (
	queuedMessages = 256 // for each server
	dialTimeout    = time.Second
	bytesOfTimeout = 1 << 20 // a write gets a further timeout for so many
)

// transport carries the messages of Raft, over one connection to each server. It drops those that it cannot send.
type transport struct {
	node   raft.Node
	queues []chan *pb.Message // by id, less 1
}

func startTransport(node raft.Node, hosts []string) *transport {
	t := &transport{node: node}
	for _, host := range hosts {
		queue := make(chan *pb.Message, queuedMessages)
		t.queues = append(t.queues, queue)
		go t.deliver(&link{address: host + raftPort}, queue)
	}
	listener := must(net.Listen("tcp", raftPort))
	go func() {
		for {
			go t.receive(must(listener.Accept()))
		}
	}()
	return t
}

func (t *transport) receive(connection net.Conn) {
	defer connection.Close()
	in, options := bufio.NewReader(connection), protodelim.UnmarshalOptions{MaxSize: -1}
	if has(bugMsgLimit) {
		options.MaxSize = 0 // the default of the library
	}
	for {
		m := new(pb.Message)
		if err := options.UnmarshalFrom(in, m); err != nil {
			return
		}
		if m.GetType() == pb.MsgProp {
			go t.propose(m) // it waits for a leader, and must not hold up the election
		} else {
			t.node.Step(context.Background(), m)
		}
	}
}

func (t *transport) propose(m *pb.Message) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	t.node.Step(ctx, m)
}

func (t *transport) send(messages []*pb.Message) {
	for _, m := range messages {
		select {
		case t.queues[m.GetTo()-1] <- m:
		default:
			t.drop(m)
		}
	}
}

func (t *transport) deliver(to *link, queue chan *pb.Message) {
	for m := range queue {
		if err := to.write(m); err == nil {
			t.reportSnapshot(m, raft.SnapshotFinish)
			continue
		}
		t.drop(m)
		for len(queue) > 0 {
			t.drop(<-queue)
		}
	}
}

func (t *transport) drop(m *pb.Message) {
	t.node.ReportUnreachable(m.GetTo())
	t.reportSnapshot(m, raft.SnapshotFailure)
}

// reportSnapshot is needed, because a leader sends a follower no entries while its snapshot is under way.
func (t *transport) reportSnapshot(m *pb.Message, status raft.SnapshotStatus) {
	if m.GetType() == pb.MsgSnap && !has(bugNoReport) {
		t.node.ReportSnapshot(m.GetTo(), status)
	}
}

// link is the way to one server. It connects again after an error.
type link struct {
	address    string
	connection net.Conn
}

func (l *link) write(m *pb.Message) (err error) {
	if l.connection == nil {
		l.connection, err = net.DialTimeout("tcp", l.address, dialTimeout)
		if err != nil {
			return err
		}
	}
	encoded := protowire.AppendBytes(nil, must(proto.Marshal(m)))
	timeout := requestTimeout * time.Duration(1+len(encoded)/bytesOfTimeout)
	if m.GetType() == pb.MsgSnap && has(bugDeadline) {
		timeout = 2 * time.Second
	}
	l.connection.SetWriteDeadline(time.Now().Add(timeout))
	_, err = l.connection.Write(encoded)
	if err != nil {
		l.connection.Close()
		l.connection = nil
	}
	return err
}
