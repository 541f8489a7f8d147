package judge

import (
	"testing"
	"time"

	. "raftsim/scenarios/hosted/examples/etcd/history"
)

func TestLeases(t *testing.T) {
	attach := func(key string) step { return asks(Request{Put: &Put{Key: key, Value: key, Lease: 7}}) }
	with := func(steps ...step) []step {
		grant := asks(Request{Grant: &Grant{ID: 7, TTL: 2}}).gets(Response{Revision: 1, TTL: 2})
		return append([]step{grant, attach("a").at(2), attach("b").at(3)}, steps...)
	}
	sees := func(all ...Event) step { return watches(Watch{Span: Everything(), Start: 4}, events(all...)) }
	expires, revoke, ttl := sees(gone("a", 4), gone("b", 4)), asks(Request{Revoke: 7}), asks(Request{TimeToLive: 7})
	renews := step{Report: Report{Renewals: []Renewal{{Server: "n1", Lease: 7, TTL: 2}}}}
	settled := func(revision int64) step { return get("z").finds(revision).finally() }
	lists := func(kvs ...KV) step { return ttl.gets(Response{TTL: 2, KVs: kvs}).finally() }
	a, b := KV{Key: "a"}, KV{Key: "b"}
	tell(t,
		legal("a lease is named before its grant", append([]step{revoke.refused(NoLease)}, with()...)...),
		legal("all keys after the faults", with(settled(3), lists(b, a), settled(3))...),
		legal("a key leaves meanwhile", with(settled(3), put("b", "1").at(4), lists(a, b), settled(4))...),
		legal("it is revoked meanwhile", with(settled(3), revoke.at(4), expires, lists(a), settled(4))...),
		breaks("time-to-live-has-the-keys", "a key is missing", with(settled(3), lists(a), settled(3))...),
		breaks("time-to-live-has-the-keys", "a key has left", with(put("b", "1").at(4), settled(4), lists(a, b), settled(4))...),
		breaks("time-to-live-has-the-keys", "the lease is missing", with(settled(3), ttl.refused(NoLease).finally(), settled(3))...),
		breaks("expired-lease-stays-expired", "it is found after a revoke", with(revoke.at(4), expires, settled(4), lists())...),
		legal("a lease expires", with(expires.after(2*time.Second))...),
		legal("a lease is revoked", with(revoke.at(4), expires)...),
		legal("a lease may be revoked", with(revoke, expires)...),
		legal("an old member does not know it", with(ttl.refused(NoLease))...),
		story{name: "a clock is wrong", steps: with(expires), faults: []string{"clock"}, omits: "faults of the clocks"},
		story{name: "a wrong clock revives no lease", steps: with(expires, renews.after(time.Second)), faults: []string{"clock"}, breaks: []string{"expired-lease-stays-expired"}},
		legal("an unfinished operation may revoke it", with(unfinished(), expires)...).omitting("within an operation"),
		breaks("lease-lasts-its-ttl", "an unfinished operation began later", with(expires, unfinished())...),
		breaks("expired-lease-stays-expired", "it is revoked after its end", with(expires.after(2*time.Second), revoke.at(4).after(time.Second))...),
		breaks("time-to-live-is-true", "a keep-alive has another TTL", with(step{Report: Report{Renewals: []Renewal{{Server: "n1", Lease: 7, TTL: 1}}}})...),
		breaks("time-to-live-is-true", "it has another TTL", with(ttl.gets(Response{TTL: 3}))...),
		breaks("lease-lasts-its-ttl", "it expires early", with(expires.after(time.Second))...),
		breaks("lease-lasts-its-ttl", "a keep-alive does not help", with(renews.after(time.Second), expires.after(time.Second))...),
		breaks("lease-lasts-its-ttl", "a put does not find it", with(attach("c").refused(NoLease))...),
		breaks("expired-lease-stays-expired", "a late keep-alive is confirmed", with(expires.after(2*time.Second), renews)...),
		breaks("lease-takes-its-keys", "the keys stay", with(revoke.at(3))...),
		breaks("lease-takes-its-keys", "a key is attached later", with(expires.after(2*time.Second), attach("c").at(5))...),
		breaks("change-has-a-cause", "one key stays", with(sees(gone("a", 4)).after(2*time.Second))...),
		legal("a time to live", with(ttl.gets(Response{TTL: 2, Left: 3, KVs: []KV{{Key: "a"}}}))...),
		breaks("time-to-live-is-true", "it is endless", with(ttl.gets(Response{TTL: 2, Left: 1 << 33}))...),
		breaks("time-to-live-is-true", "it has another key", with(ttl.gets(Response{TTL: 2, KVs: []KV{{Key: "z"}}}))...),
	)
}

func TestLeasesAndWatchesOfUsers(t *testing.T) {
	facts := []Fact{{}, {User: "ann", Role: "red"}, {Role: "red", Prefix: "a"}, {Role: "red", Prefix: "a", Write: true}}
	permit := step{Report: Report{AuthChanges: []AuthChange{{Set: facts}}}}
	grant, revoke := asks(Request{Grant: &Grant{ID: 7, TTL: 2}}).at(1), asks(Request{Revoke: 7}).as("ann").at(3)
	attach := func(key string) step { return asks(Request{Put: &Put{Key: key, Lease: 7}}).at(2) }
	watch := func(span Span) step { return asks(Request{Watch: &span}).as("ann").at(1) }
	mayDelete := func(key string) step { return asks(Request{Delete: &Delete{Span: Span{Key: key}}}) }
	sees := watches(Watch{Span: Everything(), Start: 3}, events(gone("b", 3)))
	tell(t,
		legal("a revoke of her key", permit, grant, attach("a"), revoke),
		breaks("permission-is-needed", "a revoke of another key", permit, grant, attach("b"), revoke),
		breaks("permission-is-needed", "a watch sees that revoke", permit, grant, attach("b"), revoke, sees),
		legal("the other key is deleted first", permit, grant, attach("b"), deleted("b", 3), revoke),
		legal("it may be deleted first", permit, grant, attach("b"), mayDelete("b"), revoke),
		legal("a watch sees that delete", permit, grant, attach("b"), mayDelete("b"), revoke, sees),
		breaks("permission-is-needed", "a third key may be deleted", permit, grant, attach("b"), mayDelete("c"), revoke),
		breaks("permission-is-needed", "the delete begins later", permit, grant, attach("b"), revoke, mayDelete("b")),
		legal("a watch of her keys", permit, watch(Prefix("a"))),
		breaks("permission-is-needed", "a watch of other keys", permit, watch(Prefix("b"))),
		breaks("permission-is-needed", "a watch beyond her keys", permit, watch(Span{Key: "a", End: Open})),
		legal("a read beyond her keys is denied", permit, read(Range{Span: Span{Key: "a", End: "l"}}).as("ann").refused(Denied)),
	)
}
