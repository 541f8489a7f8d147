package disk

import (
	"bytes"
	"slices"
)

// node is the content of a file: the bytes that a process sees, and the durable ones, which survive
// a power loss.
type node struct {
	view    []byte
	durable []byte
	// dirty and low say what the next sync has to make durable. dirty has the bytes written since
	// the last submission of a sync. low is the smallest size since then. The durable bytes from
	// low on are void: a file that was cut and has grown again has zeros there.
	dirty extents
	low   int64

	taken    int64 // bytes written since Disk.Fill
	unfitted bool  // a write went beyond the free space: the next sync fails

	marks []mark // damage of the durable bytes
	stale []byte // the bytes that reads of damaged ranges return

	// Of a Sparse file:
	name   string  // on the disk
	stored extents // the ranges of the file whose bytes the node has
	forgot bool    // a sync has failed, so a block may have bytes that are neither dirty nor durable
	spared bool    // Setup made it, and no process has changed it: it takes no damage

	number     uint64 // of a Sparse file, from 1
	writeBacks uint32 // how often WriteBack has asked about it

	past past // it has writes only on a watched disk

	opened  int  // number of open handles of the current process
	touched bool // set by Disk.touch
	exposed bool // set by Disk.expose
}

func (n *node) reset() {
	n.view, n.durable, n.dirty, n.low, n.opened = n.view[:0], n.durable[:0], n.dirty[:0], 0, 0
	n.taken, n.unfitted = 0, false
	n.name, n.stored, n.spared, n.forgot = "", n.stored[:0], false, false
	n.repair()
}

func (n *node) writeAt(p []byte, off int64) {
	end := off + int64(len(p))
	if off == int64(len(n.view)) { // as a log does
		n.view = append(n.view, p...)
	} else {
		if end > int64(len(n.view)) {
			n.view = resize(n.view, end)
		}
		copy(n.view[off:], p)
	}
	n.dirty = n.dirty.add(off, end)
}

func (n *node) truncate(size int64) {
	n.view = resize(n.view, size)
	n.dirty = n.dirty.clip(size)
	n.low = min(n.low, size)
}

func (n *node) viewBytes() []byte { return n.view }

func (n *node) durableBytes() []byte { return n.durable }

// damageable returns the number of bytes that damage can strike.
func (n *node) damageable() int64 {
	if n.spared {
		return 0
	}
	return int64(len(n.durable))
}

// change is what one sync of a file makes durable: the data that was unsynced when the sync was
// submitted.
type change struct {
	node   *node
	low    int64 // durable bytes from here on are dropped
	size   int64
	ranges extents
	data   []byte // the bytes of the ranges, one after the other
}

// capture moves the unsynced data of n to c, and reuses the memory of c.
func (n *node) capture(c *change) {
	c.node, c.low, c.size = n, n.low, int64(len(n.view))
	c.ranges = append(c.ranges[:0], n.dirty...)
	c.data = c.data[:0]
	for _, r := range n.dirty {
		c.data = append(c.data, n.view[r.from:r.to]...)
	}
	n.dirty, n.low = n.dirty[:0], c.size
}

// apply makes c durable. The bytes that it writes are no longer damaged.
func (c *change) apply() {
	n := c.node
	if c.appends() {
		n.durable = append(n.durable, c.data...)
		if len(n.marks) > 0 {
			n.unmark(c.low, endOfFile)
		}
		return
	}
	if c.low < int64(len(n.durable)) {
		n.durable = n.durable[:c.low]
	}
	n.durable = resize(n.durable, c.size)
	data := c.data
	for _, r := range c.ranges {
		data = data[copy(n.durable[r.from:r.to], data):]
	}
	if len(n.marks) > 0 {
		n.unmark(c.low, endOfFile)
		for _, r := range c.ranges {
			n.unmark(r.from, r.to)
		}
	}
}

// appends reports whether c only adds bytes after the durable ones.
func (c *change) appends() bool {
	end := int64(len(c.node.durable))
	return c.low >= end && len(c.ranges) == 1 && c.ranges[0] == extent{from: end, to: c.size}
}

// covers reports whether c changes the durable byte at off.
func (c *change) covers(off int64) bool { return off >= c.low || c.ranges.holds(off) }

// revert gives a process the durable bytes, as after a power loss.
func (n *node) revert() {
	n.view = append(n.view[:0], n.durable...)
	n.dirty, n.low, n.unfitted, n.forgot = n.dirty[:0], int64(len(n.view)), false, false
}

// changed reports whether a power loss could change the file.
func (n *node) changed() bool { return !bytes.Equal(n.view, n.durable) }

// resize returns b with this length. Added bytes are zeros, even if the array has old content
// there.
func resize(b []byte, size int64) []byte {
	old := len(b)
	if size <= int64(old) {
		return b[:size]
	}
	b = slices.Grow(b, int(size)-old)[:size]
	clear(b[old:])
	return b
}
