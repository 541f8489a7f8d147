package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func TestReadingAgreesWithLeader(t *testing.T) {
	// The leader has two messages from sequence 2 on. It has acknowledged the last write as sequence 4.
	for _, test := range []struct {
		name  string
		kept  retention
		texts []string
		want  bool
	}{
		{"the replica is current", limits, []string{"2b", "4d"}, true},
		{"it lags under a limit of messages", limits, []string{"1a", "2b"}, false},
		{"it lags under a limit for each subject", workQueue, []string{"2b", "3c"}, false},
		{"it lacks a message", limits, []string{"4d"}, false},
		{"it has an old message in place of the first", limits, []string{"1a", "4d"}, false},
		{"it is ahead", limits, []string{"2b", "5e"}, false},
		{"no consumer has an interest in the last write", interest, []string{"2b", "3c"}, true},
		{"it lags under a limit, with interest", interest, []string{"1a", "2b"}, false},
	} {
		r := seen(test.texts...).Reads[0]
		r.To, r.Leader = 4, &extent{Messages: 2, Last: 4}
		if got := r.agrees(2, 4, test.kept); got != test.want {
			t.Errorf("%s: the reading agrees: %v", test.name, got)
		}
	}
}

func TestLastWriteIsRepeatedOnlyInMemory(t *testing.T) {
	for _, test := range []struct {
		name             string
		memory, restarts bool
		writes           int
		passes           bool
	}{
		{"a stream in memory keeps the write", true, false, 1, true},
		{"a stream in memory forgets it", true, true, 2, true},
		{"a stream in files forgets it", false, true, 1, false},
	} {
		s := newStream("c1-1", "c1-1", false)
		s.policy.Memory = test.memory
		server := &emptyLeader{subject: s.subject(">"), last: 8}
		nc, err := nats.Connect("", nats.InProcessServer(server))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		c := &call{ctx: ctx, connection: &connection{nc: nc, js: server}}
		if _, err := c.writeLast(s); err != nil {
			t.Fatal(err)
		}
		if test.restarts {
			server.last = 0
		}
		if err := c.checkStream(s); (err != nil) != test.restarts {
			t.Errorf("%s: the first check has the error %v", test.name, err)
		}
		// The judge must learn of each write.
		if err := c.checkStream(s); (err == nil) != test.passes || len(c.Writes) != test.writes {
			t.Errorf("%s: the second check has the error %v after %d writes", test.name, err, len(c.Writes))
		}
		cancel()
		nc.Close()
	}
}

func TestFinalChecksReportWrongCounts(t *testing.T) {
	s := newStream("c1-1", "c1-1", false)
	server := &emptyLeader{subject: s.subject(">"), bytes: 1}
	nc, err := nats.Connect("", nats.InProcessServer(server))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := &call{ctx: ctx, connection: &connection{nc: nc, js: server}}
	var p problem
	if err := c.checkStream(s); !errors.As(err, &p) || p.is != miscounted {
		t.Errorf("a stream has bytes without messages, and its check returns %v", err)
	}
	s.end.held = []message{msg("1a")}
	if err := c.drainConsumer(s, &consumer{}); !errors.As(err, &p) || p.is != consumerMiscounted {
		t.Errorf("a consumer does not count a message, and its check returns %v", err)
	}
}

func TestOnlyTheFirstUnevenReplicaGetsTime(t *testing.T) {
	for _, excused := range []bool{false, true} {
		err := new(call).conclude(&finalState{excused: excused}, ending{}, true, problemf(uneven, "a message more"))
		if repeats := err != nil; repeats == excused {
			t.Errorf("another replica has had the time: %v, and the client repeats the check: %v", excused, repeats)
		}
	}
}

type emptyConsumer struct{ jetstream.Consumer }

func (emptyConsumer) CachedInfo() *jetstream.ConsumerInfo {
	return &jetstream.ConsumerInfo{Cluster: &jetstream.ClusterInfo{Leader: "n1"}}
}

func (*emptyLeader) Consumer(context.Context, string, string) (jetstream.Consumer, error) {
	return emptyConsumer{}, nil
}

// emptyLeader is the only server of a stream that gives each message a sequence, and keeps no message.
type emptyLeader struct {
	jetstream.JetStream
	subject string
	last    uint64
	bytes   uint64 // that it reports
}

type handleWithInfo struct {
	jetstream.Stream
	info *jetstream.StreamInfo
}

func (h handleWithInfo) CachedInfo() *jetstream.StreamInfo { return h.info }

func (h handleWithInfo) Info(context.Context, ...jetstream.StreamInfoOpt) (*jetstream.StreamInfo, error) {
	return h.info, nil
}

func (l *emptyLeader) Stream(context.Context, string) (jetstream.Stream, error) {
	return handleWithInfo{info: &jetstream.StreamInfo{
		Config:  jetstream.StreamConfig{Subjects: []string{l.subject}},
		State:   jetstream.StreamState{LastSeq: l.last, Bytes: l.bytes},
		Cluster: &jetstream.ClusterInfo{Leader: "n1"},
	}}, nil
}

func (l *emptyLeader) PublishMsg(context.Context, *nats.Msg, ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	l.last++
	return &jetstream.PubAck{Sequence: l.last}, nil
}

// InProcessConn returns a connection that answers each direct get with "not found".
func (*emptyLeader) InProcessConn() (net.Conn, error) {
	const notFound = "NATS/1.0 404\r\n\r\n"
	client, server := net.Pipe()
	go func() {
		defer server.Close()
		fmt.Fprint(server, `INFO {"server_name":"n1","headers":true,"max_payload":1000}`, "\r\n")
		var subscription string
		for lines := bufio.NewScanner(server); lines.Scan(); {
			switch verb, rest, _ := strings.Cut(lines.Text(), " "); verb {
			case "PING":
				fmt.Fprint(server, "PONG\r\n")
			case "SUB":
				subscription = strings.Fields(rest)[1]
			case "PUB":
				fmt.Fprintf(server, "HMSG %s %s %d %[3]d\r\n%s\r\n", strings.Fields(rest)[1], subscription, len(notFound), notFound)
			}
		}
	}()
	return client, nil
}
