package judge

import (
	"slices"
	"time"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// ending shows that a lease has ended.
type ending struct {
	lease    int64
	revision int64         // it had ended at this revision; 0 if that is not known
	by       time.Duration // and at this time
	in       *report
}

// life says that a lease lives for a TTL after a client has sent a grant or a keep-alive.
type life struct {
	sent   time.Duration
	ttl    time.Duration
	server string
	in     *report
}

// checkLeases checks that a lease lasts for its TTL, and that its keys end with it.
func (r *run) checkLeases() {
	lives, revoked := map[int64][]life{}, map[int64]time.Duration{}
	for _, c := range r.calls {
		if _, earlier := revoked[c.Revoke]; c.Revoke != 0 && c.Refusal == "" && !earlier {
			revoked[c.Revoke] = c.in.Began
		}
		switch {
		case c.Grant != nil && c.Response != nil:
			lives[c.Grant.ID] = append(lives[c.Grant.ID], life{c.in.Began, time.Duration(max(c.Grant.TTL, c.Response.TTL)) * time.Second, c.Server, c.in})
		case c.Revoke != 0 && c.Response != nil:
			r.endings = append(r.endings, ending{c.Revoke, c.Response.Revision, c.in.Ended, c.in})
		case c.Refusal == history.NoLease && c.linearizable():
			revision, _ := r.ceiling(c.in)
			r.endings = append(r.endings, ending{c.lease(), revision, c.in.Ended, c.in})
		}
	}
	r.checkTimesToLive(lives)
	for _, in := range r.reports {
		for _, n := range in.Renewals {
			lives[n.Lease] = append(lives[n.Lease], life{in.Ended - n.Ago, time.Duration(n.TTL) * time.Second, n.Server, in})
		}
	}
	for _, e := range r.endings {
		r.checkKeysEnd(e)
		if at, asked := revoked[e.lease]; !r.unfinished && (!asked || at > e.by) {
			r.checkExpiry(e, lives[e.lease])
		}
	}
}

func (r *run) checkKeysEnd(e ending) {
	for n := e.revision; n > 0 && n < int64(len(r.revisions)); n++ {
		if left := r.revisions[n].keys.attachedTo(e.lease); len(left) > 0 {
			r.broken("lease-takes-its-keys", of(e.in, r.revisions[n].cause), "lease %d had ended at revision %d, but revision %d has %s", e.lease, e.revision, n, show(left))
			return
		}
	}
}

// checkExpiry checks a lease that has ended although no client had revoked it. A TTL means nothing on a wrong clock.
func (r *run) checkExpiry(e ending, lives []life) {
	const clockExcuse = "a lease expired early in a run with faults of the clocks"
	at := slices.IndexFunc(lives, func(l life) bool { return l.sent+l.ttl > e.by })
	if at < 0 {
		return
	}
	switch l := lives[at]; {
	case l.sent > e.by:
		r.broken("expired-lease-stays-expired", of(l.in, e.in), "lease %d had expired at %v, but %s confirmed a keep-alive that was sent at %v", e.lease, e.by, l.server, l.sent)
	case !slices.Contains(r.faults, "clock"):
		r.broken("lease-lasts-its-ttl", of(e.in, l.in), "lease %d had expired at %v, but %s gave it %v in answer to a request of %v", e.lease, e.by, l.server, l.ttl, l.sent)
	case !slices.Contains(r.leftOut, clockExcuse):
		r.leftOut = append(r.leftOut, clockExcuse)
	}
}

// checkTimesToLive checks what members say about granted leases. These answers may be old. A new leader adds its
// election timeout to each lease, so the time that is left may be somewhat above the TTL.
func (r *run) checkTimesToLive(grants map[int64][]life) {
	const extension = 60 // seconds; more than any election timeout and any step of a clock
	attached := map[history.KV]bool{}
	for _, c := range r.calls {
		for _, part := range parts(c.Request) {
			if part.Put != nil {
				attached[history.KV{Key: part.Put.Key, Lease: part.Put.Lease}] = true
			}
		}
	}
	for _, c := range r.calls {
		if len(grants[c.TimeToLive]) == 0 || c.Response == nil {
			continue
		}
		grant, got := grants[c.TimeToLive][0], c.Response
		stranger := slices.ContainsFunc(got.KVs, func(kv history.KV) bool { return !attached[history.KV{Key: kv.Key, Lease: c.TimeToLive}] })
		if time.Duration(got.TTL)*time.Second != grant.ttl || got.Left > got.TTL+extension || stranger && !r.unfinished {
			r.broken("time-to-live-is-true", of(c.in, grant.in), "%s says %s about lease %d, which was granted for %v", c.Server, show(got), c.TimeToLive, grant.ttl)
		}
	}
}
