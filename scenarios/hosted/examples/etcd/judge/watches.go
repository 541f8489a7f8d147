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
		if needs := max(c.watch.Start, c.last+1); d.Compacted <= needs {
			return c.broken("compaction-keeps-later-revisions", 0, "was canceled for a compaction at revision %d, but it needs no revision before %d", d.Compacted, needs)
		} else if c.compactions.at(d.Compacted, d.in) == nil && d.Compacted > c.run.automatic(d.in) && !c.run.excused(d.in) {
			return c.broken("compaction-keeps-later-revisions", 0, "was canceled for a compaction at revision %d, but no client had asked for that", d.Compacted)
		}
	case d.Progress > 0:
		if missing := c.firstMissing(d.Progress + 1); missing > 0 {
			what := "got a progress notification"
			if c.watch.beginsWith(d) {
				what += " as its first response,"
			}
			return c.lacks("watch-bookmarkable", missing, fmt.Sprintf("%s for revision %d", what, d.Progress))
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
		return c.broken("watch-unique", e.Mod, "got %s of revision %d again", eventText(e), e.Mod)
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
		case !c.watch.Wants(e):
			return c.broken("watch-filter", n, "got %s of revision %d, but it did not ask for that", eventText(e), n)
		case slices.ContainsFunc(got[:i], same):
			return c.broken("watch-unique", n, "got %s of revision %d twice in one response", eventText(e), n)
		case known && !slices.ContainsFunc(want, same):
			return c.broken("watch-event-is-true", n, "got %s, but revision %d is %s", fullEventText(e), n, listText(c.run.revisions[n].events, fullEventText))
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
		c.broken("watch-previous-value", e.Mod, "got the previous value %s with revision %d, but revision %d has %s", keyText(e.Prev), e.Mod, e.Mod-1, keyText(want))
	case e.Prev == nil && want != nil && c.watch.PrevKV && max(c.compactions.possible(c.delivery.in), c.run.automatic(c.delivery.in)) < e.Mod && !c.run.excused(c.delivery.in):
		where := "a later response"
		if c.watch.beginsWith(c.delivery) {
			where = "its first response"
		}
		c.broken("watch-previous-value", e.Mod, "got no previous value in %s, for %s of revision %d, but revision %d was not compacted", where, eventText(e), e.Mod, e.Mod-1)
	}
}

// beginsWith reports whether a delivery is the first one after "created".
func (w *watch) beginsWith(d delivery) bool {
	return w.deliveries[slices.IndexFunc(w.deliveries, func(first delivery) bool { return first.Created == 0 })] == d
}

// owed returns the events of a revision that the watch has asked for.
func (c *cursor) owed(revision int64) (events []history.Event, known bool) {
	if revision < 0 || revision >= int64(len(c.run.revisions)) {
		return nil, false
	}
	all := c.run.revisions[revision].events
	for _, e := range all {
		if c.watch.Wants(e) {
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
	if what += fmt.Sprint(", but it lacks events of revision ", revision); len(events) > 0 {
		what += " (" + listText(events, eventText) + ")"
	}
	late := slices.ContainsFunc(c.watch.deliveries, func(d delivery) bool {
		return d.Compacted > revision || d.Delivery != c.delivery.Delivery && slices.ContainsFunc(d.Events, func(e history.Event) bool { return e.Mod == revision })
	})
	if !late && c.compactions.at(revision, c.delivery.in) != nil && slices.ContainsFunc(events, func(e history.Event) bool { return e.Deleted }) {
		promise, what = "compaction-keeps-its-revision", what+". A client had compacted at that revision"
	}
	return c.broken(promise, revision, "%s", what)
}

func (c *cursor) broken(promise string, revision int64, format string, args ...any) bool {
	in := of(c.delivery.in, c.watch.in, c.compactions.at(revision, c.delivery.in))
	if c.run.knows(revision) {
		in = append(in, c.run.revisions[revision].cause)
	}
	c.run.broken(promise, in, "%v %s", c.watch, fmt.Sprintf(format, args...))
	return false
}
