package judge

import (
	"cmp"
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
		granted := slices.ContainsFunc(lives[LeaseOf(c.Request)], func(l life) bool { return l.in == c.in || l.in.Return < c.in.Call })
		switch {
		case c.Grant != nil && c.Response != nil:
			lives[c.Grant.ID] = append(lives[c.Grant.ID], life{c.in.Began, time.Duration(max(c.Grant.TTL, c.Response.TTL)) * time.Second, c.Server, c.in})
		case c.Revoke != 0 && c.Response != nil:
			r.endings = append(r.endings, ending{c.Revoke, c.Response.Revision, c.in.Ended, c.in})
		case c.Refusal == history.NoLease && c.linearizable() && granted:
			revision, _ := r.ceiling(c.in)
			r.endings = append(r.endings, ending{LeaseOf(c.Request), revision, c.in.Ended, c.in})
		}
	}
	r.checkTimesToLive(lives)
	for _, in := range r.reports {
		for _, n := range in.Renewals {
			if l := lives[n.Lease]; len(l) > 0 && l[0].ttl != time.Duration(n.TTL)*time.Second {
				r.broken("time-to-live-is-true", of(in, l[0].in), "%s renewed lease %d for %ds, but %v had been granted %v", n.Server, n.Lease, n.TTL, l[0].in, l[0].ttl)
			}
			lives[n.Lease] = append(lives[n.Lease], life{in.Ended - n.Ago, time.Duration(n.TTL) * time.Second, n.Server, in})
		}
	}
	for _, e := range r.endings {
		r.checkKeysEnd(e)
		r.checkRevokes(e)
		if at, asked := revoked[e.lease]; !asked || at > e.by {
			r.checkExpiry(e, lives[e.lease])
		}
	}
}

func (r *run) checkKeysEnd(e ending) {
	for n := e.revision; n > 0 && n < int64(len(r.revisions)); n++ {
		if left := r.revisions[n].keys.attachedTo(e.lease); len(left) > 0 {
			r.broken("lease-takes-its-keys", of(e.in, r.revisions[n].cause), "lease %d had ended by revision %d, but revision %d has %s", e.lease, e.revision, n, keyText(&left[0]))
			return
		}
	}
}

// checkRevokes checks that no client can revoke a lease after its end.
func (r *run) checkRevokes(e ending) {
	for _, c := range r.calls {
		if c.Revoke == e.lease && c.Revoke != 0 && c.Response != nil && c.in != e.in && c.in.Began > e.by {
			r.broken("expired-lease-stays-expired", of(c.in, e.in), "%v succeeded at %s, but that lease had ended by %s", c, timeText(c.in.Ended), timeText(e.by))
		}
	}
}

// checkExpiry checks a lease that has ended although no client had revoked it. A TTL means nothing on a wrong clock.
func (r *run) checkExpiry(e ending, lives []life) {
	for _, l := range lives {
		switch {
		case l.sent+l.ttl <= e.by || r.excused(e.in):
		case l.sent > e.by:
			r.broken("expired-lease-stays-expired", of(l.in, e.in), "%s confirmed a keep-alive that %s sent at %s, but lease %d had expired by %s", l.server, l.in.Client, timeText(l.sent), e.lease, timeText(e.by))
		case slices.Contains(r.faults, "clock"):
			r.leaveOut("a lease expired early in a run with faults of the clocks")
		default:
			r.broken("lease-lasts-its-ttl", of(e.in, l.in), "lease %d had expired by %s, but %s had confirmed a TTL of %v for a request that %s sent at %s", e.lease, timeText(e.by), l.server, l.ttl, l.in.Client, timeText(l.sent))
		}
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
		stranger := slices.IndexFunc(got.KVs, func(kv history.KV) bool { return !attached[history.KV{Key: kv.Key, Lease: c.TimeToLive}] })
		if time.Duration(got.TTL)*time.Second != grant.ttl || got.Left > got.TTL+extension {
			r.broken("time-to-live-is-true", of(c.in, grant.in), "%v got %ds left of %ds, but %v had been granted %v", c, got.Left, got.TTL, grant.in, grant.ttl)
		} else if stranger >= 0 && !r.excused(c.in) {
			r.broken("time-to-live-is-true", of(c.in, grant.in), "%v got the key %s, but no client had put it with that lease", c, got.KVs[stranger].Key)
		}
	}
}

// checkSettledLeases checks each final ttl. Its client has read at all members since its first final operation. So
// no member is behind that moment, whichever answers.
func (r *run) checkSettledLeases() {
	for _, c := range r.calls {
		if c.TimeToLive == 0 || !c.in.Final {
			continue
		}
		first := r.reports[slices.IndexFunc(r.reports, func(in *report) bool { return in.Final && in.Client == c.in.Client })]
		for _, e := range r.endings {
			if e.lease == c.TimeToLive && e.by < first.Began && c.Response != nil {
				r.broken("expired-lease-stays-expired", of(c.in, e.in), "%v found it after the faults, but it had ended by %s", c, timeText(e.by))
			}
		}
		got := slices.Clone(cmp.Or(c.Response, &history.Response{}).KVs)
		slices.SortFunc(got, func(a, b history.KV) int { return cmp.Compare(a.Key, b.Key) })
		from := r.floor(first).revision
		to, _ := r.ceiling(c.in)
		const unsure = "the keys of a lease may have changed during its last ttl, so the judge did not compare them"
		if from > to || !r.knows(to) {
			r.leaveOut(unsure)
			continue
		}
		want := r.revisions[to].keys.attachedTo(c.TimeToLive)
		differs := func(at revision) bool { return !at.known || !slices.Equal(at.keys.attachedTo(c.TimeToLive), want) }
		sameKey := func(a, b history.KV) bool { return a.Key == b.Key }
		if slices.ContainsFunc(r.revisions[from:to], differs) {
			r.leaveOut(unsure)
		} else if !slices.EqualFunc(got, want, sameKey) {
			name := func(kv history.KV) string { return kv.Key }
			r.broken("time-to-live-has-the-keys", of(c.in), "%v got %s after the faults, but the lease has %s", c, listText(got, name), listText(want, name))
		}
	}
}
