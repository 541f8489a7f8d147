package checker

import "encoding/binary"

// A cell is the whole state of one key as one number. 0 is a key that was never written. Other even
// numbers are deleted keys, and the tombstone ids of the deletions tell them apart. Odd numbers are
// values. A value is a sequence of 8-byte words. Each word is the unique id of the write that added
// it. The cell is a hash chain over these words, so an append adds one step to the chain. An append
// to a missing key is the same as a put of the word.

const (
	emptyCell   uint64 = 0x9ae16a3b2f90404f // odd: the value without words
	missingSeed uint64 = 0xc3a5c85c97cb3127
)

// wordSize is the size of one id within a value, in bytes.
const wordSize = 8

// cellHash returns the cell of a value. No write makes a value whose last word is incomplete, and
// the cell of such a value differs from the cells of all writes. O(len(value)), no allocation.
func cellHash(value []byte) uint64 {
	cell := emptyCell
	for len(value) >= wordSize {
		cell = chainWord(cell, binary.LittleEndian.Uint64(value))
		value = value[wordSize:]
	}
	if len(value) > 0 {
		cell = chainWord(mix(cell, uint64(len(value)))|1, tailWord(value))
	}
	return cell
}

// missingHash returns the cell of a key that the delete with this tombstone id removed. With 0, it
// returns the cell of a key that was never written.
func missingHash(tombstone uint64) uint64 {
	if tombstone == 0 {
		return 0
	}
	if cell := mix(missingSeed, tombstone) &^ 1; cell != 0 {
		return cell
	}
	return 2
}

func present(cell uint64) bool { return cell&1 == 1 }

func chainWord(cell, word uint64) uint64 {
	if !present(cell) {
		cell = emptyCell
	}
	return mix(cell, word) | 1
}

func tailWord(tail []byte) uint64 {
	var word [wordSize]byte
	copy(word[:], tail)
	return binary.LittleEndian.Uint64(word[:])
}

// Seen is the state of a key in an answer to a client. The zero value is a key that was never
// written.
type Seen struct {
	Present   bool
	Value     []byte // if present
	Tombstone uint64 // if missing: id of the delete that removed the key; 0: never written
}

// SeenValue returns the state of a present key.
func SeenValue(value []byte) Seen { return Seen{Present: true, Value: value} }

// seenMissing returns the state of a key that the delete with this tombstone id removed. With 0,
// the key was never written.
func seenMissing(tombstone uint64) Seen { return Seen{Tombstone: tombstone} }

// Cell returns the cell of s.
func (s Seen) Cell() uint64 {
	if s.Present {
		return cellHash(s.Value)
	}
	return missingHash(s.Tombstone)
}
