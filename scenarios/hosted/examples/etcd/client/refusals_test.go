package main

import (
	"context"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

func TestARequestAboveItsLimitMustFail(t *testing.T) {
	limits := settings{Scale: 8, RequestBytes: 100, TxnOps: 8}
	for excess := range int64(2) {
		for name, request := range map[string]history.Request{
			"put":   {Put: &history.Put{Value: padding(limits.RequestBytes + excess)}},
			"txn":   {Txn: &history.Txn{Then: make([]history.Request, limits.TxnOps+excess)}},
			"grant": {Grant: &history.Grant{TTL: maxTTL + excess}},
		} {
			_, told := operationAt(t, &maintained{})
			limits.checkLimits(request)
			if (*told != "") != (excess > 0) {
				t.Errorf("a %s is %d above its limit, and the client reports %q", name, excess, *told)
			}
		}
	}
}

// oneKey stands for a member whose only key was put at a revision.
type oneKey struct {
	pb.KVClient
	revision int64
}

func (k oneKey) Range(_ context.Context, r *pb.RangeRequest, _ ...grpc.CallOption) (*pb.RangeResponse, error) {
	if k.revision < r.MinModRevision {
		return &pb.RangeResponse{}, nil
	}
	return &pb.RangeResponse{Kvs: []*mvccpb.KeyValue{{ModRevision: k.revision}}}, nil
}

func TestAnAlarmMustRefusePuts(t *testing.T) {
	const began = 7
	full := []*pb.AlarmMember{{Alarm: pb.AlarmType_NOSPACE}}
	for name, c := range map[string]struct {
		put    int64
		alarms []*pb.AlarmMember
		broken bool
	}{
		"before the alarm":                  {put: began, alarms: full},
		"during the alarm":                  {put: began + 1, alarms: full, broken: true},
		"after a late request has ended it": {put: began + 1},
	} {
		o, told := operationAt(t, &maintained{alarms: c.alarms})
		o.members[o.Server].KVClient = oneKey{revision: c.put}
		o.checkAlarm(began)
		if (*told != "") != c.broken {
			t.Errorf("a put %s: the client reports %q", name, *told)
		}
	}
}
