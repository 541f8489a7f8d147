package main

import (
	"cmp"
	"context"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"raftsim/scenarios/hosted/examples/etcd/history"
	"raftsim/scenarios/hosted/examples/etcd/judge"
	"raftsim/scenarios/hosted/simclient"
)

// patience returns a context with the timeout that the operation has drawn. Most are short, so that a member that hangs
// does not stop the load on the others.
func (o *operation) patience() (context.Context, context.CancelFunc) {
	const ms = time.Millisecond
	if o.OneIn("patient", 16) {
		return context.WithCancel(o.ctx)
	}
	return context.WithTimeout(o.ctx, pick(o, "patience", 1000*ms, 100*ms, 100*ms, 200*ms, 200*ms, 200*ms))
}

// ask sends a request as root to the server of the operation.
func (o *operation) ask(request history.Request) (*history.Response, error) {
	return o.call(history.Call{Server: o.Server, Request: request})
}

// call sends a request once, and adds it to the report. After a refusal, it returns neither a response nor an error.
func (o *operation) call(c history.Call) (*history.Response, error) {
	ctx, cancel := o.patience()
	defer cancel()
	got, header, err := o.send(context.WithValue(ctx, userKey{}, c.User), o.members[c.Server], c.Request)
	o.involve(c.Request, header.GetRevision())
	o.Lock()
	defer o.Unlock()
	if c.Refusal = refusalOf(err); c.Refusal != "" {
		if err = nil; c.Txn != nil && (c.Refusal == history.Compacted || c.Refusal == history.FutureRevision) {
			simclient.Milestone("a transaction was refused for a revision")
		}
	} else if err == nil {
		got.Revision = header.GetRevision()
		c.Response = &got
		o.remember(got)
		o.checkLimits(c.Request)
	} else if hadNoEffect(err) || c.Range != nil || c.TimeToLive != 0 {
		return nil, err
	}
	o.report.Calls = append(o.report.Calls, c)
	return c.Response, err
}

// involve tells the simulator the revision that a request has named, or else that of its answer, and its lease.
func (o *operation) involve(r history.Request, revision int64) {
	if r.Compact != nil {
		revision = r.Compact.Revision
	} else if r.Range != nil {
		revision = cmp.Or(r.Range.Revision, revision)
	}
	if revision > 0 {
		o.Involves(kindRevision, revision)
	}
	if lease := judge.LeaseOf(r); lease != 0 {
		o.Involves(kindLease, lease)
	}
}

func refusalOf(err error) history.Refusal {
	switch {
	case is(err, rpctypes.ErrGRPCCompacted):
		return history.Compacted
	case is(err, rpctypes.ErrGRPCFutureRev):
		return history.FutureRevision
	case is(err, rpctypes.ErrGRPCKeyNotFound):
		return history.NoKey
	case is(err, rpctypes.ErrGRPCLeaseNotFound):
		return history.NoLease
	case is(err, rpctypes.ErrGRPCPermissionDenied):
		return history.Denied
	}
	return ""
}

// remember keeps what later requests compare with.
func (c *client) remember(got history.Response) {
	c.newest = max(c.newest, got.Revision)
	for _, kv := range got.KVs {
		c.seen[kv.Key] = kv
	}
	for _, part := range got.Responses {
		c.remember(part)
	}
}

func (o *operation) send(ctx context.Context, to *member, r history.Request) (history.Response, *pb.ResponseHeader, error) {
	switch {
	case r.Range != nil:
		m, err := o.sendRange(ctx, to, rangeRequest(r.Range))
		return rangeResponse(m, r.Range), m.GetHeader(), err
	case r.Put != nil:
		m, err := to.Put(ctx, putRequest(r.Put))
		return putResponse(m), m.GetHeader(), err
	case r.Delete != nil:
		m, err := to.DeleteRange(ctx, deleteRequest(r.Delete))
		return deleteResponse(m), m.GetHeader(), err
	case r.Txn != nil:
		m, err := to.Txn(ctx, txnRequest(r.Txn))
		return txnResponse(m, r.Txn), m.GetHeader(), err
	case r.Compact != nil:
		m, err := to.Compact(ctx, &pb.CompactionRequest{Revision: r.Compact.Revision, Physical: r.Compact.Physical})
		return history.Response{}, m.GetHeader(), err
	case r.Grant != nil:
		m, err := to.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: r.Grant.ID, TTL: r.Grant.TTL})
		return history.Response{TTL: m.GetTTL()}, m.GetHeader(), err
	case r.Revoke != 0:
		m, err := to.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: r.Revoke})
		return history.Response{}, m.GetHeader(), err
	}
	m, err := to.LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: r.TimeToLive, Keys: true})
	if err == nil && m.GrantedTTL == 0 {
		err = rpctypes.ErrGRPCLeaseNotFound
	}
	got := history.Response{TTL: m.GetGrantedTTL(), Left: m.GetTTL()}
	for _, key := range m.GetKeys() {
		got.KVs = append(got.KVs, history.KV{Key: string(key)})
	}
	return got, m.GetHeader(), err
}

// sendRange reads some ranges as a stream. It falls back to Range if the release or the request does not permit that,
// or if a compaction ends the stream.
func (o *operation) sendRange(ctx context.Context, from *member, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	if len(r.RangeEnd) == 0 || !o.OneIn("as a stream", 4) {
		return from.Range(ctx, r)
	}
	whole := &pb.RangeResponse{}
	parts, err := from.RangeStream(o.signed(ctx), r)
	for err == nil {
		var part *pb.RangeStreamResponse
		if part, err = parts.Recv(); err == nil {
			proto.Merge(whole, part.RangeResponse)
		}
	}
	if err == io.EOF {
		return whole, nil
	} else if status.Code(err) == codes.Unimplemented || is(err, rpctypes.ErrGRPCCompacted) {
		return from.Range(ctx, r)
	}
	return nil, err
}
