package disk

import (
	"bytes"
	"math"
	"slices"

	"raftsim/raft/vfs"
	"raftsim/sim"
)

// WriteBackSpecs declares the purposes that only Sparse.WriteBack asks about.
func WriteBackSpecs() []sim.Spec {
	const fields = sim.FieldA | sim.FieldEpoch | sim.FieldOrdinal
	size := numberFormat{most: math.MaxInt32, form: "1 for the whole size, 2 for the last multiple of 4096 below it, 3 for the one before"}
	return []sim.Spec{
		{Purpose: EarlySize, Name: "early-size", Fault: true, Fields: fields, Value: size, Doc: "the size of a file reaches the disk without a sync"},
		{Purpose: EarlyPages, Name: "early-pages", Fault: true, Fields: fields, Value: NamesFormat{}, Doc: "pages of a file reach the disk without a sync"},
	}
}

// DrawEarlySize draws a value of EarlySize: the whole size in half of the draws. It takes one word.
func DrawEarlySize(w *sim.Words) sim.Value { return sim.Value{N: max(1, w.Between(-2, 5))} }

// WriteBack asks which parts of the file the operating system has written on its own: a size up to this one
// (EarlySize), and then pages below the durable size (EarlyPages). They still count as unsynced. It does not ask
// while a sync of the file is under way, or after one has failed.
func (f Sparse) WriteBack(size int64) {
	d, n, fates := f.disk, f.node, f.disk.kernel.Fates()
	writesEarly := fates.Active(EarlySize) || fates.Active(EarlyPages)
	if !writesEarly || n.forgot || d.isSyncing(n) {
		return
	}
	key := sim.MakeKey(EarlySize, sim.Subject{A: d.owner, Epoch: n.number, Ordinal: n.writeBacks})
	n.writeBacks++
	if step := fates.Ask(key, d.kernel.Now(), uint64(size)).N; step > 0 {
		pages := (size+block-1)/block - (step - 1)
		f.keepSize(min(size, pages*block))
	}
	if pages := subset(fates.Ask(key.WithPurpose(EarlyPages), d.kernel.Now(), 0).N); pages != 0 {
		n.keepPages(pages, max(block, d.sector))
	}
	d.changes.note(n)
}

// keepSize makes the unsynced truncations durable, and lets the durable file grow to this size, with zeros.
func (f Sparse) keepSize(size int64) {
	n := f.node
	if n.low < int64(len(n.durable)) {
		n.durable = n.durable[:n.low]
		n.unmark(n.low, endOfFile)
	}
	if size > n.unpacked(int64(len(n.durable))) && f.store(size-1, size) == nil {
		n.durable = resize(n.durable, n.packed(size))
		n.low = max(n.low, n.packed(size))
	}
}

// keepPages makes pages durable. They are numbered as in the file, with its holes. An unsynced truncation has
// given up the pages after it, but the page that it has cut is written in its old place, with zeros at its end.
func (n *node) keepPages(pages subset, unit int64) {
	end := min(n.low, int64(len(n.durable)))
	count := (n.unpacked(end) + unit - 1) / unit
	for from := int64(0); from < end; from += unit {
		old, now := n.durable[from:min(from+unit, int64(len(n.durable)))], n.view[from:]
		if pages.holds(n.unpacked(from+1)/unit, count) && !bytes.HasPrefix(now, old) {
			clear(old)
			copy(old, now)
			n.unmark(from, from+unit)
		}
	}
}

// Flush begins a sync that takes its time and can fail, but makes nothing durable.
func (f Sparse) Flush(t vfs.Ticket) {
	f.Sync(t)
	table := &f.disk.pending
	if p := &table.slots[table.find(table.submitted)]; p.writes() {
		p.effect = effectNone
		f.node.dirty, f.node.low = slices.Clone(p.change.ranges), p.change.low
	}
}
