package judge

import (
	"fmt"
	"slices"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// checkWatches checks each watch up to its first breach.
func (r *run) checkWatches() {
	compactions := r.compactions()
	for _, w := range r.watches {
		c := &cursor{run: r, watch: w, compactions: compactions, next: w.Start, delivered: map[change]bool{}}
		for _, c.delivery = range w.deliveries {
			if !c.take() {
				break
			}
		}
	}
}

// cursor follows one watch. Its methods return false after a breach.
type cursor struct {
	run         *run
	watch       *watch
	compactions compactions
	delivery    delivery

	next      int64 // the watch owes all events from this revision on
	last      int64 // the revision of the last event
	bookmark  int64 // the highest revision of a progress notification
	delivered map[change]bool
}

type change struct {
	key      string
	revision int64
}

func (c *cursor) take() bool {
	switch d := c.delivery; {
	case d.Created > 0 && c.watch.Start == 0:
		c.next = d.Created + 1
	case d.Compacted > 0:
		asked := c.run.unfinished || c.compactions.at(d.Compacted, d.in) != nil
		if !asked || d.Compacted <= max(c.watch.Start, c.last+1) {
			return c.broken("compaction-keeps-later-revisions", 0, "was canceled for a compaction at revision %d, which takes nothing from it or which no client had asked for", d.Compacted)
		}
	case d.Progress > 0:
		if missing := c.firstMissing(d.Progress + 1); missing > 0 {
			return c.lacks("watch-bookmarkable", missing, fmt.Sprintf("got a progress notification for revision %d", d.Progress))
		}
		c.bookmark, c.next = max(c.bookmark, d.Progress), max(c.next, d.Progress+1)
	}
	for _, events := range byRevision(c.delivery.Events) {
		if !c.checkPlace(events[0]) || !c.checkEvents(events) {
			return false
		}
		c.last, c.next = events[0].Mod, events[0].Mod+1
		for _, e := range events {
			c.delivered[change{e.Key, e.Mod}] = true
		}
	}
	return true
}

// checkPlace checks that the first event of a revision comes at its turn.
func (c *cursor) checkPlace(e history.Event) bool {
	switch missing := c.firstMissing(e.Mod); {
	case c.delivered[change{e.Key, e.Mod}]:
		return c.broken("watch-unique", e.Mod, "got the event of %s at revision %d again", e.Key, e.Mod)
	case e.Mod < c.last:
		return c.broken("watch-ordered", e.Mod, "got revision %d after revision %d", e.Mod, c.last)
	case e.Mod == c.last:
		return c.broken("watch-atomic", e.Mod, "got the events of revision %d in two responses", e.Mod)
	case e.Mod < c.watch.Start:
		return c.broken("watch-starts-at-revision", e.Mod, "got revision %d, which is before its start", e.Mod)
	case e.Mod <= c.bookmark:
		return c.broken("watch-bookmarkable", e.Mod, "got revision %d after a progress notification for revision %d", e.Mod, c.bookmark)
	case missing > 0 && c.last == 0:
		return c.lacks("watch-resumable", missing, fmt.Sprintf("began with revision %d", e.Mod))
	case missing > 0:
		return c.lacks("watch-reliable", missing, fmt.Sprintf("got revision %d", e.Mod))
	}
	return true
}

// checkEvents compares the events of one revision with the model.
func (c *cursor) checkEvents(got []history.Event) bool {
	n := got[0].Mod
	want, known := c.owed(n)
	for i, e := range got {
		same := func(other history.Event) bool { return sameEvent(e, other) }
		switch {
		case !c.wants(e):
			return c.broken("watch-filter", n, "got %s, which it did not ask for", show(e))
		case slices.ContainsFunc(got[:i], same):
			return c.broken("watch-unique", n, "got the event of %s at revision %d twice", e.Key, n)
		case known && !slices.ContainsFunc(want, same):
			return c.broken("watch-event-is-true", n, "got %s, but revision %d is %s", show(e), n, show(c.run.revisions[n].events))
		}
		c.checkPrevious(e)
	}
	switch {
	case !known || sameEvents(got, want):
		return true
	case len(got) < len(want):
		return c.lacks("watch-atomic", n, fmt.Sprintf("got only %d of %d events", len(got), len(want)))
	}
	return c.broken("watch-ordered", n, "got the events of revision %d in another order than that of the transaction", n)
}

// checkPrevious checks the previous value in an event. A compaction may have taken it. The watch goes on after a breach.
func (c *cursor) checkPrevious(e history.Event) {
	if !c.run.knows(e.Mod - 1) {
		return
	}
	switch want := c.run.revisions[e.Mod-1].keys.get(e.Key); {
	case e.Prev != nil && (want == nil || *e.Prev != *want):
		c.broken("watch-previous-value", e.Mod, "got the previous value %s at revision %d, but that was %s", show(e.Prev), e.Mod, show(want))
	case e.Prev == nil && want != nil && c.watch.PrevKV && !c.run.unfinished && c.compactions.possible(c.delivery.in) < e.Mod:
		c.broken("watch-previous-value", e.Mod, "got no previous value of %s at revision %d, although it was not compacted", e.Key, e.Mod)
	}
}

func (c *cursor) wants(e history.Event) bool {
	return c.watch.Has(e.Key) && !(e.Deleted && c.watch.NoDelete) && !(!e.Deleted && c.watch.NoPut)
}

// owed returns the events of a revision that the watch has asked for.
func (c *cursor) owed(revision int64) (events []history.Event, known bool) {
	if revision < 0 || revision >= int64(len(c.run.revisions)) {
		return nil, false
	}
	all := c.run.revisions[revision].events
	for _, e := range all {
		if c.wants(e) {
			events = append(events, e)
		}
	}
	return events, all != nil
}

// firstMissing returns the first revision below end that the watch still owes, or 0.
func (c *cursor) firstMissing(end int64) int64 {
	all := c.watch.Span == history.Everything() && !c.watch.NoPut && !c.watch.NoDelete // each revision has an event
	for n := max(c.next, 2); n < min(end, int64(len(c.run.revisions))); n++ {
		if events, _ := c.owed(n); all || len(events) > 0 {
			return n
		}
	}
	return 0
}

// lacks reports that events of a revision are missing. If they never came, and a client had asked for a compaction at
// this very revision, the finding names the promise of the compaction.
func (c *cursor) lacks(promise string, revision int64, what string) bool {
	events, _ := c.owed(revision)
	what += fmt.Sprintf(", and lacks events of revision %d: %s", revision, show(events))
	late := slices.ContainsFunc(c.watch.deliveries, func(d delivery) bool {
		return d.Compacted > revision || d.Delivery != c.delivery.Delivery && slices.ContainsFunc(d.Events, func(e history.Event) bool { return e.Mod == revision })
	})
	if !late && c.compactions.at(revision, c.delivery.in) != nil && slices.ContainsFunc(events, func(e history.Event) bool { return e.Deleted }) {
		promise, what = "compaction-keeps-its-revision", what+". That is the revision of a compaction"
	}
	return c.broken(promise, revision, "%s", what)
}

func (c *cursor) broken(promise string, revision int64, format string, args ...any) bool {
	in := of(c.delivery.in, c.watch.in, c.compactions.at(revision, c.delivery.in))
	if c.run.knows(revision) {
		in = append(in, c.run.revisions[revision].cause)
	}
	c.run.broken(promise, in, "a watch at %s %s. The watch is %s", c.watch.Server, fmt.Sprintf(format, args...), show(c.watch.Watch))
	return false
}
