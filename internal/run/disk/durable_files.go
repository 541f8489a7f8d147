package disk

import "slices"

// Judges read a disk with these methods: the files that survive any power loss, and the files that
// a process sees. Files are in the order of their names. The returned bytes belong to the disk and
// are valid until its next operation. The methods change nothing, not even counters.

// DurableFiles returns the number of names that survive any power loss.
func (d *Disk) DurableFiles() int { return len(d.durable) }

// DurableFile returns the i-th durable name and the durable bytes of its file, without damage.
// O(1).
func (d *Disk) DurableFile(i int) (name string, bytes []byte) {
	e := &d.durable[i]
	return e.name, e.node.durable
}

// DurableChanges counts the changes of durable names and bytes. If it returns the same number
// twice, nothing durable has changed in between. O(1).
func (d *Disk) DurableChanges() uint64 { return d.changes.count }

// OtherChanges returns a value of DurableChanges since which only the bytes of the i-th durable
// file have changed. O(1).
func (d *Disk) OtherChanges(i int) uint64 {
	if d.durable[i].node == d.changes.latest {
		return d.changes.others
	}
	return d.changes.count
}

// ChangedFrom returns the position of the first durable file whose name, bytes or position may have
// changed since DurableChanges returned before. It returns DurableFiles if no remaining file has
// changed. It takes O(1) if only the last files have changed.
func (d *Disk) ChangedFrom(before uint64) int {
	c := &d.changes
	if c.count-before > uint64(len(c.recent)) {
		return 0
	}
	first := len(d.durable)
	for ; before < c.count; before++ {
		r := &c.recent[before%uint64(len(c.recent))]
		low := r.low
		if r.node != nil {
			for low = len(d.durable) - 1; low >= 0 && d.durable[low].node != r.node; low-- {
			}
			if low < 0 {
				continue // it has no durable name
			}
		}
		first = min(first, low)
	}
	return first
}

// changes counts changes of what is durable. It never goes back, so that an observer may outlive a
// run.
type changes struct {
	count  uint64
	latest *node  // all changes since others changed only its bytes; nil: the last one changed more
	others uint64 // the count before these changes
	recent [4]changed
}

// changed is one change: of the bytes of node, or of the names from position low on if node is nil.
type changed struct {
	node *node
	low  int
}

// note counts a change of the bytes of n, or any other change if n is nil.
func (c *changes) note(n *node) {
	if n != c.latest || n == nil {
		c.latest, c.others = n, c.count
	}
	c.recent[c.count%uint64(len(c.recent))] = changed{node: n}
	c.count++
}

// noteNames counts a change of names from a position on.
func (c *changes) noteNames(low int) {
	c.note(nil)
	c.recent[(c.count-1)%uint64(len(c.recent))].low = low
}

// DamagedFile is DurableFile with the damage: it returns the bytes that a process reads after a
// power loss. Blocks of 512 bytes with an unreadable part are zeros, because a careful reader reads
// at least 512 bytes at once. It takes O(1), or copies the file if it is damaged.
func (d *Disk) DamagedFile(i int) (name string, bytes []byte) {
	e := &d.durable[i]
	bytes, _ = withDamage(e.node, e.node.durable, func(int64) bool { return false })
	return e.name, bytes
}

// ViewFiles returns the number of names that processes see.
func (d *Disk) ViewFiles() int { return len(d.view) }

// ViewFile returns the i-th name that processes see, and the bytes that they read in its file, with
// the damage. unreadable is the end of the last block that cannot be read, or 0 if all can be read
// (see DamagedFile). It takes O(1), or copies the file if it is damaged.
func (d *Disk) ViewFile(i int) (name string, bytes []byte, unreadable int64) {
	e := &d.view[i]
	bytes, unreadable = withDamage(e.node, e.node.view, func(at int64) bool { return d.inMemory(e.node, at) })
	return e.name, bytes, unreadable
}

// withDamage returns bytes of n with the damage that is not hidden, and the end of the last block
// that cannot be read.
func withDamage(n *node, bytes []byte, hidden func(at int64) bool) (shown []byte, unreadable int64) {
	if len(n.marks) == 0 {
		return bytes, 0
	}
	const block = 512
	shown = slices.Clone(bytes)
	size := int64(len(shown))
	for at := range size {
		for k := range n.marks {
			switch m := &n.marks[k]; {
			case at < unreadable || at < m.from || at >= m.to || hidden(at):
			case m.kind == markWrong:
				shown[at] = n.stale[m.shown+at-m.from]
			default:
				from := at / block * block
				unreadable = min(from+block, size)
				clear(shown[from:unreadable])
			}
		}
	}
	return shown, unreadable
}
