package files

// This file gives a file the bytes back that a power loss has taken from some of its calls.

import (
	"bytes"
	"cmp"
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
)

// fileCopy is a copy of a file without its holes.
type fileCopy struct {
	inode  *inode
	size   int64
	blocks []block // in their order
}

type block struct {
	off  int64
	data []byte
}

func copyOf(n *inode) fileCopy {
	copied := fileCopy{inode: n, size: n.data.Size()}
	Peeked{inode: n}.Blocks(func(data []byte, off int64) { copied.blocks = append(copied.blocks, block{off, slices.Clone(data)}) })
	return copied
}

// at returns the block at an offset, with zeros for a hole. It ends with the file.
func (m fileCopy) at(off int64) []byte {
	data := make([]byte, min(max(m.size-off, 0), BlockSize))
	if i, found := slices.BinarySearchFunc(m.blocks, off, func(b block, off int64) int { return cmp.Compare(b.off, off) }); found {
		copy(data, m.blocks[i].data)
	}
	return data
}

// changedIn returns the bytes that differ in another copy of the file, or that only one of the two has.
func (m fileCopy) changedIn(other fileCopy) (spans []disk.Span) {
	var offsets []int64
	for _, b := range slices.Concat(m.blocks, other.blocks) {
		offsets = append(offsets, b.off)
	}
	slices.Sort(offsets)
	for _, off := range slices.Compact(offsets) {
		old, now := m.at(off), other.at(off)
		if bytes.Equal(old, now) {
			continue
		}
		for i := range max(len(old), len(now)) {
			at, last := off+int64(i), len(spans)-1
			switch {
			case i < min(len(old), len(now)) && old[i] == now[i]:
			case last >= 0 && spans[last].To == at:
				spans[last].To++
			default:
				spans = append(spans, disk.Span{From: at, To: at + 1})
			}
		}
	}
	return spans
}

// partsIn returns the parts of sorted spans that lie in another one.
func partsIn(spans []disk.Span, in disk.Span) (parts []disk.Span) {
	first, _ := slices.BinarySearchFunc(spans, in.From+1, func(s disk.Span, at int64) int { return cmp.Compare(s.To, at) })
	for _, s := range spans[first:] {
		if s.From >= in.To {
			break
		}
		parts = append(parts, disk.Span{From: max(s.From, in.From), To: min(s.To, in.To)})
	}
	return parts
}

// spareBytes repeats the spared calls of a file after a power loss, where that has changed the file. Of a file that is gone,
// each call may be lost.
func (fs *FS) spareBytes(before fileCopy, isSpared func(*Call) bool) {
	n, unsynced := before.inode, before.inode.calls
	n.calls = nil
	if n.holds <= 0 {
		for _, c := range unsynced {
			isSpared(c)
		}
		return
	}
	changed := before.changedIn(copyOf(n))
	for _, c := range unsynced {
		if parts := partsIn(changed, c.span); parts != nil && isSpared(c) {
			fs.setup(func() linux.Errno { return c.repeat(parts, before.size) })
		}
	}
}

// repeat makes some parts of a call durable. The file had a size at the power loss.
func (c *Call) repeat(parts []disk.Span, size int64) linux.Errno {
	file, begin := c.inode.data, c.span.To-int64(len(c.data))
	defer file.Sync(0)
	wanted := max(file.Size(), min(c.span.To, size))
	if isCut := c.size < c.span.To; isCut { // later calls may have survived
		wanted = min(max(c.size, file.Size()), size)
	}
	if err := file.Truncate(wanted); err != nil {
		return errnoOf(err)
	}
	for _, part := range partsIn(parts, disk.Span{To: wanted}) {
		data := make([]byte, part.To-part.From)
		if from := max(part.From, begin); from < part.To {
			copy(data[from-part.From:], c.data[from-begin:])
		}
		if _, err := file.WriteAt(data, part.From); err != nil {
			return errnoOf(err)
		}
	}
	return 0
}
