package judge

import (
	"cmp"
	"slices"
	"sort"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// order relates revisions to the order in which the clients acted.
type order struct {
	// news are the reports that showed a higher revision than all that returned before them.
	news []sighting
	// lows are the linearizable calls that found a lower revision than all that began after them.
	lows []sighting
}

// sighting says that a member has shown a revision.
type sighting struct {
	revision int64
	server   string
	in       *report
}

// sortRevisions fills the order.
func (r *run) sortRevisions() {
	var seen []sighting
	for _, c := range r.calls {
		if c.Response != nil {
			seen = append(seen, sighting{c.Response.Revision, c.Server, c.in})
		}
	}
	for _, w := range r.watches {
		for _, d := range w.deliveries {
			revision := max(d.Created, d.Progress)
			for _, e := range d.Events {
				revision = max(revision, e.Mod)
			}
			seen = append(seen, sighting{revision, w.Server, d.in})
		}
	}
	slices.SortStableFunc(seen, func(a, b sighting) int { return cmp.Compare(a.in.Return, b.in.Return) })
	r.news = []sighting{{revision: 1, in: &report{}}} // the empty store
	for _, s := range seen {
		if s.revision > r.newest().revision {
			r.news = append(r.news, s)
		}
	}
	for _, c := range slices.Backward(r.calls) {
		if c.Response != nil && c.linearizable() && (len(r.lows) == 0 || c.found() < r.lows[len(r.lows)-1].revision) {
			r.lows = append(r.lows, sighting{c.found(), c.Server, c.in})
		}
	}
	slices.Reverse(r.lows)
}

// found returns the revision on which an answered call has worked.
func (c call) found() int64 {
	if c.wrote() {
		return c.Response.Revision - 1
	}
	return c.Response.Revision
}

func (o *order) newest() sighting { return o.news[len(o.news)-1] }

// floor returns the highest revision that a client had seen when an operation began.
func (o *order) floor(in *report) sighting {
	return o.news[sort.Search(len(o.news)-1, func(i int) bool { return o.news[i+1].in.Return > in.Call })]
}

// ceiling returns a revision that the store had not passed when an operation returned, if the history shows one.
func (o *order) ceiling(in *report) (revision int64, known bool) {
	at := sort.Search(len(o.lows), func(i int) bool { return o.lows[i].in.Call > in.Return })
	if at == len(o.lows) {
		return 0, false
	}
	return o.lows[at].revision, true
}

// firstSight returns the first sighting of this revision or a higher one.
func (o *order) firstSight(revision int64) sighting {
	return o.news[sort.Search(len(o.news), func(i int) bool { return o.news[i].revision >= revision })]
}

// checkOrder checks that a linearizable call works on the newest revision that a client had seen, or on a later one.
// So whatever a client has seen is also durable.
func (r *run) checkOrder() {
	for _, c := range r.calls {
		if c.Response == nil || !c.linearizable() {
			continue
		}
		switch floor := r.floor(c.in); {
		case c.found() >= floor.revision:
		case c.wrote():
			r.broken("revision-rises", of(c.in, floor.in), "%v got revision %d, but %v", c, c.Response.Revision, floor)
		default:
			r.broken("read-is-current", of(c.in, floor.in), "%v was answered at revision %d, but %v", c, c.Response.Revision, floor)
		}
	}
}

// checkRefusals checks that each refusal was true at some time during its call, and that no call was answered from
// compacted history. checkLeases and checkPermissions have the other refusals.
func (r *run) checkRefusals() {
	compactions := r.compactions()
	for _, c := range r.calls {
		switch {
		case c.Refusal == history.Compacted:
			if highest := max(compactions.possible(c.in), r.automatic(c.in)); highest <= c.oldestNeeded() && !r.excused(c.in) {
				r.broken("compaction-keeps-later-revisions", of(c.in), "%v was refused as compacted, but no client had asked for a compaction above revision %d", c, highest)
			}
		case !c.linearizable():
		case c.Refusal == history.FutureRevision && c.Compact != nil:
			if floor := r.floor(c.in); c.Compact.Revision <= floor.revision {
				r.broken("read-is-current", of(c.in, floor.in), "%v was refused with %q, but %v", c, c.Refusal, floor)
			}
		case c.Refusal == history.FutureRevision || c.Refusal == history.NoKey:
			if floor := r.floor(c.in); !r.mayRefuse(c) {
				r.broken("read-is-current", of(c.in, floor.in), "%v was refused with %q, which fits no revision during the request. %v", c, c.Refusal, floor)
			}
		case c.Response != nil && c.Compact != nil && c.Compact.Revision > c.Response.Revision:
			r.broken("answer-fits-revision", of(c.in), "%v succeeded, but the store had only revision %d", c, c.Response.Revision)
		case c.Response != nil:
			eachDone(c.Request, *c.Response, func(part history.Request, _ history.Response) {
				if oldest, needs := needed(part); needs {
					if done := compactions.certain(c.in); done.in != nil && oldest < done.Compact.Revision {
						r.broken("compaction-lasts", of(c.in, done.in), "%v succeeded and needs revision %d, but %v had removed that", c, oldest, done)
					}
				}
			})
		}
	}
}

// mayRefuse reports whether the model refuses a call at a revision that the store may have had during it.
func (r *run) mayRefuse(c call) bool {
	last, known := r.ceiling(c.in)
	if !known {
		last = r.newest().revision + 1
	}
	first := r.floor(c.in).revision
	for at := first; at <= max(first, last); at++ {
		if !r.knows(at) || r.execute(at, c.Request, history.Response{}).refusal != "" {
			return true
		}
	}
	return false
}
