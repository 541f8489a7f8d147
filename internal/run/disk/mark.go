package disk

import (
	"math"
	"slices"

	"raftsim/sim"
)

// mark is damage to a range of durable bytes. The durable bytes themselves do not change. The mark
// says what a read returns instead.
//
// A sync, or what survives a power loss, repairs exactly the bytes that it writes. The rest of the
// sector stays damaged. A real system writes the whole sector, with the damaged bytes that it has
// read. A process cannot see the difference.
type mark struct {
	kind     markKind
	from, to int64
	shown    int64 // position in node.stale of the bytes that a read returns; unused if they are unreadable
}

type markKind uint8

const (
	markWrong markKind = iota // a read returns other bytes
	markUnreadable
)

const endOfFile = math.MaxInt64

// mark damages a range, and replaces earlier damage there. Reads of the range return shown, or fail
// if shown is nil.
func (n *node) mark(from, to int64, shown []byte) {
	n.unmark(from, to)
	m := mark{kind: markUnreadable, from: from, to: to}
	if shown != nil {
		m.kind, m.shown = markWrong, int64(len(n.stale))
		n.stale = append(n.stale, shown...)
	}
	n.marks = append(n.marks, m)
}

// unmark removes the damage of a range.
func (n *node) unmark(from, to int64) {
	if from >= to {
		return
	}
	for i := 0; i < len(n.marks); i++ {
		m := &n.marks[i]
		switch {
		case to <= m.from || from >= m.to:
		case from <= m.from && to >= m.to:
			n.marks = slices.Delete(n.marks, i, i+1)
			i--
		case from <= m.from:
			m.shown += to - m.from
			m.from = to
		case to >= m.to:
			m.to = from
		default:
			rest := *m
			rest.shown += to - m.from
			rest.from = to
			m.to = from
			n.marks = slices.Insert(n.marks, i+1, rest)
			i++
		}
	}
	if len(n.marks) == 0 {
		n.stale = n.stale[:0]
	}
}

// repair removes all damage of the file.
func (n *node) repair() { n.marks, n.stale = n.marks[:0], n.stale[:0] }

// shownByte returns what a read of the disk returns at off, if that byte can be read.
func (n *node) shownByte(off int64) byte {
	for i := range n.marks {
		if m := &n.marks[i]; m.kind == markWrong && off >= m.from && off < m.to {
			return n.stale[m.shown+off-m.from]
		}
	}
	return n.durable[off]
}

// appendShown appends what a read of the disk returns for a range. Bytes after the durable end are
// zeros.
func (n *node) appendShown(dst []byte, from, to int64) []byte {
	for i := from; i < to; i++ {
		if i < int64(len(n.durable)) {
			dst = append(dst, n.shownByte(i))
		} else {
			dst = append(dst, 0)
		}
	}
	return dst
}

func (n *node) foldMarks(d *sim.Digest) {
	for i := range n.marks {
		m := &n.marks[i]
		d.Word(uint64(m.kind))
		d.Word(uint64(m.from))
		if m.kind == markWrong {
			d.Bytes(n.stale[m.shown : m.shown+m.to-m.from])
		} else {
			d.Word(uint64(m.to))
		}
	}
}

// damage changes p, the bytes that were read at off, as the marks of n say. It returns how many of
// them can be read. Bytes that wait for a sync or for its completion come from memory, and are not
// damaged.
func (d *Disk) damage(n *node, p []byte, off int64) int {
	end, wrong := off+int64(len(p)), false
	for i := range n.marks {
		if m := &n.marks[i]; m.kind == markUnreadable {
			for at := max(off, m.from); at < min(end, m.to); at++ {
				if !d.inMemory(n, at) {
					end = at
				}
			}
		}
	}
	for i := range n.marks {
		m := &n.marks[i]
		if m.kind != markWrong {
			continue
		}
		for at := max(off, m.from); at < min(end, m.to); at++ {
			shown := n.stale[m.shown+at-m.from]
			if p[at-off] != shown && !d.inMemory(n, at) {
				p[at-off] = shown
				wrong = true
			}
		}
	}
	if wrong {
		d.stats.DamagedReads++
	}
	if end < off+int64(len(p)) {
		d.stats.UnreadableReads++
	}
	return int(end - off)
}

// inMemory reports whether the byte at off waits for a sync or for its completion.
func (d *Disk) inMemory(n *node, off int64) bool {
	if off >= n.low || n.dirty.holds(off) {
		return true
	}
	for i := range d.pending.slots {
		if p := &d.pending.slots[i]; p.writes() && p.change.node == n && p.change.covers(off) {
			return true
		}
	}
	return false
}
