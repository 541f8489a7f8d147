package judge

import (
	"testing"

	. "raftsim/scenarios/hosted/examples/etcd/history"
)

func TestOrder(t *testing.T) {
	a := fresh("a", "1", 2)
	old := read(Range{Span: Span{Key: "a"}, Serializable: true})
	keep := asks(Request{Put: &Put{Key: "a", IgnoreValue: true}})
	tell(t,
		legal("a read sees a write", put("a", "1").at(2), get("a").finds(2, a)),
		legal("a read overlaps a write", put("a", "1").at(2), get("a").finds(1).overlapping()),
		legal("a serializable read is old", put("a", "1").at(2), old.finds(1)),
		legal("overlapping writes have any order", put("a", "1").at(3), put("b", "2").at(2).overlapping()),
		breaks("read-is-current", "a read misses a write", put("a", "1").at(2), get("a").finds(1)),
		breaks("read-is-current", "a value that was read is lost", put("a", "1"), old.finds(2, a), get("a").finds(1)),
		breaks("read-is-current", "an event is lost", put("a", "1"), witnessed(Event{KV: a}), get("a").finds(1)),
		breaks("revision-rises", "a later write has a lower revision", put("z", "0"), put("a", "1").at(3), put("b", "2").at(2)).
			saying("c1#3 put b=2 at n1 got revision 2, but c1#2 had seen revision 3 at n1"),
		breaks("read-is-current", "a notified revision is lost", put("a", "1"), watches(Watch{Span: Span{Key: "b"}, Start: 1}, Delivery{Progress: 2}), get("a").finds(1)),
		breaks("revision-rises", "two writes share a revision", put("a", "1").at(2), put("b", "2").at(2).overlapping()),
		legal("a key is missing", keep.refused(NoKey), put("a", "1").at(2)),
		breaks("read-is-current", "a key is not missing", put("a", "1").at(2), keep.refused(NoKey), get("a").finds(2, a)),
		legal("a revision is in the future", compact(2).refused(FutureRevision), put("a", "1").at(2)),
		breaks("read-is-current", "a revision is not in the future", put("a", "1").at(2), compact(2).refused(FutureRevision)),
	)
}

func TestUnknownOutcomes(t *testing.T) {
	a, again := fresh("a", "1", 2), KV{Key: "a", Value: "1", Create: 2, Mod: 4, Version: 3}
	between := KV{Key: "a", Value: "2", Create: 2, Mod: 3, Version: 2}
	tell(t,
		legal("a write never takes effect", put("a", "1"), get("a").finds(1)),
		legal("a write takes effect late", put("a", "1"), get("a").finds(1), witnessed(Event{KV: a}), get("a").finds(2, a)),
		breaks("answer-fits-revision", "a read lacks it", put("a", "1"), witnessed(Event{KV: a}), get("a").finds(2)).
			saying("c1#3 get a at n1 got no key, but the writes up to revision 2 give a=1 (created 2, modified 2, version 1)"),
		breaks("answer-fits-revision", "a serializable read lacks it", put("a", "1").at(2), read(Range{Span: Span{Key: "a"}, Serializable: true}).finds(2)),
		breaks("answer-fits-revision", "a read of the future", read(Range{Span: Span{Key: "a"}, Revision: 2}).finds(1)),
		breaks("change-has-a-cause", "no client wrote the value", put("a", "9"), witnessed(Event{KV: a})),
		breaks("change-has-a-cause", "a refused write takes effect", put("a", "1").refused(NoLease), witnessed(Event{KV: a})),
		breaks("change-has-a-cause", "the write began too late", witnessed(Event{KV: a}), put("a", "1")),
		breaks("change-has-a-cause", "a write takes effect twice", put("a", "1"), put("a", "2").at(3), get("b"), witnessed(Event{KV: a}, Event{KV: between}, Event{KV: again})),
		breaks("change-has-a-cause", "the revision leaps", put("a", "1").at(1<<40)),
		breaks("answer-fits-revision", "a read of all keys ends a gap", put("a", "1"), read(Range{Span: Everything()}).finds(2, a), put("b", "2").at(3), get("a").finds(3)),
	)
}

func TestGaps(t *testing.T) {
	a := fresh("a", "1", 2)
	tell(t,
		legal("a revision has no witness", put("a", "1"), get("a").finds(2, a)).omitting("no watch saw"),
		breaks("change-has-a-cause", "two revisions have one cause", put("a", "1"), get("a").finds(3, a)).
			saying("c1#2 had seen revision 3 at n1, but no request and no end of a lease is left to make revision 3"),
		breaks("change-has-a-cause", "the cause comes too late", get("a").finds(2, a), put("a", "1")),
		breaks("change-has-a-cause", "a progress notification leaps", watches(Watch{Span: Span{Key: "a"}, Start: 1}, Delivery{Progress: 9})),
		legal("an unfinished operation explains a change", unfinished(), witnessed(Event{KV: a})).omitting("within an operation"),
		breaks("change-has-a-cause", "it explains no earlier one", put("a", "9"), witnessed(Event{KV: a}), unfinished()),
		breaks("change-has-a-cause", "it explains no leap", unfinished(), put("a", "1").at(1<<40)),
	)
}

func TestRanges(t *testing.T) {
	a, b, c := fresh("a", "3", 2), fresh("b", "1", 3), fresh("c", "2", 4)
	for name, one := range map[string]struct {
		Range
		right, wrong Response
	}{
		"limit":        {Range{Limit: 2}, Response{KVs: []KV{a, b}, Count: 3, More: true}, Response{KVs: []KV{a, b}, Count: 3}},
		"sort":         {Range{SortBy: Value, Descend: true}, Response{KVs: []KV{a, c, b}, Count: 3}, Response{KVs: []KV{b, c, a}, Count: 3}},
		"equal keys":   {Range{SortBy: Version, Limit: 2}, Response{KVs: []KV{c, a}, Count: 3, More: true}, Response{KVs: []KV{c, c}, Count: 3, More: true}},
		"count only":   {Range{CountOnly: true}, Response{Count: 3}, Response{Count: 2}},
		"keys only":    {Range{KeysOnly: true, MinMod: 4}, Response{KVs: []KV{fresh("c", "", 4)}, Count: 3}, Response{KVs: []KV{c}, Count: 3}},
		"filters":      {Range{MinCreate: 3, MaxMod: 3}, Response{KVs: []KV{b}, Count: 3}, Response{KVs: []KV{b, c}, Count: 3}},
		"old revision": {Range{Revision: 2}, Response{KVs: []KV{a}, Count: 1}, Response{KVs: []KV{a, b}, Count: 2}},
	} {
		one.Span, one.right.Revision, one.wrong.Revision = Everything(), 4, 4
		with := func(got Response) []step {
			return []step{put("a", "3").at(2), put("b", "1").at(3), put("c", "2").at(4), read(one.Range).gets(got)}
		}
		tell(t, legal(name, with(one.right)...), breaks("answer-fits-revision", name, with(one.wrong)...))
	}
}

func TestTransactions(t *testing.T) {
	a := fresh("a", "1", 2)
	when := func(key string, field Field, is string, with KV) step {
		return asks(Request{Txn: &Txn{If: []Compare{{Span: Span{Key: key}, Field: field, Is: is, With: with}}, Then: []Request{puts("b", "2")}}})
	}
	yes, no := Response{Revision: 3, Succeeded: true, Responses: []Response{{}}}, Response{Revision: 2}
	nested := asks(Request{Txn: &Txn{Then: []Request{puts("a", "1"), {Txn: &Txn{
		If: []Compare{{Span: Span{Key: "a"}, Field: Version, Is: "EQUAL"}}, Then: []Request{{Range: &Range{Span: Span{Key: "a"}}}},
	}}}}})
	inner := func(r Response) Response {
		return Response{Revision: 2, Succeeded: true, Responses: []Response{{}, {Succeeded: true, Responses: []Response{r}}}}
	}
	tell(t,
		legal("a true comparison", put("a", "1").at(2), when("a", Mod, "EQUAL", a).gets(yes)),
		legal("a false comparison", put("a", "1").at(2), when("a", Version, "GREATER", a).gets(no)),
		legal("a missing key has no value", put("a", "1").at(2), when("z", Value, "NOT_EQUAL", a).gets(no)),
		legal("a missing key has the revision 0", put("a", "1").at(2), when("z", Create, "LESS", a).gets(yes)),
		breaks("answer-fits-revision", "the wrong branch writes", put("a", "1").at(2), when("a", Mod, "LESS", a).gets(yes)),
		breaks("answer-fits-revision", "the wrong branch reads", put("a", "1").at(2), when("a", Value, "EQUAL", a).gets(no)),
		legal("a range sees an earlier put, and a comparison does not", nested.gets(inner(Response{KVs: []KV{a}, Count: 1}))),
		breaks("answer-fits-revision", "a range misses an earlier put", nested.gets(inner(Response{}))),
		breaks("answer-fits-revision", "no previous value", put("a", "1").at(2), asks(Request{Put: &Put{Key: "a", PrevKV: true}}).at(3)),
		breaks("answer-fits-revision", "a missing key is deleted", deleted("a", 2)),
	)
}

func TestCompaction(t *testing.T) {
	past, a := read(Range{Span: Span{Key: "a"}, Revision: 2}), fresh("a", "1", 2)
	with := func(steps ...step) []step { return append([]step{put("a", "1").at(2), put("b", "2").at(3)}, steps...) }
	tell(t,
		legal("history is compacted", with(compact(3).at(3), past.refused(Compacted), compact(3).refused(Compacted))...),
		legal("history may be compacted", with(compact(3), past.finds(3, a), past.refused(Compacted))...),
		legal("the revision of a compaction stays", with(compact(2).at(3), past.finds(3, a))...),
		breaks("compaction-keeps-later-revisions", "it is gone", with(compact(2).at(3), past.refused(Compacted))...),
		breaks("compaction-keeps-later-revisions", "an unfinished operation began later", with(past.refused(Compacted), unfinished())...),
		breaks("answer-fits-revision", "a compaction of the future", with(compact(4).at(3))...),
		breaks("compaction-lasts", "history comes back", with(compact(3).at(3), past.finds(3, a))...),
		breaks("compaction-lasts", "a compaction succeeds twice", with(compact(3).at(3), compact(3).at(3))...),
	)
}
