package judge

import (
	"testing"
	"time"

	. "raftsim/scenarios/hosted/examples/etcd/history"
)

func TestWatches(t *testing.T) {
	// Revision 2 puts a, 3 puts b and c, 4 deletes a, and 5 puts d.
	a, b, c, noA, d := Event{KV: fresh("a", "1", 2)}, Event{KV: fresh("b", "2", 3)}, Event{KV: fresh("c", "3", 3)}, gone("a", 4), Event{KV: fresh("d", "4", 5)}
	both := asks(Request{Txn: &Txn{Then: []Request{puts("b", "2"), puts("c", "3")}}}).gets(Response{Revision: 3, Succeeded: true, Responses: []Response{{}, {}}})
	with := func(steps ...step) []step {
		return append([]step{put("a", "1").at(2), both, deleted("a", 4), put("d", "4").at(5)}, steps...)
	}
	from := func(start int64, deliveries ...Delivery) step {
		return watches(Watch{Span: Span{Key: "a", End: "z"}, Start: start}, deliveries...)
	}
	previous := func(kv *KV) step {
		return watches(Watch{Span: Span{Key: "a"}, Start: 4, PrevKV: true}, events(Event{KV: noA.KV, Deleted: true, Prev: kv}))
	}
	tell(t,
		legal("all events", with(from(1, events(a, b, c), Delivery{Progress: 3}, events(noA), events(d), Delivery{Progress: 5}))...),
		legal("a watch is behind", with(from(2, events(a)))...),
		legal("a watch from now on", with(from(0, Delivery{Created: 3}, events(noA)))...),
		legal("it begins before it says so", with(from(0, Delivery{Created: 4}, events(noA, d)))...),
		legal("a filter", with(watches(Watch{Span: Everything(), Start: 1, NoPut: true}, events(noA), Delivery{Progress: 5}))...),
		breaks("watch-ordered", "a revision goes back", with(from(0, Delivery{Created: 4}, events(d), events(noA)))...),
		breaks("watch-ordered", "a transaction is turned around", with(from(3, events(c, b)))...),
		breaks("watch-unique", "an event comes again", with(from(2, events(a), events(a)))...),
		breaks("watch-unique", "a response has it twice", with(from(2, events(a, a)))...),
		breaks("watch-reliable", "a gap", with(from(2, events(a), events(noA)))...),
		breaks("watch-atomic", "a revision is split", with(from(3, events(b), events(c)))...),
		breaks("watch-resumable", "the first event is missing", with(from(4, events(d)))...),
		breaks("watch-resumable", "an event after the creation is missing", with(from(0, Delivery{Created: 3}, events(d)))...),
		breaks("watch-bookmarkable", "progress overtakes an event", with(from(2, events(a), Delivery{Progress: 3}, events(b, c)))...).
			saying("c1's watch of a..z from revision 2 at n2 got a progress notification for revision 3, but it lacks events of revision 3 (put b=2, put c=3)"),
		breaks("watch-bookmarkable", "progress overtakes the first event", with(from(2, Delivery{Created: 5}, Delivery{Progress: 5}, events(a)))...).
			saying("c1's watch of a..z from revision 2 at n2 got a progress notification as its first response, for revision 5, but it lacks events of revision 2 (put a=1)"),
		breaks("watch-bookmarkable", "an event comes after its bookmark", with(from(0, Delivery{Created: 4}, Delivery{Progress: 4}, events(noA)))...),
		breaks("watch-ordered", "an event comes before the creation", with(step{Report: Report{Deliveries: []Delivery{events(a)}}})...),
		breaks("watch-atomic", "a revision is incomplete", with(from(3, events(b), events(noA)))...),
		breaks("watch-starts-at-revision", "an event before the start", with(from(5, events(noA)))...),
		breaks("watch-filter", "another key", with(watches(Watch{Span: Span{Key: "b"}, Start: 3}, events(b, c)))...),
		breaks("watch-filter", "a deletion", with(watches(Watch{Span: Span{Key: "a"}, Start: 4, NoDelete: true}, events(noA)))...),
		breaks("watch-event-is-true", "a new key seems old", with(from(5, events(Event{KV: KV{Key: "d", Value: "4", Create: 2, Mod: 5, Version: 2}})))...),
		legal("a previous value", with(previous(&a.KV))...),
		legal("it is compacted", with(compact(4), previous(nil))...),
		story{name: "an automatic compaction may have taken it", retention: time.Second, steps: with(previous(nil).after(2 * time.Second))},
		breaks("watch-previous-value", "it is missing", with(previous(nil))...).
			saying("c1's watch of a from revision 4 at n2 got no previous value in its first response, for delete a of revision 4, but revision 3 was not compacted"),
		breaks("watch-previous-value", "it is wrong", with(previous(&b.KV))...),
		legal("a watch is compacted", with(compact(4).at(5), from(3, Delivery{Compacted: 4}))...),
		breaks("compaction-keeps-later-revisions", "without a need", with(compact(4).at(5), from(4, Delivery{Compacted: 4}))...),
		breaks("compaction-keeps-later-revisions", "without a compaction", with(from(3, Delivery{Compacted: 4}))...),
		breaks("compaction-keeps-its-revision", "a compaction takes a deletion", with(compact(4).at(5), from(4, events(d)))...),
	)
}

func TestAutomaticCompactionKeepsItsRetention(t *testing.T) {
	a := Span{Key: "a"}
	for _, refused := range []step{read(Range{Span: a, Revision: 2}).refused(Compacted), watches(Watch{Span: a, Start: 2}, Delivery{Compacted: 3})} {
		after := func(d time.Duration) []step {
			return []step{put("a", "1").at(2), put("a", "2").at(3), refused.after(d), put("a", "3").at(4)}
		}
		tell(t,
			story{name: "old history", retention: time.Second, steps: after(time.Second)},
			story{name: "a wrong clock", retention: time.Second, steps: after(0), faults: []string{"clock"}, omits: "retention"},
			story{name: "young history", retention: time.Second, steps: after(0), breaks: []string{"compaction-keeps-later-revisions"}},
		)
	}
}
