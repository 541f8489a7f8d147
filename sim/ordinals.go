package sim

// Ordinals numbers the subjects that differ in nothing else. It belongs to the harness, so it
// survives restarts of processes. It continues when an old epoch appears again, so a name is never
// used twice. Each subject is counted once, even if it is lost or several purposes ask about it.
// The zero value is ready.
type Ordinals struct {
	// The blocks are in the order of their creation, so those that a run uses at one time are close to each other in memory.
	blocks []ordinalBlock
	slots  []ordinalSlot // open addressing, linear probing, at most half full, no deletion
	// recent has the position of the block that was used last, by a hash of its hi. It saves most searches. A position
	// may be out of date, so the block must be compared.
	recent [256]uint32
}

// ordinalSlot points to a block.
type ordinalSlot struct {
	tag uint32 // bits of the block's hash, so that a search reads hardly any other block; 0 only in a free slot
	at  uint32
}

// ordinalBlock has the counts of subjects that differ only in the lowest bits of their epoch. The
// operations of a client have consecutive epochs, so most counts are in memory that was used just
// before.
type ordinalBlock struct {
	hi, lo uint64 // of the keys, lo without those bits
	next   [ordinalEpochs]uint32
}

const ordinalEpochs = 8

// Reset forgets all counts and keeps the memory that it needs.
func (o *Ordinals) Reset() {
	o.blocks, o.slots = o.blocks[:0], emptied(o.slots, len(o.blocks))
}

// Next returns the key of s without a purpose (use WithPurpose). Its ordinal is the number of
// earlier calls with the same space, A, B, Kind and Epoch. The ordinal in s is ignored. space, from
// 1 to 255, separates unrelated kinds of subjects. Expected O(1).
func (o *Ordinals) Next(space uint8, s Subject) Key {
	s.Ordinal = 0
	k := MakeKey(Purpose(space), s)
	n := &o.block(k.Hi, k.Lo/ordinalEpochs).next[k.Lo%ordinalEpochs]
	k = k.WithOrdinal(*n)
	*n++
	return k
}

// block returns the block of these keys, and adds it if necessary. The result is valid until the
// next call.
func (o *Ordinals) block(hi, lo uint64) *ordinalBlock {
	recent := &o.recent[hi*0x9e3779b97f4a7c15>>56]
	if at := int(*recent); at < len(o.blocks) && o.blocks[at].hi == hi && o.blocks[at].lo == lo {
		return &o.blocks[at]
	}
	if 2*(len(o.blocks)+1) > len(o.slots) {
		o.grow()
	}
	s, tag := o.slot(hi, lo)
	if s.tag == 0 {
		*s = ordinalSlot{tag: tag, at: uint32(len(o.blocks))}
		o.blocks = append(o.blocks, ordinalBlock{hi: hi, lo: lo})
	}
	*recent = s.at
	return &o.blocks[s.at]
}

// slot returns the slot of a block, or the free slot where it belongs, and its tag.
func (o *Ordinals) slot(hi, lo uint64) (s *ordinalSlot, tag uint32) {
	hash := hashKey(Key{Hi: hi, Lo: lo})
	tag = uint32(hash>>32) | 1
	for ; ; hash++ {
		s = &o.slots[hash&uint64(len(o.slots)-1)]
		if s.tag == 0 || s.tag == tag && o.blocks[s.at].hi == hi && o.blocks[s.at].lo == lo {
			return s, tag
		}
	}
}

func (o *Ordinals) grow() {
	o.slots = make([]ordinalSlot, max(16, 2*len(o.slots)))
	for i := range o.blocks {
		s, tag := o.slot(o.blocks[i].hi, o.blocks[i].lo)
		*s = ordinalSlot{tag: tag, at: uint32(i)}
	}
}
