package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// drain ends the keep-alives of the client. After the faults, it then waits for what etcd still owes.
// etcd names no deadline, so only a debt that stays the same for long breaks a promise. The simulator repeats the operation.
func drain(o *operation) error {
	const pause, deadline = 500 * time.Millisecond, 20 * time.Second // gRPC needs 12 s to notice a dead connection
	// The judge needs a revision between the last ttl and the end of the lease.
	if o.Final && o.Scale > 0 && len(o.leases) > 0 {
		if _, err := o.ask(history.Request{Range: &history.Range{Span: history.Span{Key: o.Key}}}); err != nil {
			return err
		}
	}
	for _, l := range o.leases {
		l.abandon()
	}
	for o.Final && o.Scale > 0 {
		promise := "a lease without keep-alives ends after the faults"
		debt, err := o.leaseDebt()
		if debt == "" {
			promise, debt = "a watch catches up after the faults", o.watchDebt()
		}
		if err != nil || debt == "" {
			return err
		}
		if o.waited[debt] >= deadline {
			assert(false, promise, debt)
			return nil
		}
		time.Sleep(pause)
		o.waited[debt] += pause
	}
	return nil
}

// leaseDebt names a key that still has a short lease of this client. A new leader renews all leases, so the text has the term.
func (o *operation) leaseDebt() (string, error) {
	m, err := o.members[o.Server].Range(o.ctx, rangeRequest(&history.Range{Span: history.Everything()}))
	for _, kv := range m.GetKvs() {
		if slices.Contains(o.shortLeases, kv.Lease) {
			return fmt.Sprintf("%s still has lease %d in term %d", kv.Key, kv.Lease, m.Header.GetRaftTerm()), nil
		}
	}
	return "", err
}

// watchDebt names a watch on an open stream that lacks a change which the client has seen in another way.
func (c *client) watchDebt() string {
	c.Lock()
	defer c.Unlock()
	for _, key := range slices.Sorted(maps.Keys(c.seen)) {
		e := history.Event{KV: c.seen[key], Deleted: c.seen[key].Version == 0}
		for _, s := range c.streams {
			for _, w := range s.watchers {
				if s.wire != nil && w.Wants(e) && w.Start > 0 && w.Start <= e.Mod {
					return fmt.Sprintf("a watch at %s waits for revision %d, but %s has changed in revision %d", s.server, w.Start, key, e.Mod)
				}
			}
		}
	}
	return ""
}
