package judge

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// keys is the content of the store at one revision, sorted by key. It never changes.
type keys []history.KV

func (k keys) find(key string) (int, bool) {
	return slices.BinarySearchFunc(k, key, func(kv history.KV, key string) int { return strings.Compare(kv.Key, key) })
}

// get returns nil if the key does not exist.
func (k keys) get(key string) *history.KV {
	if at, found := k.find(key); found {
		return &k[at]
	}
	return nil
}

// where returns a copy with some of the keys.
func (k keys) where(keep func(history.KV) bool) (some keys) {
	for _, kv := range k {
		if keep(kv) {
			some = append(some, kv)
		}
	}
	return some
}

func (k keys) in(span history.Span) keys {
	return k.where(func(kv history.KV) bool { return span.Has(kv.Key) })
}

func (k keys) attachedTo(lease int64) keys {
	return k.where(func(kv history.KV) bool { return kv.Lease == lease })
}

// after returns the keys after an event.
func (k keys) after(e history.Event) keys {
	at, found := k.find(e.Key)
	rest := k[at:]
	if found {
		rest = rest[1:]
	}
	if e.Deleted {
		return slices.Concat(k[:at], rest)
	}
	return slices.Concat(k[:at], keys{e.KV}, rest)
}

// outcome is what the model does with a request.
type outcome struct {
	response history.Response
	refusal  history.Refusal // the other fields then mean nothing
	events   []history.Event
	keys     keys

	past []revision // ends with the revision that the request has found
}

// execute carries out a request at a revision whose keys are known. Where etcd has a choice, the model follows got.
func (r *run) execute(at int64, request history.Request, got history.Response) *outcome {
	o := &outcome{keys: r.revisions[at].keys, past: r.revisions[:at+1]}
	o.response = o.do(request, got)
	o.response.Revision = got.Revision
	return o
}

func (o *outcome) before() keys { return o.past[len(o.past)-1].keys }

func (o *outcome) next() int64 { return int64(len(o.past)) }

func (o *outcome) do(request history.Request, got history.Response) history.Response {
	switch {
	case request.Range != nil:
		return o.read(request.Range, got)
	case request.Put != nil:
		return o.put(request.Put)
	case request.Delete != nil:
		return o.remove(request.Delete)
	}
	return o.txn(request.Txn, got)
}

func (o *outcome) read(r *history.Range, got history.Response) (answer history.Response) {
	from := o.keys
	if r.Revision >= o.next() {
		o.refusal = history.FutureRevision
		return answer
	} else if r.Revision > 0 {
		if !o.past[r.Revision].known {
			return got
		}
		from = o.past[r.Revision].keys
	}
	all := from.in(r.Span)
	if answer.Count = int64(len(all)); r.CountOnly {
		return answer
	}
	within := func(n, low, high int64) bool { return n >= low && (high == 0 || n <= high) }
	all = all.where(func(kv history.KV) bool {
		return within(kv.Mod, r.MinMod, r.MaxMod) && within(kv.Create, r.MinCreate, r.MaxCreate)
	})
	place := func(kv history.KV) uint { // a key that got lacks comes last
		return uint(slices.IndexFunc(got.KVs, func(other history.KV) bool { return other.Key == kv.Key }))
	}
	slices.SortStableFunc(all, func(a, b history.KV) int {
		order := compareField(r.SortBy, a, b)
		if r.Descend {
			order = -order
		}
		if order != 0 {
			return order
		}
		return cmp.Compare(place(a), place(b))
	})
	if answer.More = r.Limit > 0 && int64(len(all)) > r.Limit; answer.More {
		all = all[:r.Limit]
	}
	for i := range all {
		if r.KeysOnly {
			all[i].Value, all[i].Lease = "", 0
		}
	}
	answer.KVs = all
	return answer
}

func compareField(field history.Field, a, b history.KV) int {
	switch field {
	case history.Value:
		return strings.Compare(a.Value, b.Value)
	case history.Version:
		return cmp.Compare(a.Version, b.Version)
	case history.Create:
		return cmp.Compare(a.Create, b.Create)
	case history.Mod:
		return cmp.Compare(a.Mod, b.Mod)
	case history.Lease:
		return cmp.Compare(a.Lease, b.Lease)
	}
	return strings.Compare(a.Key, b.Key)
}

func (o *outcome) put(p *history.Put) (answer history.Response) {
	kv := history.KV{Key: p.Key, Value: p.Value, Create: o.next(), Mod: o.next(), Version: 1, Lease: p.Lease}
	if old := o.keys.get(p.Key); old != nil {
		kv.Create, kv.Version = old.Create, old.Version+1
		if p.IgnoreValue {
			kv.Value = old.Value
		}
		if p.IgnoreLease {
			kv.Lease = old.Lease
		}
		if p.PrevKV {
			answer.KVs = keys{*old}
		}
	} else if p.IgnoreValue || p.IgnoreLease {
		o.refusal = history.NoKey
	}
	o.change(history.Event{KV: kv})
	return answer
}

func (o *outcome) remove(d *history.Delete) (answer history.Response) {
	gone := o.keys.in(d.Span)
	for _, e := range deletions(gone, o.next()) {
		o.change(e)
	}
	if answer.Count = int64(len(gone)); d.PrevKV {
		answer.KVs = gone
	}
	return answer
}

func deletions(gone keys, revision int64) (events []history.Event) {
	for _, kv := range gone {
		events = append(events, history.Event{KV: history.KV{Key: kv.Key, Mod: revision}, Deleted: true})
	}
	return events
}

func (o *outcome) change(e history.Event) {
	o.events, o.keys = append(o.events, e), o.keys.after(e)
}

// txn judges all comparisons by the keys before the request, also those of a nested transaction.
func (o *outcome) txn(t *history.Txn, got history.Response) (answer history.Response) {
	answer.Succeeded = !slices.ContainsFunc(t.If, func(c history.Compare) bool { return !o.before().meet(c) })
	for i, request := range branch(t, answer.Succeeded) {
		var part history.Response
		if i < len(got.Responses) {
			part = got.Responses[i]
		}
		answer.Responses = append(answer.Responses, o.do(request, part))
	}
	return answer
}

func branch(t *history.Txn, succeeded bool) []history.Request {
	if succeeded {
		return t.Then
	}
	return t.Else
}

// meet reports whether a comparison is true. A missing key has the number 0 in each field, and no value.
func (k keys) meet(c history.Compare) bool {
	all := k.in(c.Span)
	if len(all) == 0 {
		if c.Field == history.Value {
			return false
		}
		all = keys{{}}
	}
	return !slices.ContainsFunc(all, func(kv history.KV) bool {
		order := compareField(c.Field, kv, c.With)
		return !(c.Is == "EQUAL" && order == 0 || c.Is == "NOT_EQUAL" && order != 0 || c.Is == "LESS" && order < 0 || c.Is == "GREATER" && order > 0)
	})
}

// sameEvents leaves out the previous values.
func sameEvents(a, b []history.Event) bool { return slices.EqualFunc(a, b, sameEvent) }

func sameEvent(a, b history.Event) bool { return a.KV == b.KV && a.Deleted == b.Deleted }
