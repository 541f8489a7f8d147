package main

import (
	"cmp"
	"fmt"
	"sync"

	"raftsim/scenarios/hosted/examples/etcd/history"
	"raftsim/scenarios/hosted/examples/etcd/judge"
)

// This file has the operations on keys. Each key of the simulator, such as k0, is also the prefix of k0/a and k0/b.

func get(o *operation) error {
	d := o.draft("")
	return d.send(history.Request{Range: d.read(4)})
}

func put(o *operation) error {
	d := o.draft("")
	return d.send(history.Request{Put: d.put(d.key())})
}

func remove(o *operation) error {
	d := o.draft("")
	return d.send(history.Request{Delete: &history.Delete{Span: d.span(), PrevKV: d.oneIn("previous", 3)}})
}

func txn(o *operation) error {
	d := o.draft("")
	return d.send(history.Request{Txn: d.txn(d.keys(), 2)})
}

// burst sends several requests at once, as a program with many goroutines does.
func burst(o *operation) error {
	errs := make([]error, pick(o, "requests", 2, 4, 8, 16))
	reads := pick(o, "reads of four", 0, 0, 1, 4)
	var all sync.WaitGroup
	for i := range errs {
		d := o.draft(fmt.Sprint("-", i))
		request := history.Request{Put: d.put(d.key())}
		if i%4 < reads {
			request = history.Request{Range: d.read(4)}
		}
		all.Go(func() { errs[i] = d.send(request) })
	}
	all.Wait()
	return cmp.Or(errs...)
}

// compact removes the history before the newest revision, or before another one. It may learn that revision from a
// request of its own, as a program does that frees space.
func compact(o *operation) error {
	if first := pick(o, "first", get, nil, put, remove); first != nil {
		if err := first(o); err != nil {
			return err
		}
	}
	c := &history.Compact{Revision: o.draft("").revision("compaction"), Physical: o.OneIn("physical", 3)}
	o.Describe(judge.Words(history.Request{Compact: c}))
	got, err := o.ask(history.Request{Compact: c})
	if got != nil {
		o.Lock()
		defer o.Unlock()
		o.compacted = max(o.compacted, c.Revision)
	}
	return err
}

// draft draws the options of one request, or of one part of a transaction.
type draft struct {
	o     *operation
	part  string // sets its draws and its value apart from those of the other parts
	user  string // a user mostly stays within the prefix of the operation
	lease int64  // for the puts that have one
}

func (o *operation) draft(part string) draft {
	d := draft{o: o, part: part, lease: o.someLease()}
	o.Lock()
	defer o.Unlock()
	if o.tokens["root"] != "" { // authentication is enabled
		d.user = pick(o, "user", append([]string{""}, users()...)...)
	}
	return d
}

func (d draft) send(request history.Request) error {
	d.o.Describe(judge.Words(request))
	_, err := d.o.call(history.Call{Server: d.o.Server, User: d.user, Request: request})
	return err
}

func (d draft) in(part string, i int) draft {
	d.part = fmt.Sprint(d.part, "-", part, i)
	return d
}

func (d draft) oneIn(word string, n int) bool { return d.o.OneIn(word+d.part, n) }

func option[T any](d draft, word string, values ...T) T { return pick(d.o, word+d.part, values...) }

// keys returns the keys with the prefix of the operation, from a drawn one on.
func (d draft) keys() []string {
	k := d.o.Key
	return option(d, "key", []string{k, k + "/a", k + "/b"}, []string{k, k + "/b", k + "/a"}, []string{k + "/a", k + "/b", k}, []string{k + "/b", k, k + "/a"})
}

func (d draft) key() string { return d.keys()[0] }

// span returns a key, a prefix, or rarely the keys of several prefixes.
func (d draft) span() history.Span {
	if d.mayRoam() && d.oneIn("several prefixes", 8) {
		return history.Span{Key: d.key(), End: "l"}
	}
	return option(d, "span", history.Span{Key: d.key()}, history.Span{Key: d.key()}, history.Prefix(d.o.Key))
}

// mayRoam reports whether a span may leave the prefix of the operation. etcd must deny that to all but root.
func (d draft) mayRoam() bool { return d.user == "" || d.atEdge("roam", 4) }

// wideSpan may also return all keys.
func (d draft) wideSpan() history.Span {
	if !d.mayRoam() {
		return d.span()
	}
	return option(d, "wide", d.span(), d.span(), history.Everything(), history.Span{Key: d.key(), End: history.Open})
}

// revision returns the newest revision that the client knows, the last compaction, or one at some distance.
func (d draft) revision(word string) int64 {
	if near, ok := d.o.Near(word+" near"+d.part, kindRevision); ok {
		return max(1, near)
	}
	d.o.Lock()
	defer d.o.Unlock()
	n, c := d.o.newest, d.o.compacted
	if d.atEdge(word+" far", 6) {
		distance := d.size(word+" distance", option(d, word+" reach", n, n, n, endless))
		return max(1, option(d, word+" side", n-distance, n-distance, n+distance))
	}
	return max(1, option(d, word, n, n, n, n, n-1, n-2, n-5, n-20, n-100, n+1, n+5, c, c, c-1, c+1))
}

// read returns a range. One in so many is at a past revision, whose refusal would fail a whole transaction.
func (d draft) read(past int) *history.Range {
	r := &history.Range{Span: d.wideSpan(), Serializable: d.oneIn("serializable", 5)}
	if d.oneIn("past", past) {
		r.Revision = d.revision("revision")
	}
	if !d.oneIn("options", 3) {
		return r
	}
	r.Limit, r.KeysOnly, r.CountOnly = option[int64](d, "limit", 0, 1, 2, 11), d.oneIn("keys only", 4), d.oneIn("count only", 6)
	if d.atEdge("any limit", 3) {
		r.Limit = d.size("keys", option(d, "reach", d.o.Scale, d.o.Scale, endless))
	}
	r.SortBy = option(d, "sort", "", "", "", history.Key, history.Value, history.Version, history.Create, history.Mod)
	r.Descend = r.SortBy != "" && d.oneIn("descend", 2)
	for i, bound := range []*int64{&r.MinMod, &r.MaxMod, &r.MinCreate, &r.MaxCreate} {
		if b := d.in("bound", i); b.oneIn("set", 8) {
			*bound = b.revision("revision")
		}
	}
	return r
}

func (d draft) put(key string) *history.Put {
	p := &history.Put{Key: key, PrevKV: d.oneIn("previous", 4), IgnoreValue: d.oneIn("ignore value", 16), IgnoreLease: d.oneIn("ignore lease", 16)}
	if !p.IgnoreValue {
		p.Value = d.o.Value + d.part
		if d.atEdge("any size", 64) {
			const envelope = 128 // the rest of a request is shorter, and counts for its limit
			p.Value += padding(d.size("bytes", d.o.RequestBytes-d.size("room", envelope)))
		} else if d.oneIn("large", 8) {
			p.Value += option(d, "size", "+300", "+300", "+1000", "+1000", "+5000", "+5000", "+20000", "+100000")
		}
	}
	if !p.IgnoreLease && d.oneIn("lease", 5) {
		p.Lease = d.lease
	}
	return p
}

// txn returns a transaction that changes only these keys, and each at most once in a branch, as etcd demands.
func (d draft) txn(keys []string, depth int) *history.Txn {
	t := &history.Txn{Then: d.in("then", 0).branch(keys, depth, 1, 2, 3), Else: d.in("else", 0).branch(keys, depth, 0, 1, 2)}
	for i := range option(d, "compares", 1, 1, 0, 2) {
		t.If = append(t.If, d.in("if", i).compare())
	}
	return t
}

func (d draft) branch(keys []string, depth int, lengths ...int) (all []history.Request) {
	for i, key := range keys[:min(len(keys), option(d, "length", lengths...))] {
		switch p := d.in("", i); option(p, "kind", "put", "put", "put", "range", "range", "delete", "delete", "txn") {
		case "range":
			all = append(all, history.Request{Range: p.read(24)})
		case "delete":
			all = append(all, history.Request{Delete: &history.Delete{Span: history.Span{Key: key}, PrevKV: p.oneIn("previous", 3)}})
		case "txn":
			if depth > 0 {
				return append(all, history.Request{Txn: p.txn(keys[i:], depth-1)})
			}
		default:
			all = append(all, history.Request{Put: p.put(key)})
		}
	}
	return all
}

// compare compares a field with what the client has seen last.
func (d draft) compare() history.Compare {
	c := history.Compare{
		Span:  d.span(),
		Field: option(d, "field", history.Mod, history.Mod, history.Value, history.Version, history.Create, history.Lease),
		Is:    option(d, "is", "EQUAL", "EQUAL", "NOT_EQUAL", "LESS", "GREATER"),
	}
	d.o.Lock()
	defer d.o.Unlock()
	c.With = d.o.seen[c.Key]
	return c
}
