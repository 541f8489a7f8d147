package main

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// leased stands for a member that has a key with lease 7 for some time.
type leased struct {
	pb.KVClient
	until time.Time
}

func (l leased) Range(context.Context, *pb.RangeRequest, ...grpc.CallOption) (*pb.RangeResponse, error) {
	if time.Now().After(l.until) {
		return &pb.RangeResponse{}, nil
	}
	return &pb.RangeResponse{Kvs: []*mvccpb.KeyValue{{Key: []byte("a"), Lease: 7}}}, nil
}

func TestDrainBites(t *testing.T) {
	all := history.Everything()
	for name, c := range map[string]struct {
		lasts  time.Duration
		watch  history.Watch
		broken string
	}{
		"a lease ends late":       {lasts: 10 * time.Second},
		"a lease stays":           {lasts: time.Hour, broken: "a lease without keep-alives ends after the faults"},
		"a watch has the put":     {watch: history.Watch{Span: all, Start: 6}},
		"a watch filters the put": {watch: history.Watch{Span: all, Start: 5, NoPut: true}},
		"a watch lacks the put":   {watch: history.Watch{Span: all, Start: 5}, broken: "a watch catches up after the faults"},
	} {
		synctest.Test(t, func(t *testing.T) {
			o, told := operationAt(t, nil)
			o.Final, o.Scale = true, 1
			o.waited = map[string]time.Duration{}
			o.shortLeases = []int64{7}
			o.members["n1"].KVClient = leased{until: time.Now().Add(c.lasts)}
			o.seen = map[string]history.KV{"a": {Key: "a", Mod: 5, Version: 1}}
			o.streams = []*stream{{wire: struct{ pb.Watch_WatchClient }{}, watchers: []*watcher{{Watch: c.watch}}}}
			if err := drain(o); err != nil || *told != c.broken {
				t.Errorf("%s: the client returns %v and reports %q, want %q", name, err, *told, c.broken)
			}
		})
	}
}
