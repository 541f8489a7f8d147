package checker

import "math/bits"

// pairTable maps pairs of numbers to small numbers. Pairs are never removed. The zero value is ready.
//
// The blocks are in the order of their creation, so those that a run uses at one time are close to each other in
// memory. A small hash table finds them: open addressing, linear probing, at most half full. To empty it costs O(1),
// because each slot has the number of the generation that wrote it.
type pairTable struct {
	blocks     []pairBlock
	slots      []pairSlot
	shift      uint8 // 64 - log2(len(slots))
	generation uint16
	// recent has the position of the block that put used last, by the lowest bits of a. It saves most searches. A
	// position may be out of date, so the block must be compared.
	recent [recentBlocks]uint32
}

// pairSlot points to a block.
type pairSlot struct {
	generation uint16
	tag        uint16 // bits of the block's hash, so that a search reads hardly any other block
	at         uint32
}

// pairBlock has the pairs that differ only in the lowest bits of b. Consecutive values of b are
// mostly stored and looked up one after the other.
type pairBlock struct {
	a, b   uint64 // b without its lowest bits
	held   uint8  // bit i is set if the pair with the lowest bits i has a value
	values [pairsPerBlock]uint32
}

const (
	pairsPerBlock = 8
	pairTableMin  = 16 // slots
	recentBlocks  = 16
)

func (t *pairTable) reset() {
	t.blocks = t.blocks[:0]
	t.generation++
	if t.generation == 0 { // overflow: old slots could look current
		clear(t.slots)
		t.generation = 1
	}
}

// find returns the value of (a, b). Expected O(1).
func (t *pairTable) find(a, b uint64) (value uint32, ok bool) {
	if len(t.blocks) == 0 {
		return 0, false
	}
	at := t.recent[a%recentBlocks]
	if !t.isBlock(at, a, b/pairsPerBlock) {
		s, _ := t.slot(a, b/pairsPerBlock)
		if s.generation != t.generation {
			return 0, false
		}
		at = s.at
	}
	p, low := &t.blocks[at], b%pairsPerBlock
	return p.values[low], p.held>>low&1 != 0
}

// put sets the value of (a, b). Amortised expected O(1). It allocates only when the table grows.
func (t *pairTable) put(a, b uint64, value uint32) {
	at := &t.recent[a%recentBlocks]
	if !t.isBlock(*at, a, b/pairsPerBlock) {
		*at = t.block(a, b/pairsPerBlock)
	}
	p, low := &t.blocks[*at], b%pairsPerBlock
	p.values[low] = value
	p.held |= 1 << low
}

// isBlock reports whether the block of (a, high) is at this position.
func (t *pairTable) isBlock(at uint32, a, high uint64) bool {
	return int(at) < len(t.blocks) && t.blocks[at].a == a && t.blocks[at].b == high
}

// block returns the position of a block, and adds the block if necessary.
func (t *pairTable) block(a, high uint64) uint32 {
	if 2*(len(t.blocks)+1) > len(t.slots) {
		t.grow()
	}
	s, tag := t.slot(a, high)
	if s.generation != t.generation {
		*s = pairSlot{generation: t.generation, tag: tag, at: uint32(len(t.blocks))}
		t.blocks = append(t.blocks, pairBlock{a: a, b: high})
	}
	return s.at
}

// slot returns the slot of a block, or the free slot where it belongs, and its tag.
func (t *pairTable) slot(a, high uint64) (s *pairSlot, tag uint16) {
	hash := (bits.RotateLeft64(a*0x9e3779b97f4a7c15, 32) ^ high) * 0xd6e8feb86659fd93
	tag = uint16(hash >> 24)
	for i := int(hash >> (t.shift & 63)); ; i = (i + 1) & (len(t.slots) - 1) {
		s = &t.slots[i]
		if s.generation != t.generation || s.tag == tag && t.isBlock(s.at, a, high) {
			return s, tag
		}
	}
}

func (t *pairTable) grow() {
	size := max(pairTableMin, 2*len(t.slots))
	t.slots, t.generation = make([]pairSlot, size), 1
	t.shift = uint8(64 - bits.TrailingZeros(uint(size)))
	for i := range t.blocks {
		s, tag := t.slot(t.blocks[i].a, t.blocks[i].b)
		*s = pairSlot{generation: t.generation, tag: tag, at: uint32(i)}
	}
}

// mix folds b into a. It is the same on every machine.
func mix(a, b uint64) uint64 {
	h := a ^ bits.RotateLeft64(b*0x87c37b91114253d5, 31)*0x4cf5ad432745937f
	h ^= h >> 33
	h *= 0xff51afd7ed558ccd
	h ^= h >> 29
	h *= 0xc4ceb9fe1a85ec53
	return h ^ h>>32
}
