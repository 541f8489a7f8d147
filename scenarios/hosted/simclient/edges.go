package simclient

import (
	"fmt"
	"math/bits"
)

// Size returns a size, a count or a distance from 0 to 2*limit for an option of the operation. Pass a limit of the
// server. Below 1, the result is 0, and above 2^61, the limit counts as 2^61.
// Each power of two is equally likely, and one draw in eight is the limit or a neighbour of it.
// As with Choose, 0 is the plainest, and explain shows any other result, like "bytes=4097".
func (op Op) Size(word string, limit int64) int64 {
	const edgeOdds, highestLimit = 8, 1 << 61
	if op.isPlain(word) || limit < 1 {
		return 0
	}
	if limit > highestLimit {
		limit = highestLimit
	}
	most, random := 2*uint64(limit), op.hash(word)
	above := uint64(1) << (op.hash(word+" scale") % uint64(bits.Len64(most)+1))
	low := above / 2
	if above > most {
		above = most + 1
	}
	size := int64(low + random%(above-low))
	if op.hash(word+" edge")%edgeOdds == 0 {
		size = limit - 1 + int64(random%3)
	}
	if size != 0 {
		op.notes.add(fmt.Sprint(word, "=", size))
	}
	return size
}

// position is a number that an operation has involved.
type position struct {
	Kind   string
	Number int64
	From   string `json:",omitempty"` // the simulator sets it to the name of the operation, or of its server
}

// Involves tells the simulator about a position or an id that the operation has touched, like
// op.Involves("revision", 17). Of each kind, the last call counts. Near gives it to later operations of all clients.
func (op Op) Involves(kind string, number int64) {
	n := op.notes
	if n == nil {
		return
	}
	n.Lock()
	defer n.Unlock()
	for i := range n.involved {
		if n.involved[i].Kind == kind {
			n.involved[i].Number = number
			return
		}
	}
	n.involved = append(n.involved, position{Kind: kind, Number: number})
}

// Near returns a number of a kind that was just involved, or one of its two neighbours. It chooses among the last numbers
// of each name of an operation, and the last one at op.Server. So a rare compaction counts as much as all writes.
//
// ok is true in three of four operations that a cue has triggered, if there is such a number. Otherwise the
// operation makes its usual choice. explain shows the number, like "start=17".
func (op Op) Near(word, kind string) (number int64, ok bool) {
	const usualOdds = 4
	if op.notes == nil || op.draw(word, usualOdds) == 0 {
		return 0, false
	}
	var highest uint64 // each source has its own hash, so the choice stays if shrink removes another source
	for _, p := range op.notes.recent {
		if hash := op.hash(word + " from " + p.From); p.Kind == kind && hash >= highest {
			highest, number, ok = hash, p.Number, true
		}
	}
	if ok {
		distances := [...]int64{0, 0, -1, 1}
		number += distances[op.hash(word+" distance")%uint64(len(distances))]
		op.notes.add(fmt.Sprint(word, "=", number))
	}
	return number, ok
}
