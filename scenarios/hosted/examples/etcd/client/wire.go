package main

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// This file translates between package history and the messages of etcd.

// long returns the bytes of a value. In a history, "c1-7+500" stands for "c1-7" and 500 plus signs. Both forms sort alike.
func long(value string) []byte {
	text, size, _ := strings.Cut(value, "+")
	n, _ := strconv.Atoi(size)
	return append([]byte(text), bytes.Repeat([]byte("+"), n)...)
}

// short undoes long. A value that long cannot have made appears as its checksum.
func short(value []byte) string {
	text, rest, _ := bytes.Cut(value, []byte("+"))
	switch {
	case len(text) > 40 || bytes.Count(rest, []byte("+")) < len(rest):
		return fmt.Sprintf("%d bytes with the checksum %x", len(value), crc32.ChecksumIEEE(value))
	case len(text) < len(value):
		return fmt.Sprintf("%s+%d", text, len(value)-len(text))
	}
	return string(text)
}

func rangeRequest(r *history.Range) *pb.RangeRequest {
	m := &pb.RangeRequest{
		Key: []byte(r.Key), RangeEnd: []byte(r.End), Revision: r.Revision, Limit: r.Limit,
		Serializable: r.Serializable, KeysOnly: r.KeysOnly, CountOnly: r.CountOnly,
		MinModRevision: r.MinMod, MaxModRevision: r.MaxMod, MinCreateRevision: r.MinCreate, MaxCreateRevision: r.MaxCreate,
	}
	if r.SortBy != "" {
		m.SortTarget, m.SortOrder = pb.RangeRequest_SortTarget(pb.RangeRequest_SortTarget_value[string(r.SortBy)]), pb.RangeRequest_ASCEND
	}
	if r.Descend {
		m.SortOrder = pb.RangeRequest_DESCEND
	}
	return m
}

func putRequest(p *history.Put) *pb.PutRequest {
	return &pb.PutRequest{Key: []byte(p.Key), Value: long(p.Value), Lease: p.Lease, PrevKv: p.PrevKV, IgnoreValue: p.IgnoreValue, IgnoreLease: p.IgnoreLease}
}

func deleteRequest(d *history.Delete) *pb.DeleteRangeRequest {
	return &pb.DeleteRangeRequest{Key: []byte(d.Key), RangeEnd: []byte(d.End), PrevKv: d.PrevKV}
}

func txnRequest(t *history.Txn) *pb.TxnRequest {
	m := &pb.TxnRequest{Success: requestOps(t.Then), Failure: requestOps(t.Else)}
	for _, c := range t.If {
		one := &pb.Compare{
			Key: []byte(c.Key), RangeEnd: []byte(c.End),
			Target: pb.Compare_CompareTarget(pb.Compare_CompareTarget_value[string(c.Field)]), Result: pb.Compare_CompareResult(pb.Compare_CompareResult_value[c.Is]),
		}
		switch c.Field {
		case history.Value:
			one.TargetUnion = &pb.Compare_Value{Value: long(c.With.Value)}
		case history.Version:
			one.TargetUnion = &pb.Compare_Version{Version: c.With.Version}
		case history.Create:
			one.TargetUnion = &pb.Compare_CreateRevision{CreateRevision: c.With.Create}
		case history.Mod:
			one.TargetUnion = &pb.Compare_ModRevision{ModRevision: c.With.Mod}
		case history.Lease:
			one.TargetUnion = &pb.Compare_Lease{Lease: c.With.Lease}
		}
		m.Compare = append(m.Compare, one)
	}
	return m
}

func requestOps(requests []history.Request) (all []*pb.RequestOp) {
	for _, r := range requests {
		op := &pb.RequestOp{}
		switch {
		case r.Range != nil:
			op.Request = &pb.RequestOp_RequestRange{RequestRange: rangeRequest(r.Range)}
		case r.Put != nil:
			op.Request = &pb.RequestOp_RequestPut{RequestPut: putRequest(r.Put)}
		case r.Delete != nil:
			op.Request = &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: deleteRequest(r.Delete)}
		default:
			op.Request = &pb.RequestOp_RequestTxn{RequestTxn: txnRequest(r.Txn)}
		}
		all = append(all, op)
	}
	return all
}

func watchRequest(w history.Watch) *pb.WatchRequest {
	m := &pb.WatchCreateRequest{
		WatchId: w.ID, Key: []byte(w.Key), RangeEnd: []byte(w.End), StartRevision: w.Start,
		PrevKv: w.PrevKV, Fragment: w.Fragment, ProgressNotify: w.Notify,
	}
	if w.NoPut {
		m.Filters = append(m.Filters, pb.WatchCreateRequest_NOPUT)
	}
	if w.NoDelete {
		m.Filters = append(m.Filters, pb.WatchCreateRequest_NODELETE)
	}
	return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: m}}
}

// rangeResponse leaves out the leases with KeysOnly, because only some releases send them.
func rangeResponse(m *pb.RangeResponse, r *history.Range) history.Response {
	got := history.Response{KVs: keyValues(m.GetKvs()...), Count: m.GetCount(), More: m.GetMore()}
	for i := range got.KVs {
		if r != nil && r.KeysOnly {
			got.KVs[i].Lease = 0
		}
	}
	return got
}

func putResponse(m *pb.PutResponse) history.Response {
	return history.Response{KVs: keyValues(m.GetPrevKv())}
}

func deleteResponse(m *pb.DeleteRangeResponse) history.Response {
	return history.Response{KVs: keyValues(m.GetPrevKvs()...), Count: m.GetDeleted()}
}

func txnResponse(m *pb.TxnResponse, t *history.Txn) history.Response {
	got := history.Response{Succeeded: m.GetSucceeded()}
	var requests []history.Request
	if t != nil {
		if requests = t.Else; got.Succeeded {
			requests = t.Then
		}
	}
	for i, op := range m.GetResponses() {
		var r history.Request
		if i < len(requests) {
			r = requests[i]
		}
		switch {
		case op.GetResponseRange() != nil:
			got.Responses = append(got.Responses, rangeResponse(op.GetResponseRange(), r.Range))
		case op.GetResponsePut() != nil:
			got.Responses = append(got.Responses, putResponse(op.GetResponsePut()))
		case op.GetResponseDeleteRange() != nil:
			got.Responses = append(got.Responses, deleteResponse(op.GetResponseDeleteRange()))
		default:
			got.Responses = append(got.Responses, txnResponse(op.GetResponseTxn(), r.Txn))
		}
	}
	return got
}

func keyValues(all ...*mvccpb.KeyValue) (kvs []history.KV) {
	for _, m := range all {
		if m != nil {
			kvs = append(kvs, keyValue(m))
		}
	}
	return kvs
}

func keyValue(m *mvccpb.KeyValue) history.KV {
	return history.KV{Key: string(m.GetKey()), Value: short(m.GetValue()), Create: m.GetCreateRevision(), Mod: m.GetModRevision(), Version: m.GetVersion(), Lease: m.GetLease()}
}

func event(m *mvccpb.Event) history.Event {
	e := history.Event{KV: keyValue(m.Kv), Deleted: m.Type == mvccpb.Event_DELETE}
	if m.PrevKv != nil {
		e.Prev = new(keyValue(m.PrevKv))
	}
	return e
}
