package main

import (
	"fmt"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// This file checks that etcd refuses what it must refuse. The judge does that for revisions, leases and permissions.

// checkLimits takes a request that etcd has carried out.
func (s settings) checkLimits(r history.Request) {
	var excess string
	switch {
	case s.Scale == 0:
	case r.Put != nil && int64(len(long(r.Put.Value))) > s.RequestBytes:
		excess = "the value " + r.Put.Value
	case r.Txn != nil && int64(len(r.Txn.Then)) > s.TxnOps:
		excess = fmt.Sprint(len(r.Txn.Then), " requests in a transaction")
	case r.Grant != nil && r.Grant.TTL > maxTTL:
		excess = fmt.Sprint("the TTL ", r.Grant.TTL)
	}
	if excess != "" {
		assert(false, "etcd refuses a request above its limit", excess)
	}
}

// writeDuringAlarm sends some transactions, because an alarm is too short to meet many of the other clients.
func (o *operation) writeDuringAlarm() {
	var all sync.WaitGroup
	for i := range pick(o, "transactions", 0, 4, 16) {
		d := draft{o: o}.in("", i)
		request := history.Request{Txn: d.txn(d.keys(), 2)}
		all.Go(func() { _, _ = o.ask(request) })
	}
	all.Wait()
}

// checkAlarm checks that no client has put a key since an alarm began at a revision. Only the operator may raise alarms.
// An alarm that is still there has then lasted for the whole time.
func (o *operation) checkAlarm(since int64) {
	ctx, cancel := o.patience()
	defer cancel()
	at := o.members[o.Server]
	later, _ := at.Range(ctx, rangeRequest(&history.Range{Span: history.Everything(), MinMod: since + 1}))
	if len(later.GetKvs()) == 0 {
		return
	}
	list, _ := at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
	put := later.Kvs[0]
	assert(len(list.GetAlarms()) == 0, "an alarm refuses all puts",
		fmt.Sprintf("it began by revision %d, and %s has %s=%s from revision %d", since, o.Server, put.Key, short(put.Value), put.ModRevision))
}
