package disk

import (
	"bytes"
	"slices"
)

// version is the content of a file at one time. Two versions of a file can have their holes in different places.
type version struct {
	data   []byte
	ranges extents // where data lies in the file
	size   int64   // -1 if there is no file
}

// version returns the content that a process sees, in the memory of n. n may be nil.
func (n *node) version() version {
	if n == nil {
		return version{size: -1}
	}
	size := n.unpacked(int64(len(n.view)))
	if len(n.stored) == 0 {
		return version{data: n.view, ranges: extents{}.add(0, size), size: size}
	}
	return version{data: n.view, ranges: slices.Clone(n.stored).clip(size), size: size}
}

// read returns a range, with zeros for holes.
func (v version) read(want extent) []byte {
	out, data := make([]byte, want.to-want.from), v.data
	for _, r := range v.ranges {
		if from := max(r.from, want.from); from < min(r.to, want.to) {
			copy(out[from-want.from:], data[from-r.from:r.to-r.from])
		}
		data = data[r.to-r.from:]
	}
	return out
}

// difference describes the bytes that differ between two versions of a file.
type difference struct {
	count int     // below both sizes
	zeros bool    // the later version has zeros in all these places
	lost  extents // these bytes, and those that only the earlier version has
}

func differenceOf(had, has version) difference {
	d := difference{zeros: true}
	if slices.Equal(had.ranges, has.ranges) && bytes.Equal(had.data, has.data) {
		return d
	}
	both, common := slices.Clone(had.ranges), max(0, min(had.size, has.size))
	for _, r := range has.ranges {
		both = both.add(r.from, r.to)
	}
	for _, r := range both.clip(common) {
		old, now := had.read(r), has.read(r)
		for i := range old {
			if at := r.from + int64(i); old[i] != now[i] {
				d.count++
				d.zeros = d.zeros && now[i] == 0
				d.lost = d.lost.add(at, at+1)
			}
		}
	}
	d.lost = d.lost.add(common, had.size)
	return d
}
