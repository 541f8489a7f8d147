package disk

import (
	"slices"

	"raftsim/raft/vfs"
)

// Sparse is a file of a Keeper. Its holes cost neither time nor memory. Offsets must not be negative.
//
// The node has only the blocks that were written, or that held the last byte of the file, one after the
// other. node.stored says where they lie in the file. So syncs, power losses and damage treat the node as
// any other file, and never meet a hole. The stored blocks of a file are at most MaxFile bytes.
type Sparse struct {
	disk *Disk
	node *node
}

// block is the unit in which holes are filled, unless sectors are larger.
const block = 4096

// Size returns the size that a process sees.
func (f Sparse) Size() int64 { return f.node.unpacked(int64(len(f.node.view))) }

// Stored returns the number of bytes below the size that are in no hole.
func (f Sparse) Stored() int64 { return int64(len(f.node.view)) }

// Data returns the first range at or after off that is in no hole. It is empty if there is none.
func (f Sparse) Data(off int64) (from, to int64) {
	size := f.Size()
	for _, r := range f.node.stored {
		if off < r.to {
			return min(max(off, r.from), size), min(r.to, size)
		}
	}
	return size, size
}

// ReadAt returns the number of bytes read, which is less than len(p) at the end of the file. It fails with
// ErrUnreadable or ErrReadFailed.
func (f Sparse) ReadAt(p []byte, off int64) (int, error) { return f.read(p, off, !f.node.spared) }

// ReadCached is ReadAt for bytes that the page cache has. It never fails with ErrReadFailed.
func (f Sparse) ReadCached(p []byte, off int64) (int, error) { return f.read(p, off, false) }

func (f Sparse) read(p []byte, off int64, mayFail bool) (int, error) {
	d, n := f.disk, f.node
	end := min(off+int64(len(p)), f.Size())
	for at := off; at < end; {
		from, to := f.Data(at)
		from, to = min(from, end), min(to, end)
		clear(p[at-off : from-off])
		part, place := p[from-off:to-off], n.packed(from)
		copy(part, n.view[place:])
		if len(n.marks) > 0 {
			if sound := d.damage(n, part, place); sound < len(part) {
				return int(from-off) + sound, ErrUnreadable
			}
		}
		if len(d.readErrors) > 0 && mayFail {
			if got := d.readable(n, place, len(part)); got < len(part) {
				return int(from-off) + got, ErrReadFailed
			}
		}
		at = to
	}
	return int(max(end-off, 0)), nil
}

// WriteAt returns the number of bytes written. It fails with ErrNoSpace or ErrFileTooLarge.
func (f Sparse) WriteAt(p []byte, off int64) (int, error) {
	d, n, asked := f.disk, f.node, len(p)
	if d.full.on {
		free := 0
		if d.promises.InPlace {
			free = int(min(max(f.Size()-off, 0), int64(asked)))
		}
		p = p[:free+d.allot(n, asked-free)]
	}
	if len(p) > 0 {
		if err := f.store(off, off+int64(len(p))); err != nil {
			return 0, err
		}
		at := n.packed(off)
		n.writeAt(p, at)
		if n.forgot { // Linux writes whole pages, and with them the bytes that a failed sync has left there
			end := (at + int64(len(p)) + block - 1) / block * block
			n.dirty = n.dirty.add(at/block*block, min(end, int64(len(n.view))))
		}
		if !d.setup {
			d.stats.Operations++
			d.stats.BytesWritten += uint64(len(p))
		}
		if d.Watched() && !d.setup {
			n.past.writes = append(n.past.writes, pastWrite{extent: extent{off, off + int64(len(p))}, at: d.kernel.Now()})
		}
	}
	if len(p) < asked {
		return len(p), ErrNoSpace
	}
	return asked, nil
}

// Truncate sets the size. It takes no space.
func (f Sparse) Truncate(size int64) error {
	if size > 0 {
		if err := f.store(size-1, size); err != nil {
			return err
		}
	}
	if f.disk.Watched() && size < f.Size() {
		f.node.past.truncate(size)
	}
	f.node.truncate(f.node.packed(size))
	return nil
}

// Reserve takes space for this many bytes, or takes none and fails with ErrNoSpace.
func (f Sparse) Reserve(bytes int64) error {
	d := f.disk
	if !d.isFull() {
		return nil
	}
	if bytes > d.full.left {
		d.stats.NoSpace++
		return ErrNoSpace
	}
	d.full.left -= bytes
	f.node.taken += bytes
	return nil
}

// GiveBack frees the space that the file has taken since Disk.Fill.
func (f Sparse) GiveBack() { f.disk.giveBack(f.node) }

// Sync begins a sync of the bytes and the size.
func (f Sparse) Sync(t vfs.Ticket) { f.disk.submit(t, f.node, nil) }

// Span is the bytes [From, To) of a file.
type Span struct{ From, To int64 }

// SyncSpans is Sync for the size and some bytes. The others stay unsynced.
func (f Sparse) SyncSpans(t vfs.Ticket, spans []Span) {
	n := f.node
	var inside extents
	outside := n.dirty
	for _, s := range spans {
		from, to := n.packed(s.From), n.packed(s.To)
		var rest extents
		for _, r := range outside {
			inside = inside.add(max(r.from, from), min(r.to, to))
			rest = rest.add(r.from, min(r.to, from)).add(max(r.from, to), r.to)
		}
		outside = rest
	}
	n.dirty = inside
	f.Sync(t)
	n.dirty = outside
}

// store fills the holes in a range with zeros.
func (f Sparse) store(from, to int64) error {
	n, unit := f.node, max(block, f.disk.sector)
	n.spared = n.spared && f.disk.setup
	from, to = from/unit*unit, (to+unit-1)/unit*unit
	missing := to - from - (n.packed(to) - n.packed(from))
	if missing == 0 {
		return nil
	}
	if n.packed(endOfFile)+missing > MaxFile {
		return ErrFileTooLarge
	}
	at := from
	for _, r := range n.stored {
		if r.from > at && at < to {
			f.disk.insert(n, n.packed(from)+at-from, min(r.from, to)-at)
		}
		at = max(at, r.to)
	}
	n.stored = n.stored.add(from, to) // no version of the file reaches beyond the last range
	return nil
}

// packed returns the number of stored bytes before an offset of the file.
func (n *node) packed(off int64) (count int64) {
	for _, r := range n.stored {
		if off <= r.from {
			break
		}
		count += min(off, r.to) - r.from
	}
	return count
}

// unpacked returns the offset in the file after this many stored bytes. If the file is not Sparse, that is count.
func (n *node) unpacked(count int64) int64 {
	for _, r := range n.stored {
		if count <= r.to-r.from && count > 0 {
			return r.from + count
		} else if count > 0 {
			count -= r.to - r.from
		}
	}
	return count
}

// insert puts zeros into all versions of a file that reach beyond a place: the hole there was zeros in each.
func (d *Disk) insert(n *node, at, count int64) {
	move := func(end *int64) {
		if *end > at {
			*end += count
		}
	}
	n.view, n.durable = insertZeros(n.view, at, count), insertZeros(n.durable, at, count)
	n.dirty = n.dirty.spread(at, count)
	move(&n.low)
	for i := range d.pending.slots {
		if p := &d.pending.slots[i]; p.writes() && p.change.node == n {
			p.change.ranges = p.change.ranges.spread(at, count)
			move(&p.change.low)
			move(&p.change.size)
		}
	}
	for i := range d.readErrors {
		if e := &d.readErrors[i]; e.node == n && e.from >= at { // it is within a sector
			e.from, e.to = e.from+count, e.to+count
		}
	}
	for i := range len(n.marks) {
		switch m := &n.marks[i]; {
		case m.from >= at:
			m.from, m.to = m.from+count, m.to+count
		case m.to > at:
			rest := mark{kind: m.kind, from: at + count, to: m.to + count, shown: m.shown + at - m.from}
			m.to = at
			n.marks = append(n.marks, rest)
		}
	}
}

func insertZeros(b []byte, at, count int64) []byte {
	old := int64(len(b))
	if old <= at {
		return b
	}
	b = slices.Grow(b, int(count))[:old+count]
	copy(b[at+count:], b[at:old])
	clear(b[at : at+count])
	return b
}

// spread moves all bytes from at on back by count.
func (x extents) spread(at, count int64) extents {
	for i := len(x) - 1; i >= 0 && x[i].to > at; i-- {
		moved := extent{max(x[i].from, at) + count, x[i].to + count}
		if x[i].from < at {
			x[i].to = at
			return slices.Insert(x, i+1, moved)
		}
		x[i] = moved
	}
	return x
}
