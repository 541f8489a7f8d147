package judge

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// revision is what the judge knows about one revision.
type revision struct {
	keys   keys
	known  bool            // keys is right
	events []history.Event // that made it; nil if they are not known
	cause  *report         // may be nil
}

func (r *run) knows(revision int64) bool {
	return revision > 0 && revision < int64(len(r.revisions)) && r.revisions[revision].known
}

// witness is a watch of all keys that has delivered a revision.
type witness struct {
	events []history.Event
	server string
	first  delivery // the earliest one of that revision
}

// text returns an addition to a sentence about the revision. w may be nil.
func (w *witness) text() string {
	if w == nil {
		return ""
	}
	return fmt.Sprintf(". At %s it is %s", w.server, listText(w.events, fullEventText))
}

// replay learns the revisions one after the other. An answered write says which revision it has made. Any other revision
// comes from a write with an unknown outcome, or from the end of a lease, and a witness shows which. Without a witness,
// the keys are not known until a client has read them all.
func (r *run) replay() {
	writers, readers, unknown := map[int64][]call{}, map[int64]call{}, []call{}
	for _, c := range r.calls {
		switch {
		case c.unknown() && c.aboutKeys():
			unknown = append(unknown, c)
		case c.wrote():
			writers[c.Response.Revision] = append(writers[c.Response.Revision], c)
		case c.Response != nil && c.Range != nil && *c.Range == history.Range{Span: history.Everything(), Revision: c.Range.Revision, Serializable: c.Range.Serializable}:
			readers[cmp.Or(c.Range.Revision, c.Response.Revision)] = c
		}
	}
	witnesses, causes := r.witnesses(), r.silentCauses()
	r.revisions = []revision{{}, {known: true}}
	for n := int64(2); n <= r.newest().revision; n++ {
		next, fits := revision{}, true
		if len(writers[n]) == 0 {
			if seen := r.firstSight(n); len(causes) == 0 || causes[0] > seen.in.Return {
				r.broken("change-has-a-cause", of(seen.in), "%v, but no request and no end of a lease is left to make revision %d%s", seen, n, witnesses[n].text())
				return
			}
			causes = causes[1:]
		}
		switch all, w := writers[n], witnesses[n]; {
		case len(all) > 1:
			r.broken("revision-rises", of(all[1].in, all[0].in), "%v got revision %d, and so did %v", all[1], n, all[0])
			fits = false
		case !r.knows(n - 1):
		case len(all) == 1:
			o := r.execute(n-1, all[0].Request, *all[0].Response)
			next, fits = revision{o.keys, true, o.events, all[0].in}, r.checkAnswer(all[0], o)
		case w != nil:
			next, fits = r.explain(n, w, &unknown)
		}
		if !fits {
			return
		}
		if c, read := readers[n]; read && !next.known {
			next.keys, next.known = c.Response.KVs, true
		}
		if r.revisions = append(r.revisions, next); next.events == nil {
			r.leaveOut("no watch saw some revisions, so the judge checked only the order of the answers until the next read of all keys")
		}
	}
}

// silentCauses returns the beginnings of all that can make one revision without an answer that says so: a write with an
// unknown outcome, and a lease, when it ends. They are sorted.
func (r *run) silentCauses() (begins []int64) {
	for _, c := range r.calls {
		if c.unknown() && c.aboutKeys() || c.Grant != nil {
			begins = append(begins, c.in.Call)
		}
	}
	for _, record := range r.unfinished {
		begins = append(begins, slices.Repeat([]int64{record.Call}, history.MaxWrites)...)
	}
	slices.Sort(begins)
	return begins
}

// witnesses returns the most complete witness of each revision.
func (r *run) witnesses() map[int64]*witness {
	all := map[int64]*witness{}
	for _, w := range r.watches {
		if w.Span != history.Everything() || w.NoPut || w.NoDelete {
			continue
		}
		for _, d := range w.deliveries {
			for _, events := range byRevision(d.Events) {
				best := cmp.Or(all[events[0].Mod], &witness{first: d})
				if len(events) > len(best.events) {
					best.events, best.server = events, w.Server
				}
				if d.arrived() < best.first.arrived() {
					best.first = d
				}
				all[events[0].Mod] = best
			}
		}
	}
	return all
}

// byRevision splits events where their revision changes.
func byRevision(events []history.Event) (groups [][]history.Event) {
	for begin, i := 0, 1; i <= len(events); i++ {
		if i == len(events) || events[i].Mod != events[begin].Mod {
			groups, begin = append(groups, events[begin:i]), i
		}
	}
	return groups
}

// explain finds the cause of the events of revision n. A write of a new value can be a cause only once. Other writes
// stay among the unknown ones, because another one may have had the same effect.
func (r *run) explain(n int64, w *witness, unknown *[]call) (next revision, fits bool) {
	before, seen := r.revisions[n-1].keys, r.firstSight(n).in
	for i, c := range *unknown {
		if c.in.Call > seen.Return {
			break
		}
		if o := r.execute(n-1, c.Request, history.Response{}); o.refusal == "" && sameEvents(o.events, w.events) {
			if slices.ContainsFunc(o.events, func(e history.Event) bool {
				old := before.get(e.Key)
				return !e.Deleted && (old == nil || old.Value != e.Value)
			}) {
				*unknown = slices.Delete(*unknown, i, i+1)
			}
			return revision{o.keys, true, o.events, c.in}, true
		}
	}
	switch old := before.get(w.events[0].Key); {
	case r.excused(seen):
	case old != nil && old.Lease != 0 && sameEvents(w.events, deletions(before.attachedTo(old.Lease), n)):
		r.endings = append(r.endings, ending{lease: old.Lease, revision: n, by: w.first.arrived(), in: w.first.in})
	default:
		r.broken("change-has-a-cause", of(w.first.in, r.revisions[n-1].cause), "no request and no end of a lease explains revision %d%s", n, w.text())
		return next, false
	}
	next = revision{keys: before, known: true, events: w.events}
	for _, e := range w.events {
		next.keys = next.keys.after(e)
	}
	return next, true
}

// checkAnswers compares all answers that have changed nothing with the model. replay has compared the others.
func (r *run) checkAnswers() {
	for _, c := range r.calls {
		if c.Response != nil && c.aboutKeys() && !c.wrote() && r.knows(c.found()) {
			r.checkAnswer(c, r.execute(c.found(), c.Request, *c.Response))
		}
	}
}

func (r *run) checkAnswer(c call, o *outcome) bool {
	if o.refusal == "" && reflect.DeepEqual(o.response, *c.Response) {
		return true
	}
	in := of(c.in, r.revisions[c.found()].cause)
	if o.refusal != "" {
		r.broken("answer-fits-revision", in, "%v succeeded, but at revision %d it must fail with %q", c, c.found(), o.refusal)
		return false
	}
	got, want := differenceText(*c.Response, o.response)
	r.broken("answer-fits-revision", in, "%v got %s, but the writes up to revision %d give %s", c, got, c.found(), want)
	return false
}
