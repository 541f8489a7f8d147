package disk

import (
	"bytes"

	"raftsim/sim"
)

// loss is what a power loss does to the unsynced bytes of one file.
type loss struct {
	subset  subset
	residue residue
	donor   []byte // the file whose bytes replace lost data
}

func tornLoss(v sim.Value) loss {
	r, _ := unpackResidue(v.At)
	return loss{subset: subset(v.N), residue: r}
}

// leftover is the result of a loss.
type leftover struct {
	kept   int64 // unsynced bytes that survived
	filled int64 // garbage and stale bytes
	torn   bool  // a sector survived in part
	hole   bool  // a sector survived, and an earlier one did not
	apart  bool  // the size does not follow from the surviving data
}

// lose changes the durable bytes as a power loss does. bytes and sectors are the results of
// countUnsynced.
//
// A byte is unsynced if it differs from the durable byte or comes after the durable end. A sector
// is unsynced if one of its bytes is. An unsynced sector survives as a whole or not at all, with
// one exception: a prefix in bytes can end within a sector. Lost data keeps its durable bytes.
// After the durable end, the fill replaces it, so an append never endangers synced data. sizeRule
// says what becomes of the size.
//
// Cost: O(size of the file).
func (n *node) lose(l *loss, sector, bytes, sectors int64) (left leftover) {
	size, old := int64(len(n.view)), int64(len(n.durable))
	limit := size
	if l.residue.size == sizeOld {
		limit = min(size, old)
	}
	everything := l.subset == subsetAll
	budget := int64(-1)
	if f, thousandths := l.subset.parts(); f == familyBytes {
		budget = share(thousandths, bytes)
	}
	n.durable = resize(n.durable, max(size, old))
	reach, index, filled, lost := old, int64(0), int64(0), false
	for from := int64(0); from < size; from += sector {
		to := min(from+sector, size)
		here := n.unsyncedIn(from, to, old)
		if here == 0 {
			continue
		}
		taken := int64(0)
		switch {
		case budget >= 0:
			taken = min(budget, here)
			budget -= taken
		case l.subset.holds(index, sectors):
			taken = here
		}
		index++
		kept, end := n.keepInSector(from, to, taken, old, limit)
		left.kept += kept
		left.torn = left.torn || taken < here && kept > 0
		left.hole = left.hole || lost && kept > 0
		lost = lost || taken == 0
		if taken < here {
			filled += n.fill(max(end, old), to, l)
		}
		if taken > 0 {
			reach = max(reach, to)
			left.filled = filled
		}
	}
	natural := max(old, reach)
	if everything {
		natural = size
	}
	switch l.residue.size {
	case sizeOld:
		left.apart = natural != old
		natural, left.filled = old, 0
	case sizeNew:
		left.apart = natural != size
		natural, left.filled = size, filled
	}
	n.durable = n.durable[:natural]
	n.unmark(natural, endOfFile)
	return left
}

// countUnsynced returns the number of unsynced bytes and of unsynced sectors.
func (n *node) countUnsynced(sector int64) (bytes, sectors int64) {
	size, old := int64(len(n.view)), int64(len(n.durable))
	for from := int64(0); from < size; from += sector {
		if here := n.unsyncedIn(from, min(from+sector, size), old); here > 0 {
			bytes += here
			sectors++
		}
	}
	return bytes, sectors
}

// unsyncedIn returns the number of unsynced bytes in a range. old is the durable size.
func (n *node) unsyncedIn(from, to, old int64) (count int64) {
	if to <= old && bytes.Equal(n.durable[from:to], n.view[from:to]) {
		return 0
	}
	for i := from; i < to; i++ {
		if i >= old || n.durable[i] != n.view[i] {
			count++
		}
	}
	return count
}

// keepInSector makes the first count unsynced bytes of a sector durable. It returns how many of
// them are below limit, and the offset after the last one.
func (n *node) keepInSector(from, to, count, old, limit int64) (kept, end int64) {
	i := from
	for ; i < to && count > 0; i++ {
		if i < old && n.durable[i] == n.view[i] {
			continue
		}
		n.durable[i] = n.view[i]
		n.unmark(i, i+1)
		count--
		if i < limit {
			kept++
		}
	}
	return kept, i
}

// fill writes garbage or stale bytes where data after the durable end was lost, and returns their
// number. If the fill is zeros, it has nothing to do.
func (n *node) fill(from, to int64, l *loss) (filled int64) {
	switch {
	case from >= to:
		return 0
	case l.residue.fill == fillGarbage:
		for i := from; i < to; i++ {
			n.durable[i] = byte(scramble(l.residue.pattern, uint64(i)))
		}
	case l.residue.fill == fillStale && len(l.donor) > 0:
		for i := from; i < to; i++ {
			n.durable[i] = l.donor[i%int64(len(l.donor))]
		}
	default:
		return 0
	}
	return to - from
}
