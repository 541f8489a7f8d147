package main

import (
	"context"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// maxLeases bounds the leases that a client uses. It lets older ones expire.
const maxLeases = 3

// In seconds: the longest TTL whose end a run waits for, and the longest one that etcd grants.
const shortTTL, maxTTL = 5, 9_000_000_000

// lease is a lease that this client was granted. It may have ended.
type lease struct {
	id      int64
	abandon context.CancelFunc // ends its keep-alives
}

// grant makes a lease, and attaches a key that no other request puts. So a watch shows when the lease ends.
func grant(o *operation) error {
	o.Lock()
	o.lastID++
	id := o.lastID
	o.Unlock()
	d := o.leaseDraft()
	ttl := pick[int64](o, "ttl", 2, 1, 3, shortTTL)
	if d.atEdge("any ttl", 4) {
		ttl = d.size("seconds", maxTTL)
	}
	if ttl <= shortTTL {
		o.shortLeases = append(o.shortLeases, id)
	}
	got, err := o.call(history.Call{Server: o.Server, User: d.user, Request: history.Request{Grant: &history.Grant{ID: id, TTL: ttl}}})
	if got == nil {
		return err
	}
	ctx, abandon := context.WithCancel(context.Background())
	if o.leases = append(o.leases, &lease{id, abandon}); len(o.leases) > maxLeases {
		o.leases[0].abandon()
		o.leases = o.leases[1:]
	}
	if !o.OneIn("no keep-alives", 4) {
		go o.keepAlive(ctx, id, o.Server, time.Duration(got.TTL)*time.Second/pick[time.Duration](o, "keep-alives in a ttl", 3, 3, 6, 1))
	}
	key := fmt.Sprint("lease/", id)
	if d.user != "" {
		key = o.Key + "/" + key
	}
	return d.send(history.Request{Put: &history.Put{Key: key, Value: o.Value, Lease: id}})
}

func revoke(o *operation) error {
	d := o.leaseDraft()
	if d.lease == 0 {
		return nil
	}
	return d.send(history.Request{Revoke: d.lease})
}

func timeToLive(o *operation) error {
	d := o.leaseDraft()
	if d.lease == 0 {
		return nil
	}
	return d.send(history.Request{TimeToLive: d.lease})
}

// leaseDraft leaves the leases to root in a run without a scale.
func (o *operation) leaseDraft() draft {
	if o.Scale == 0 {
		return draft{o: o, lease: o.someLease()}
	}
	return o.draft("")
}

// someLease returns an ID near one that was just involved, or a lease of the client, the newest one first, or 0.
func (o *operation) someLease() int64 {
	if near, ok := o.Near("lease near", kindLease); ok {
		return near
	}
	if len(o.leases) == 0 {
		return 0
	}
	return o.leases[len(o.leases)-1-o.Choose("which lease", len(o.leases))].id
}

// keepAlive renews a lease until a server says that it has ended. After an error, it turns to the next server.
func (c *client) keepAlive(ctx context.Context, id int64, server string, interval time.Duration) {
	for pause := interval; sleep(ctx, pause); {
		sent := time.Now()
		ttl, err := c.renew(ctx, id, c.members[server])
		if err != nil {
			server, pause = c.after(server), 100*time.Millisecond
			continue
		} else if ttl <= 0 {
			return
		}
		c.Lock()
		c.background.renew(history.Renewal{Server: server, Lease: id, TTL: ttl}, sent)
		c.Unlock()
		pause = interval
	}
}

func (c *client) renew(ctx context.Context, id int64, at *member) (ttl int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	wire, err := at.LeaseKeepAlive(c.signed(ctx))
	if err != nil {
		return 0, err
	}
	_ = wire.Send(&pb.LeaseKeepAliveRequest{ID: id}) // Recv has the error
	m, err := wire.Recv()
	c.logInAfter(ctx, err, at)
	return m.GetTTL(), err
}
