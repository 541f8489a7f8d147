package main

import (
	"cmp"
	"fmt"
	"sync"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// settings are those of cluster.toml that the client must know. That file explains them.
type settings struct{ Scale, RequestBytes, TxnOps, Quota, Retention int64 }

// The kinds of numbers for Involves and Near.
const kindRevision, kindLease = "revision", "lease"

// endless is the limit of a number for which etcd has none.
const endless = 1 << 61

// atEdge is true for one in n requests of a run with a scale.
func (d draft) atEdge(word string, n int) bool { return d.o.Scale > 0 && d.oneIn(word, n) }

func (d draft) size(word string, limit int64) int64 { return d.o.Size(word+d.part, limit) }

// padding returns what makes a value so much longer. See long.
func padding(bytes int64) string { return fmt.Sprint("+", max(1, bytes)) }

// fill makes many keys or revisions with transactions that it sends at once. Mostly it then deletes the keys, because
// they make all reads costly. A client stops filling when it has sent as many puts as the scale says.
func fill(o *operation) error {
	const bytesInAll = 1 << 20 // etcd splits a response to a watch at 512 kB above the limit of a request
	const maxKeys = 300        // of a prefix
	if o.filled >= o.Scale {
		return nil
	}
	d := o.draft("")
	width := max(1, d.size("puts in a txn", o.TxnOps))
	count := min(1+d.size("puts", o.Scale)/width, history.MaxWrites-1)
	bytes := min(d.size("bytes", bytesInAll)/count, o.RequestBytes/2) / width
	lease, stride := option(d, "lease", 0, 0, 0, d.lease), option(d, "new keys in a txn", 0, width)
	o.filled += count * width
	prefix := o.Key + "/many/"
	errs := make([]error, count)
	var all sync.WaitGroup
	for i := range count {
		t := &history.Txn{}
		for j := range width {
			p := &history.Put{Key: fmt.Sprint(prefix, (i*stride+j)%maxKeys), Value: fmt.Sprint(o.Value, "-", i, padding(bytes)), Lease: lease}
			t.Then = append(t.Then, history.Request{Put: p})
		}
		all.Go(func() { _, errs[i] = o.ask(history.Request{Txn: t}) })
	}
	all.Wait()
	if !d.oneIn("keep", 4) {
		errs = append(errs, draft{o: o}.send(history.Request{Delete: &history.Delete{Span: history.Prefix(prefix)}}))
	}
	return cmp.Or(errs...)
}
